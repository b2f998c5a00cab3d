package rebalance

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

// survey asks all targets. No share is done before the job is, because any target may still be asked to send.
func survey(ctx context.Context, v *control.View, x *control.Xaction, ask job.Targets) job.Survey {
	s, received := gather(ctx, v, x, ask)
	s.Waiting = waiting(v, x, s.Shares, received)
	return s
}

// gather also returns when each target had received everything, in Unix milliseconds, for those that have.
func gather(ctx context.Context, v *control.View, x *control.Xaction, ask job.Targets) (s job.Survey, received map[ais.NodeID]int64) {
	version := versionOf(x)
	s.Shares = job.AskEach(v.Map().Targets(), func(p *job.Share) error {
		all, err := ask.Backfills(ctx, p.Node, []ais.MapVersion{version})
		b, ok := all[version]
		if err != nil || !ok {
			return err
		}
		*p = job.Share{Node: p.Node, Stage: job.Working, Objects: b.ObjRcv, Bytes: b.SizeRcv, ObjectsSent: b.ObjSent, BytesSent: b.SizeSent,
			Slots: int64(b.SlotsDone), SlotsTotal: int64(b.SlotsTotal), Why: b.Err}
		if !b.Start.IsZero() {
			p.Started = b.Start.UnixMilli()
		}
		if !b.End.IsZero() && !b.Aborted {
			p.Ended = b.End.UnixMilli()
		}
		return nil
	})
	received = map[ais.NodeID]int64{}
	for i := range s.Shares {
		p := &s.Shares[i]
		if p.Ended != 0 {
			received[p.Node], p.Ended = p.Ended, 0
		}
		s.Objects, s.Bytes = s.Objects+p.Objects, s.Bytes+p.Bytes
	}
	return s, received
}

// waiting says why no target makes progress, or returns "" if one does.
func waiting(v *control.View, x *control.Xaction, shares []job.Share, received map[ais.NodeID]int64) string {
	if x.State == control.XactionPending {
		return "waits for the primary"
	}
	var failing, silent, late, down string
	for _, p := range shares {
		switch n, _ := v.Map().Node(p.Node); {
		case n.State == cmap.Out || received[p.Node] != 0:
		case n.State == cmap.Down:
			down = cmp.Or(down, fmt.Sprintf("; node %s is down", p.Node))
		case p.Stage == job.Silent:
			silent = cmp.Or(silent, fmt.Sprintf("node %s does not answer: %s", p.Node, p.Why))
		case p.Stage == job.Waiting:
			late = cmp.Or(late, fmt.Sprintf("node %s has not begun", p.Node))
		case p.Why != "":
			failing = cmp.Or(failing, fmt.Sprintf("node %s cannot backfill %d slots: %s", p.Node, p.SlotsTotal-p.Slots, p.Why))
		default:
			return ""
		}
	}
	return cmp.Or(failing, silent, late, "waits for the targets to finish their uploads and shard moves, and to confirm the map") + down
}

// final returns the figures of a job that ends now. earlier has figures of targets that may have left the cluster since.
func final(ctx context.Context, v *control.View, x *control.Xaction, ask job.Targets, earlier []job.Share) job.Survey {
	s, received := gather(ctx, v, x, ask)
	for _, p := range earlier {
		i := slices.IndexFunc(s.Shares, func(q job.Share) bool { return q.Node == p.Node })
		switch {
		case p.Stage == job.Silent || i >= 0 && s.Shares[i].Stage != job.Silent:
			continue
		case i < 0:
			s.Shares = append(s.Shares, p)
		default:
			s.Shares[i] = p
		}
		s.Objects, s.Bytes = s.Objects+p.Objects, s.Bytes+p.Bytes
	}
	for i := range s.Shares {
		if p := &s.Shares[i]; received[p.Node] != 0 && p.ObjectsSent == 0 {
			p.Stage, p.Ended = job.Done, received[p.Node]
		}
	}
	s.Shares = slices.DeleteFunc(s.Shares, func(p job.Share) bool {
		n, ok := v.Map().Node(p.Node)
		return p.Stage == job.Silent && ok && (n.State == cmap.Down || n.State == cmap.Out)
	})
	return s
}
