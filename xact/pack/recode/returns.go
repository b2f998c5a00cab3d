package recode

import (
	"context"
	"maps"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/feature"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/mountpath/space"
	"github.com/ais/ais/mountpath/volume"
)

// A compaction takes space in order to free more. Under a snapshot of the filesystem it frees none, so it stops by the
// same rule as the vacuum of volumes: see space.Account.MayCopy. Any disk may get a new shard, so each must agree. Sets
// that must change their code are replaced all the same.

var (
	mayCopyCall   = rpc.Method[rpc.None, rpc.None]{Path: "/recode/may-copy"}
	beginCopyCall = rpc.Method[rpc.None, rpc.None]{Path: "/recode/begin-copy"}
)

// askToCopy makes one of those calls to all targets.
func (r *Recoder) askToCopy(ctx context.Context, call rpc.Method[rpc.None, rpc.None]) error {
	view := r.c.View()
	targets, err := referrers(view.Map())
	if err != nil {
		return err
	}
	if view.Level() < feature.WithheldSpace {
		targets = []ais.NodeID{r.c.Self}
	}
	return each(targets, func(node ais.NodeID) error {
		_, err := call.Call(ctx, r.c.Peers, node, rpc.None{})
		if err != nil && !ais.IsKind(err, ais.Exhausted) {
			return cannotFree("node %s does not answer: %v", node, err)
		}
		return err
	})
}

// serveCopy returns a handler that fails unless the accounts of all disks agree.
func serveCopy(agrees func(*space.Account) bool) func(context.Context, Target, rpc.None) (rpc.None, error) {
	refuses := func(st *volume.Store) bool { return !agrees(st.Space()) }
	return func(_ context.Context, t Target, _ rpc.None) (rpc.None, error) {
		if slices.ContainsFunc(slices.Collect(maps.Values(t.Stores())), refuses) {
			return rpc.None{}, space.ErrWithheld()
		}
		return rpc.None{}, nil
	}
}

// feasibleGroups is dueGroups without those that wait for withheld space.
func (r *Recoder) feasibleGroups(ctx context.Context) []group {
	groups := r.dueGroups()
	optional := func(g group) bool { return !g.goal.must }
	if slices.ContainsFunc(groups, optional) && r.askToCopy(ctx, mayCopyCall) != nil {
		return slices.DeleteFunc(groups, optional)
	}
	return groups
}
