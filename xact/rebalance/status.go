package rebalance

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/xact/job"
)

// Backfills asks a target for its progress in the rebalances of some map versions.
var Backfills = rpc.Method[[]ais.MapVersion, map[ais.MapVersion]job.Backfill]{Path: "/node/rebalances", Codec: rpc.JSON}

// versionsMax bounds the rebalances of one request, and the map versions of one rebalance.
const versionsMax = 4096

func (n Needs) routes(env *job.Env) []rpc.Route {
	return []rpc.Route{Backfills.Handle(func(_ context.Context, _ ais.NodeID, versions []ais.MapVersion) (map[ais.MapVersion]job.Backfill, error) {
		if len(versions) > versionsMax {
			return nil, ais.Errorf(ais.Invalid, "%d versions: at most %d", len(versions), versionsMax)
		}
		known, view := map[ais.MapVersion]job.Backfill{}, env.State.View()
		for _, v := range versions {
			if s, ok := n.status(env, view, v); ok {
				known[v] = s
			}
		}
		return known, nil
	})}
}

// Newest returns this target's progress in the newest rebalance. Without a part in one it returns the backfill under
// the current map.
func (n Needs) Newest(env *job.Env, v *control.View) (job.Backfill, bool) {
	id, _ := v.Rebalance()
	if x, ok := v.Xaction(id); ok {
		if s, ok := n.status(env, v, versionOf(x)); ok {
			for _, p := range job.Recorded(x).Shares {
				if p.Node == env.Self && p.Stage != job.Silent { // later repairs are not part of the job
					s.ObjRcv, s.SizeRcv, s.ObjSent, s.SizeSent = p.Objects, p.Bytes, p.ObjectsSent, p.BytesSent
				}
			}
			return s, true
		}
	}
	return n.status(env, v, v.Map().Version())
}

// status adds up this target's backfills under the map versions of one rebalance.
func (n Needs) status(env *job.Env, view *control.View, v ais.MapVersion) (sum job.Backfill, known bool) {
	sum.Version = v
	for last := lastVersion(view, v, env.Moved(view)); v <= last; v++ {
		s, ok := n.Mover.Backfill(v)
		if !ok {
			continue
		}
		if !known {
			sum.Start, known = s.Start, true
		}
		sum.ObjRcv, sum.SizeRcv = sum.ObjRcv+s.ObjRcv, sum.SizeRcv+s.SizeRcv
		sum.ObjSent, sum.SizeSent = sum.ObjSent+s.ObjSent, sum.SizeSent+s.SizeSent
		// A backfill begins with the slots that the one before it has left.
		sum.SlotsTotal, sum.SlotsDone = sum.SlotsDone+s.SlotsTotal, sum.SlotsDone+s.SlotsDone
		sum.End, sum.Aborted, sum.Err = s.End, s.Aborted, s.Err
		sum.SlotsBlocked = s.SlotsBlocked
		sum.Unreadable = s.Unreadable
	}
	return sum, known
}

// lastVersion returns the last map version that belongs to the rebalance of v. moved is the newest version that moves
// data, whose job may not exist yet.
func lastVersion(view *control.View, v, moved ais.MapVersion) ais.MapVersion {
	last := min(view.Map().Version(), v+versionsMax)
	if moved > v {
		last = min(last, moved-1)
	}
	for _, x := range view.Xactions() {
		if next := versionOf(x); next > v {
			last = min(last, next-1)
		}
	}
	return last
}
