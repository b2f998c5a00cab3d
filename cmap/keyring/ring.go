package keyring

import (
	"bytes"
	"context"
	"crypto/rand"
	"fmt"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/kms"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/internal/seal"
)

// Config is what a Ring needs of its node.
type Config struct {
	Self    ais.NodeID
	Epoch   func() ais.Epoch // of this process
	State   control.Proposer
	Network rpc.Caller
	Secret  Secret
	// Changed, unless it is nil, is called once when all nodes have this node's secret, and that opens every key.
	Changed func() error
	KMS     *kms.Keys // the root keys that a key service wraps; optional
	Log     *slog.Logger
}

// Ring is the keys of a cluster as one node can open them. It implements encryption.Roots, and is safe for concurrent use.
type Ring struct {
	config      Config
	fingerprint func() ([]byte, error)
	creating    chan struct{}            // a lock of capacity 1: concurrent first requests create one key
	sealing     atomic.Pointer[seal.Key] // the sealing key once it is open; every request reads it

	mu       sync.Mutex // guards what follows; not held while a key is unwrapped
	keys     map[keyID]*seal.Key
	attempts map[keyID]attempt
}

// keyID is the number of an encryption root key, or sealingKey.
type keyID uint32

const sealingKey keyID = 0

func (id keyID) String() string {
	if id == sealingKey {
		return "the sealing key"
	}
	return fmt.Sprintf("encryption root key %d", uint32(id))
}

// wrapped returns the key as a state holds it, or nil if there is no such key.
func (id keyID) wrapped(v *control.View) []byte {
	switch {
	case id == sealingKey && v.Seal() != nil:
		return v.Seal().Wrapped
	case id != sealingKey && int(id) <= len(v.Roots()):
		return v.Roots()[id-1].Wrapped
	}
	return nil
}

// keysOf lists the keys that a state holds.
func keysOf(v *control.View) (all []keyID) {
	if v.Seal() != nil {
		all = append(all, sealingKey)
	}
	for _, root := range v.Roots() {
		all = append(all, keyID(root.Number))
	}
	return all
}

// attempt unwraps one wrapping of a key, once, because that is slow.
type attempt struct {
	wrapped []byte
	secret  func() string // the spelling that opens it, or ""
}

// New returns the ring of a node. Keys are opened by Run, or by the first call that needs them.
func New(c Config) *Ring {
	return &Ring{config: c, creating: make(chan struct{}, 1), keys: map[keyID]*seal.Key{}, attempts: map[keyID]attempt{},
		fingerprint: sync.OnceValues(func() ([]byte, error) { return c.Secret.fingerprint(c.State.View().Cluster().ID) })}
}

// Opened returns the sealing key, or nil if there is none or no secret of this node opens it. It waits while a key that
// another node has just created is opened, so that the cluster's first user is known at once.
func (r *Ring) Opened() *seal.Key {
	key := r.sealing.Load()
	if key == nil {
		if view := r.config.State.View(); view.Seal() != nil {
			if key, _ = r.open(view, sealingKey); key != nil {
				r.sealing.Store(key)
			}
		}
	}
	return key
}

// Key returns the sealing key, and creates it if the cluster has none yet.
func (r *Ring) Key(ctx context.Context) (*seal.Key, error) {
	if err := r.ensure(ctx, sealingKey); err != nil {
		return nil, err
	}
	return r.open(r.config.State.View(), sealingKey)
}

// SealSecret seals the secret of an access key.
func (r *Ring) SealSecret(ctx context.Context, accessKey, secret string) ([]byte, error) {
	key, err := r.Key(ctx)
	if err != nil {
		return nil, err
	}
	return key.Seal(rand.Reader, secretPurpose(accessKey), []byte(secret))
}

func secretPurpose(accessKey string) string { return "access key " + accessKey }

// OpenSecret returns the sealed secret of an access key. master may be nil.
func OpenSecret(master *seal.Key, k *control.Key) (string, bool) {
	if master == nil {
		return "", false
	}
	secret, err := master.Open(secretPurpose(k.AccessKey), k.Sealed)
	return string(secret), err == nil
}

// Newest implements encryption.Roots. The first key is created when it is asked for.
func (r *Ring) Newest(ctx context.Context) (uint32, *seal.Key, error) {
	if err := r.ensure(ctx, 1); err != nil {
		return 0, nil, err
	}
	number := uint32(len(r.config.State.View().Roots()))
	key, err := r.Root(number)
	return number, key, err
}

// Root implements encryption.Roots.
func (r *Ring) Root(number uint32) (*seal.Key, error) {
	if number >= kms.FirstNumber && r.config.KMS != nil {
		return r.config.KMS.Root(number)
	}
	if keyID(number) == sealingKey {
		return nil, ais.Errorf(ais.Unavailable, "encryption root key %d is not known to this node", number)
	}
	return r.open(r.config.State.View(), keyID(number))
}

// AddRoot creates the next encryption root key. Of two concurrent calls, one may find that it Exists.
func (r *Ring) AddRoot(ctx context.Context) error {
	return r.create(ctx, keyID(len(r.config.State.View().Roots())+1))
}

// ensure creates a key unless it exists.
func (r *Ring) ensure(ctx context.Context, id keyID) error {
	if id.wrapped(r.config.State.View()) != nil {
		return nil
	}
	if err := r.create(ctx, id); !ais.IsKind(err, ais.Exists) {
		return err
	}
	return nil
}

// create generates a key. It refuses while a node that answers could not open the key.
func (r *Ring) create(ctx context.Context, id keyID) error {
	select {
	case r.creating <- struct{}{}:
		defer func() { <-r.creating }()
	case <-ctx.Done():
		return ais.Errorf(ais.Canceled, "create %s: %w", id, ctx.Err())
	}
	view := r.config.State.View()
	if id.wrapped(view) != nil {
		return ais.Errorf(ais.Exists, "%s exists", id)
	}
	s, err := r.survey(ctx, view)
	if err != nil {
		return err
	}
	if why := s.disagreement(); why != "" {
		return ais.Errorf(ais.Unavailable, "cannot create %s: %s", id, why)
	}
	key, err := seal.Generate(rand.Reader)
	if err != nil {
		return err
	}
	wrapped, err := key.Wrap(rand.Reader, r.current())
	if err != nil {
		return err
	}
	var c control.Command = control.ClusterSeal{Seal: control.Seal{Wrapped: wrapped}}
	if id != sealingKey {
		c = control.RootPut{Root: control.Root{Number: uint32(id), Wrapped: wrapped, CreatedUnix: time.Now().UnixMilli()}}
	}
	_, _, err = r.config.State.Propose(ctx, c)
	return err
}

// open returns a key. One that was open once stays open, however it is wrapped later.
func (r *Ring) open(v *control.View, id keyID) (*seal.Key, error) {
	if key := r.held(id); key != nil {
		return key, nil
	}
	if id.wrapped(v) == nil {
		return nil, ais.Errorf(ais.Unavailable, "%s is not known to this node", id)
	}
	r.unwrap(v, id)
	if key := r.held(id); key != nil {
		return key, nil
	}
	return nil, ais.Errorf(ais.Unavailable, "%s was encrypted with a different cluster secret than this node has", id)
}

func (r *Ring) held(id keyID) *seal.Key {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.keys[id]
}

// unwrap tries the node's secrets on a key as a state holds it, and returns the spelling that opens it, or "".
func (r *Ring) unwrap(v *control.View, id keyID) string {
	wrapped := id.wrapped(v)
	r.mu.Lock()
	a := r.attempts[id]
	if !bytes.Equal(a.wrapped, wrapped) {
		a = attempt{wrapped, sync.OnceValue(func() string {
			key, used, err := r.config.Secret.Unwrap(wrapped)
			if err != nil {
				r.config.Log.Error("no cluster secret of this node opens a key", "key", id.String())
				return ""
			}
			r.mu.Lock()
			defer r.mu.Unlock()
			if r.keys[id] == nil {
				r.keys[id] = key
			}
			return used
		})}
		r.attempts[id] = a
	}
	r.mu.Unlock()
	return a.secret()
}

// current returns the cluster secret without white space around it.
func (r *Ring) current() string { return strings.TrimSpace(r.config.Secret.Current) }
