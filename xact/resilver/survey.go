package resilver

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/xact/job"
)

// survey takes the figures of the targets that are done from the job's record, and asks the others.
func survey(ctx context.Context, v *control.View, x *control.Xaction, ask job.Targets) job.Survey {
	s := job.Recorded(x)
	var working []*cmap.Node
	for _, n := range v.Map().Targets() {
		switch {
		case !x.Resilvers(n.ID) || n.State == cmap.Out:
		case !x.Resilvered(n.ID):
			working = append(working, n)
		case !slices.ContainsFunc(s.Shares, func(p job.Share) bool { return p.Node == n.ID }):
			s.Shares = append(s.Shares, job.Share{Node: n.ID, Stage: job.Done}) // its figures are only in the total
		}
	}
	moving := false
	for _, p := range job.AskEach(working, func(p *job.Share) error {
		run, err := ask.Resilver(ctx, p.Node)
		if err == nil && belongs(run, p.Node, x) {
			*p = shareOf(p.Node, run)
		}
		return err
	}) {
		s.Shares, s.Objects, s.Bytes = append(s.Shares, p), s.Objects+p.Objects, s.Bytes+p.Bytes
		switch n, _ := v.Map().Node(p.Node); {
		case n.State == cmap.Down && x.Scope.Target == 0: // the job ends without it
		case p.Stage == job.Waiting:
			s.Waiting = cmp.Or(s.Waiting, fmt.Sprintf("node %s has not begun", p.Node))
		case p.Why != "":
			s.Waiting = cmp.Or(s.Waiting, fmt.Sprintf("node %s: %s", p.Node, p.Why))
		default:
			moving = true
		}
	}
	if moving {
		s.Waiting = ""
	}
	slices.SortFunc(s.Shares, func(a, b job.Share) int { return cmp.Compare(a.Node, b.Node) })
	return s
}

// keyOf returns the key of the job that a target creates for a run.
func keyOf(id ais.NodeID, run *job.Resilver) string { return "resilver/" + id.String() + "/" + run.Run }

// belongs reports whether a target's newest run is part of a job.
func belongs(run *job.Resilver, id ais.NodeID, x *control.Xaction) bool {
	return run != nil && (x.Key == keyOf(id, run) || run.End.IsZero() || x.Created <= run.End.UnixMilli())
}

func shareOf(id ais.NodeID, run *job.Resilver) job.Share {
	p := job.Share{Node: id, Stage: job.Working, Objects: run.Objects, Bytes: run.Bytes,
		Slots: int64(run.SlotsDone), SlotsTotal: int64(run.SlotsTotal), Started: run.Start.UnixMilli()}
	switch {
	case run.Err != "":
		p.Why = fmt.Sprintf("%d slots cannot be moved: %s", run.SlotsFailed, run.Err)
	case run.SlotsWaiting > 0 && run.SlotsDone+run.SlotsWaiting >= run.SlotsTotal:
		p.Why = fmt.Sprintf("%d slots wait for a rebalance to restore them from other nodes", run.SlotsWaiting)
	}
	return p
}
