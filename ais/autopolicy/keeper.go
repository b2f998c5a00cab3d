package autopolicy

import (
	"context"
	"log/slog"
	"slices"
	"time"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/autocode"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/feature"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/proxy/clusterstatus"
	"github.com/ais/ais/target/tolerance"
)

const (
	checkEvery = time.Second      // while a departure or a hold is pending, or a step has failed
	stepMax    = 30 * time.Second // a proposal waits for a primary
	surveyRest = 10               // times the duration of a step, so that a large cluster is asked less often
)

// State is this node's copy of the control state.
type State interface {
	control.Proposer
	Self() ais.NodeID
	Changed() <-chan struct{}
}

// Keeper is one node's part in the policy auto.
type Keeper struct {
	State State
	Now   func() time.Time // the cluster time
	// Impact surveys all targets.
	Impact func(context.Context, tolerance.Removal) tolerance.Impact
	// Report asks a node about itself.
	Report func(context.Context, ais.NodeID) (*clusterstatus.NodeReport, error)
	// ChangeDisk gives an operator's order to a node.
	ChangeDisk func(context.Context, ais.NodeID, api.MountpathVerb, api.MountpathChange) ([]api.Mountpath, error)
	// Chosen is called when the state has another control.Auto.
	Chosen func()
	Log    *slog.Logger
}

// Run does the primary's part whenever this node is the primary, until ctx ends.
func (k *Keeper) Run(ctx context.Context) error {
	known := k.State.View().Auto()
	for ctx.Err() == nil {
		changed := k.State.Changed()
		view := k.State.View()
		if view.Auto() != known {
			known = view.Auto()
			k.Chosen()
		}
		if view.Level() < feature.AutoPolicy || view.Primary().Node != k.State.Self() {
			flow.Wait(ctx, changed)
			continue
		}
		began := time.Now()
		err := k.step(ctx, view)
		if err != nil && ctx.Err() == nil {
			k.Log.Debug("a step of the policy auto is repeated", "err", err)
		}
		switch {
		case len(view.Departures()) > 0: // a step is a survey then, so a busy control state must not repeat it
			_ = flow.Sleep(ctx, max(checkEvery, surveyRest*min(time.Since(began), checkEvery))) // the loop checks ctx
		case err != nil || known.HeldUnix != 0:
			flow.Pause(ctx, checkEvery, changed)
		default:
			flow.Wait(ctx, changed)
		}
	}
	return nil
}

// step brings the choice up to date, or else ends the oldest departure that can end.
func (k *Keeper) step(ctx context.Context, view *control.View) error {
	ctx, cancel := context.WithTimeout(ctx, stepMax)
	defer cancel()
	if next := autocode.Next(view, k.Now()); next != view.Auto() {
		err := k.propose(ctx, control.AutoSet{Auto: next})
		if err == nil && next.Data != view.Auto().Data {
			k.Log.Info("the policy auto follows the nodes and disks", "policy", next.Policy().Explicit())
		}
		return err
	}
	if len(view.Departures()) == 0 {
		return nil
	}
	narrowed := k.narrowed(ctx, view)
	for _, d := range view.Departures() {
		if ended, err := k.depart(ctx, d, narrowed); ended || err != nil {
			return err
		}
	}
	return nil
}

// narrowed reports whether it is certain that no set needs the nodes and disks that are to leave.
func (k *Keeper) narrowed(ctx context.Context, view *control.View) bool {
	impact := k.Impact(ctx, tolerance.Removal{})
	after := autocode.Choose(autocode.Disks(view)) // the state's choice waits for new members
	away := slices.ContainsFunc(view.Map().Members(), func(n *cmap.Node) bool { return n.State != cmap.Alive })
	return impact.Assessed && len(impact.Repair.Silent) == 0 && !away && len(clusterstatus.TooWide(view, after, impact.Buckets)) == 0
}

// depart removes a node or disk if the sets are narrowed. One that has failed meanwhile no longer waits, because its
// repair comes first.
func (k *Keeper) depart(ctx context.Context, d control.Departure, narrowed bool) (ended bool, _ error) {
	view := k.State.View() // an operator may have cancelled it during the survey
	n, listed := view.Map().Node(d.Node)
	switch {
	case !listed || !view.Departs(d):
		return true, nil
	case d.Disk != 0 && n.State == cmap.Out, d.Disk == 0 && n.Member() && len(view.Map().Members()) == 1:
		return true, k.cancel(ctx, d)
	case d.Disk != 0 && n.State == cmap.Alive:
		return k.detach(ctx, d, narrowed)
	case d.Disk == 0 && (narrowed || n.State == cmap.Out):
		return true, k.propose(ctx, control.NodeState{Changes: []cmap.StateChange{{ID: d.Node, State: cmap.Decommission}}})
	}
	return false, nil
}

// detach is depart for a disk. Whether one that is out of service may be given up is for the operator's command to check.
func (k *Keeper) detach(ctx context.Context, d control.Departure, narrowed bool) (ended bool, _ error) {
	report, err := k.Report(ctx, d.Node)
	if err != nil {
		return false, err
	}
	at := slices.IndexFunc(report.Mountpaths, func(m api.Mountpath) bool { return m.ID == d.Disk.String() })
	switch {
	case at < 0 || report.Mountpaths[at].State == "detaching": // the node is starting, or about to report the change
		return false, nil
	case report.Mountpaths[at].State != api.StateEnabled:
		return true, k.cancel(ctx, d)
	case !narrowed:
		return false, nil
	}
	_, err = k.ChangeDisk(ctx, d.Node, api.DetachMountpath, api.MountpathChange{Path: d.Disk.String()})
	if ais.IsKind(err, ais.Precondition) { // it has become the node's last disk
		return true, k.cancel(ctx, d)
	}
	return true, err
}

func (k *Keeper) cancel(ctx context.Context, d control.Departure) error {
	k.Log.Warn("a planned removal is cancelled, because the cluster has changed: see 'ais show cluster'", "node", d.Node, "mountpath", d.Disk)
	return k.propose(ctx, control.DeparturePlan{Departure: d, Cancel: true})
}

func (k *Keeper) propose(ctx context.Context, c control.Command) error {
	_, _, err := k.State.Propose(ctx, c)
	return err
}
