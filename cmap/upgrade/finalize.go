package upgrade

import (
	"context"
	"log/slog"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/flow"
)

// State is the control state.
type State interface {
	View() *control.View
	Propose(ctx context.Context, c control.Command) (ais.ControlIndex, control.Result, error)
}

// Finalize raises the command level of a Reversible cluster, and reports whether it has done so. While the upgrade is in
// progress, the error is of kind Precondition.
func Finalize(ctx context.Context, state State) (raised bool, err error) {
	v := state.View()
	s := StatusOf(v)
	if s.Phase == Finalized {
		return false, nil
	}
	if s.Phase == InProgress && !Supported(v) {
		return false, ais.Errorf(ais.Precondition, "this node cannot finalize the upgrade to an earlier release: send the command to a node that runs it, "+
			"or upgrade these nodes too: %s", s.OlderNodes())
	}
	if s.Phase == InProgress {
		return false, ais.Errorf(ais.Precondition, "the upgrade cannot be finalized: first upgrade or remove the nodes that run an older release: %s", s.OlderNodes())
	}
	// The command is refused if a node has gone back in the meantime.
	_, _, err = state.Propose(ctx, control.ClusterLevel{Level: control.Level})
	if err != nil && state.View().Level() >= control.Level {
		return false, nil // another request was faster
	}
	return err == nil, err
}

// Clock is the cluster time. *clustertime.Clock is one.
type Clock interface {
	Confirmed() error
	Earliest() time.Time
	Latest() time.Time
}

// Finalizer finalizes an upgrade once upgrade.finalize_after has passed.
type Finalizer struct {
	State State
	Time  Clock
	Log   *slog.Logger
}

const checkEvery = time.Second

// Run works until ctx ends. The primary runs it.
func (f Finalizer) Run(ctx context.Context) {
	for flow.Poll(ctx, checkEvery) {
		if err := f.step(ctx); err != nil && ctx.Err() == nil {
			f.Log.Warn("cannot schedule or finalize the upgrade", "err", err)
		}
	}
}

func (f Finalizer) step(ctx context.Context) error {
	v := f.State.View()
	s := StatusOf(v)
	if s.Phase != Reversible || f.Time.Confirmed() != nil {
		return nil
	}
	if _, recorded := v.UpgradeDate(); !recorded {
		_, _, err := f.State.Propose(ctx, control.SetUpgradeDate(f.Time.Latest()))
		return err
	}
	if s.FinalizeAt.IsZero() || f.Time.Earliest().Before(s.FinalizeAt) {
		return nil
	}
	raised, err := Finalize(ctx, f.State)
	if raised {
		f.Log.Info("upgrade finalized because upgrade.finalize_after has passed", "level", control.Level)
	}
	return err
}
