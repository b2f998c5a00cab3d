package keyring

import (
	"context"
	"crypto/rand"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/flow"
)

// rewrapAgain is the pause between two attempts to wrap keys with the current secret.
const rewrapAgain = 2 * time.Second

// Run opens every key of the cluster, and wraps again those that the current secret does not open. It returns when ctx ends.
func (r *Ring) Run(ctx context.Context) error {
	again := time.NewTicker(rewrapAgain)
	defer again.Stop()
	for told := ""; ctx.Err() == nil; {
		view := r.config.State.View()
		err := r.rewrap(ctx, view)
		if err == nil {
			if _, err = r.config.State.Watch(ctx, view.Index()); err == nil {
				continue
			}
		} else if ctx.Err() == nil && err.Error() != told {
			told = err.Error()
			r.config.Log.Warn("keys are not wrapped with the current cluster secret yet", "error", err)
		}
		flow.Wait(ctx, again.C)
	}
	return nil
}

// rewrap wraps with the current secret all keys of a state that this node has and that need it.
func (r *Ring) rewrap(ctx context.Context, view *control.View) error {
	var due []keyID
	for _, id := range keysOf(view) {
		if ctx.Err() == nil && r.unwrap(view, id) != r.current() && r.held(id) != nil {
			due = append(due, id)
		}
	}
	missing := slices.ContainsFunc(keysOf(view), func(id keyID) bool { return r.held(id) == nil })
	ending := r.config.Changed != nil && len(due) == 0 && !missing && ctx.Err() == nil
	if len(due) == 0 && !ending {
		return nil
	}
	if self, ok := view.Map().Node(r.config.Self); !ok || self.Epoch < r.config.Epoch() {
		return nil // a state from before this start may lack nodes that have another secret
	}
	s, err := r.survey(ctx, view)
	if err != nil {
		return err
	}
	if why := s.obstacle(); why != "" {
		return ais.Errorf(ais.Unavailable, "%s", why)
	}
	if ending {
		return r.endChange()
	}
	for _, id := range due {
		wrapped, err := r.held(id).Wrap(rand.Reader, r.current())
		if err != nil {
			return err
		}
		switch _, _, err := r.config.State.Propose(ctx, replacement(view, id, wrapped)); {
		case err == nil:
			r.config.Log.Info("wrapped a key with the current cluster secret", "key", id.String())
		case !ais.IsKind(err, ais.Precondition): // else another node was first
			return err
		}
	}
	return nil
}

// endChange calls Config.Changed until it has succeeded. Only Run uses that field.
func (r *Ring) endChange() error {
	if err := r.config.Changed(); err != nil {
		return err
	}
	r.config.Changed = nil
	return nil
}

// replacement returns the command that replaces the wrapping that a key has in a state, and no later one.
func replacement(v *control.View, id keyID, wrapped []byte) control.Command {
	if id == sealingKey {
		return control.ClusterSeal{Seal: control.Seal{Wrapped: wrapped, Revision: v.Seal().Revision}}
	}
	return control.RootRewrap{Number: uint32(id), Old: id.wrapped(v), Wrapped: wrapped}
}
