package keyring

import (
	"context"
	"crypto/rand"
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/ais/ais"
	"github.com/ais/ais/control"
	"github.com/ais/ais/seal"
)

// Sealing is the key that seals the secrets of access keys in the control state.
type Sealing struct {
	state  control.Proposer
	log    *slog.Logger
	secret Secret
	key    atomic.Pointer[seal.Key] // nil until it is opened, or while there is none
	old    atomic.Bool              // it was wrapped by a former secret
	loaded sync.Once                // unwrapping is slow, so it is tried once
}

// NewSealing returns the sealing key of a cluster. If the key exists it is opened now, so that the first request finds
// all users.
func NewSealing(state control.Proposer, secret Secret, log *slog.Logger) *Sealing {
	s := &Sealing{state: state, secret: secret, log: log}
	s.load()
	return s
}

// Opened returns the key, or nil if there is none or the secret does not open it. It waits while a key that another
// node has just created is opened, so that the cluster's first user is known at once.
func (s *Sealing) Opened() *seal.Key {
	if s.key.Load() == nil {
		s.load()
	}
	return s.key.Load()
}

// wrappingSecret returns the spelling of the secret with which keys in the control state are wrapped.
func (s *Sealing) wrappingSecret() string {
	if s.state.View().Level() < trimmedLevel {
		return s.secret.Current
	}
	return strings.TrimSpace(s.secret.Current)
}

// load opens the key if there is one.
func (s *Sealing) load() {
	sealed := s.state.View().Seal()
	if sealed == nil {
		return
	}
	s.loaded.Do(func() {
		if err := s.open(sealed); err != nil {
			s.log.Error("access keys of users do not work on this node: their secrets are encrypted with a different cluster secret", "error", err)
		}
	})
}

// Run opens the key once another node creates it, and wraps it again if only a former secret opens it.
func (s *Sealing) Run(ctx context.Context) error {
	for view := s.state.View(); s.key.Load() == nil; {
		if view.Seal() != nil {
			s.load()
			break // if it does not open, it does at the next start, with the right secret
		}
		next, err := s.state.Watch(ctx, view.Index())
		if err != nil {
			break
		}
		view = next
	}
	if key := s.key.Load(); key != nil && s.old.Load() {
		if err := s.wrap(ctx, key, s.state.View().Seal().Revision); err != nil && ctx.Err() == nil {
			s.log.Warn("the sealing key is still wrapped by the former cluster secret", "error", err)
		}
	}
	<-ctx.Done()
	return nil
}

// open unwraps the key.
func (s *Sealing) open(sealed *control.Seal) error {
	key, used, err := s.secret.Unwrap(sealed.Wrapped)
	if err != nil {
		return err
	}
	s.old.Store(strings.TrimSpace(used) != strings.TrimSpace(s.secret.Current))
	s.key.Store(key)
	return nil
}

func (s *Sealing) wrap(ctx context.Context, key *seal.Key, revision ais.ControlIndex) error {
	wrapped, err := key.Wrap(rand.Reader, s.wrappingSecret())
	if err != nil {
		return err
	}
	_, _, err = s.state.Propose(ctx, control.ClusterSeal{Seal: control.Seal{Wrapped: wrapped, Revision: revision}})
	return err
}

// Key gives the key, and makes one for the cluster if there is none yet.
func (s *Sealing) Key(ctx context.Context) (*seal.Key, error) {
	for range 2 {
		if key := s.key.Load(); key != nil {
			return key, nil
		}
		if sealed := s.state.View().Seal(); sealed != nil {
			if err := s.open(sealed); err != nil {
				return nil, err
			}
			continue
		}
		key, err := seal.Generate(rand.Reader)
		if err != nil {
			return nil, err
		}
		if err := s.wrap(ctx, key, 0); err == nil {
			s.key.Store(key)
		} else if !ais.IsKind(err, ais.Exists) { // another node was first
			return nil, err
		}
	}
	if key := s.key.Load(); key != nil {
		return key, nil
	}
	return nil, ais.Errorf(ais.Unavailable, "the cluster's sealing key is being created")
}

// SealSecret seals the secret of an access key.
func (s *Sealing) SealSecret(ctx context.Context, accessKey, secret string) ([]byte, error) {
	key, err := s.Key(ctx)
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
