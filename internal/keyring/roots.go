package keyring

import (
	"context"
	"crypto/rand"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/control"
	"github.com/ais/ais/seal"
)

// Roots holds the root keys, which seal the keys of encrypted objects. Opening one takes a tenth of a second, once.
// It implements s3.Roots.
type Roots struct {
	sealing *Sealing

	mu     sync.Mutex           // held while a key is opened, so that this is done once
	opened map[uint32]*seal.Key // nil for a key that no secret of this node opens
}

// NewRoots returns the root keys of the cluster that a sealing key belongs to.
func NewRoots(s *Sealing) *Roots { return &Roots{sealing: s, opened: map[uint32]*seal.Key{}} }

// Newest implements s3.Roots. The first key is made when it is asked for.
func (r *Roots) Newest(ctx context.Context) (uint32, *seal.Key, error) {
	all := r.sealing.state.View().Roots()
	if len(all) == 0 {
		if err := r.Add(ctx); err != nil && !ais.IsKind(err, ais.Exists) {
			return 0, nil, err
		}
		if all = r.sealing.state.View().Roots(); len(all) == 0 {
			return 0, nil, ais.Errorf(ais.Unavailable, "the first encryption root key is being created")
		}
	}
	number := all[len(all)-1].Number
	key, err := r.Root(number)
	return number, key, err
}

// Root implements s3.Roots.
func (r *Roots) Root(number uint32) (*seal.Key, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	key, tried := r.opened[number]
	if !tried {
		all := r.sealing.state.View().Roots()
		if number == 0 || int(number) > len(all) {
			return nil, ais.Errorf(ais.Unavailable, "encryption root key %d is not known to this node", number)
		}
		key, _, _ = r.sealing.secret.Unwrap(all[number-1].Wrapped)
		r.opened[number] = key
	}
	if key == nil {
		return nil, ais.Errorf(ais.Unavailable, "encryption root key %d was encrypted with a different cluster secret than this node has", number)
	}
	return key, nil
}

// Add makes the next key. Of two nodes that do so at once one finds that it Exists.
func (r *Roots) Add(ctx context.Context) error {
	key, err := seal.Generate(rand.Reader)
	if err != nil {
		return err
	}
	next := control.Root{Number: uint32(len(r.sealing.state.View().Roots())) + 1, CreatedUnix: time.Now().UnixMilli()}
	if next.Wrapped, err = key.Wrap(rand.Reader, r.sealing.wrappingSecret()); err != nil {
		return err
	}
	_, _, err = r.sealing.state.Propose(ctx, control.RootPut{Root: next})
	return err
}
