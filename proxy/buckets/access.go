package buckets

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
)

// State is the control state for administrative requests. It acknowledges a change of keys, users, groups, policies or devices
// only when every reachable node has applied it, so a new key works, and a revoked one fails, on any node at once.
type State struct {
	control.Proposer
	buckets *Buckets
}

// State returns the node's control state with that guarantee.
func (k *Buckets) State() State { return State{k.config.State, k} }

// Propose implements control.Proposer.
func (s State) Propose(ctx context.Context, c control.Command) (ais.ControlIndex, control.Result, error) {
	if err := control.CheckLevel(s.View(), c); err != nil { // a primary of the previous release could not even decode it
		return 0, control.Result{}, err
	}
	at, result, err := s.Proposer.Propose(ctx, c)
	switch c.Kind() {
	case control.KindKeyPut, control.KindKeyDelete, control.KindKeySwap, control.KindUserPut, control.KindUserDelete,
		control.KindGroupPut, control.KindGroupDelete, control.KindPolicyPut, control.KindPolicyDelete, control.KindSiteChange,
		control.KindProviderPut, control.KindProviderDelete, control.KindLoginPut, control.KindLoginUpdate, control.KindSignOnSwitch, control.KindSignOnDelete,
		control.KindBucketRemove, control.KindBucketRestore,
		control.KindDeviceCreate, control.KindDeviceUpdate, control.KindDeviceStep, control.KindDeviceRollback, control.KindSnapshotCreate, control.KindSnapshotDelete:
		if err == nil {
			s.buckets.spread(ctx, at)
		}
	}
	return at, result, err
}

// CatchUp waits until this node has applied what the primary had applied when it was called.
func (s State) CatchUp() error {
	if s.buckets.isPrimary() {
		return nil
	}
	return s.buckets.catchUp()
}
