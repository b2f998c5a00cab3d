package restapi

import (
	"context"
	"time"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/xact"
	"github.com/ais/ais/xact/job"
)

// RebalanceStatus is one target's progress in the rebalance of a map version.
type RebalanceStatus job.Backfill

// ResilverStatus is one run in which a target moves slots among its disks.
type ResilverStatus job.Resilver

// trackerOf returns the tracker of a fleet kind, and nil for any other kind.
func trackerOf(kind string) *job.Tracker {
	if k, ok := xact.Lookup(kind); ok {
		return k.Tracker
	}
	return nil
}

// surveyJob returns the state of a fleet job: from its record if it has ended, and otherwise from the targets.
func surveyJob(ctx context.Context, view *control.View, x *control.Xaction, ask job.Targets) job.Survey {
	if x.State.Finished() {
		return job.Recorded(x)
	}
	ctx, cancel := context.WithTimeout(ctx, askMax)
	defer cancel()
	return trackerOf(x.Kind).Survey(ctx, view, x, ask)
}

func (h *Handler) targets() job.Targets {
	backfills := func(ctx context.Context, id ais.NodeID, versions []ais.MapVersion) (map[ais.MapVersion]job.Backfill, error) {
		told, err := h.config.Jobs.Rebalances(ctx, id, versions)
		all := map[ais.MapVersion]job.Backfill{}
		for v, s := range told {
			all[v] = job.Backfill(s)
		}
		return all, err
	}
	return job.Targets{Backfills: backfills, Resilver: func(ctx context.Context, id ais.NodeID) (*job.Resilver, error) {
		r, err := h.config.Peers.Node(ctx, id)
		if err != nil {
			return nil, err
		}
		return (*job.Resilver)(r.Resilver), nil
	}}
}

// addFleet adds the targets' parts to the fleet jobs among all.
func (h *Handler) addFleet(ctx context.Context, view *control.View, all []*control.Xaction, out []api.Xaction, now time.Time) {
	flow.All(flow.Unlimited, all, func(i int, x *control.Xaction) {
		if trackerOf(x.Kind) == nil {
			return
		}
		s, shown := surveyJob(ctx, view, x, h.targets()), &out[i]
		shown.Objects, shown.Bytes, shown.Waiting = s.Objects, s.Bytes, s.Waiting
		shown.Percent, shown.EstimatedEnd = progress(x, s, now)
		for _, p := range s.Shares {
			shown.Parts = append(shown.Parts, showShare(p))
		}
	})
}

func showShare(p job.Share) api.XactionPart {
	state := control.XactionPending.String()
	switch p.Stage {
	case job.Working:
		state = control.XactionRunning.String()
	case job.Done:
		state = control.XactionCompleted.String()
	case job.Stopped:
		state = control.XactionAborted.String()
	case job.Silent:
		state = api.StateUnknown
	}
	return api.XactionPart{Node: p.Node.String(), State: state, ObjectsReceived: p.Objects, BytesReceived: p.Bytes, ObjectsSent: p.ObjectsSent,
		BytesSent: p.BytesSent, Slots: p.Slots, SlotsTotal: p.SlotsTotal, Started: instant(p.Started), Ended: instant(p.Ended), Error: p.Why}
}

// progress returns the percentage of a fleet job's slots that are done, and when the job ends at its average speed.
// A job that waits has no such time.
func progress(x *control.Xaction, s job.Survey, now time.Time) (percent int64, end *time.Time) {
	slots, total := s.Slots()
	switch {
	case x.State == control.XactionCompleted:
		return 100, nil
	case total == 0:
		return 0, nil
	}
	percent = min(slots, total) * 100 / total
	if x.State != control.XactionRunning || s.Waiting != "" || slots <= 0 || slots >= total || x.Started == 0 {
		return percent, nil
	}
	spent := now.Sub(time.UnixMilli(x.Started))
	if spent <= 0 {
		return percent, nil
	}
	left := time.Duration(float64(spent) * float64(total-slots) / float64(slots))
	return percent, new(now.Add(left).UTC().Truncate(time.Second))
}
