package node

import (
	"context"
	"crypto/rand"
	"log/slog"
	"strings"
	"sync/atomic"

	"github.com/ais/ais"
	"github.com/ais/ais/control"
	"github.com/ais/ais/seal"
)

// sealing is the key by which secrets lie sealed in the control state. The state has it wrapped by the cluster's secret.
type sealing struct {
	state  control.Proposer
	log    *slog.Logger
	secret string
	former []string                 // see formerSecrets
	key    atomic.Pointer[seal.Key] // nil until it is opened, or while there is none
	old    atomic.Bool              // it was wrapped by the former secret
}

// wrappingSecret returns the spelling of the secret with which keys in the control state are wrapped.
func (s *sealing) wrappingSecret() string {
	if s.state.View().Level() < trimmedLevel {
		return s.secret
	}
	return strings.TrimSpace(s.secret)
}

// begin opens the key if there is one, before anybody is served: else users would be strangers for a moment.
func (s *sealing) begin() {
	sealed := s.state.View().Seal()
	if sealed == nil {
		return
	}
	if err := s.open(sealed); err != nil {
		s.log.Error("access keys of users do not work here: their secrets are sealed by another cluster secret", "error", err)
	}
}

// follow opens the key that another node makes, and wraps one anew that only the former secret opens.
func (s *sealing) follow(ctx context.Context) error {
	for view := s.state.View(); s.key.Load() == nil; {
		if view.Seal() != nil {
			s.begin()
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
func (s *sealing) open(sealed *control.Seal) error {
	key, used, err := unwrapKey(sealed.Wrapped, s.secret, s.former)
	if err != nil {
		return err
	}
	s.old.Store(strings.TrimSpace(used) != strings.TrimSpace(s.secret))
	s.key.Store(key)
	return nil
}

func (s *sealing) wrap(ctx context.Context, key *seal.Key, revision ais.ControlIndex) error {
	wrapped, err := key.Wrap(rand.Reader, s.wrappingSecret())
	if err != nil {
		return err
	}
	_, _, err = s.state.Propose(ctx, control.ClusterSeal{Seal: control.Seal{Wrapped: wrapped, Revision: revision}})
	return err
}

// Key gives the key, and makes one for the cluster if there is none yet.
func (s *sealing) Key(ctx context.Context) (*seal.Key, error) {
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
	return nil, ais.Errorf(ais.Unavailable, "the cluster's sealing key is just being made")
}

// SealSecret seals the secret of an access key.
func (s *sealing) SealSecret(ctx context.Context, accessKey, secret string) ([]byte, error) {
	key, err := s.Key(ctx)
	if err != nil {
		return nil, err
	}
	return key.Seal(rand.Reader, secretPurpose(accessKey), []byte(secret))
}

func secretPurpose(accessKey string) string { return "access key " + accessKey }

// openSecret gives the secret of a key of the state.
func openSecret(master *seal.Key, k *control.Key) (string, bool) {
	if master == nil {
		return "", false
	}
	secret, err := master.Open(secretPurpose(k.AccessKey), k.Sealed)
	return string(secret), err == nil
}
