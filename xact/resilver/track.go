package resilver

import (
	"context"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/xact/job"
)

const (
	refusedAgain = time.Second
	idBytes      = 17 // the most that a node id takes in a checkpoint, with its separator
)

func (n Needs) track(ctx context.Context, env *job.Env) {
	known := "" // the run that needs no job of its own any more
	for ctx.Err() == nil {
		moved, changed := n.Mover.Changed(), env.State.Changed()
		v, misplaced, run := env.State.View(), n.Mover.Misplaced(), n.Mover.Resilver()
		part := &control.ResilverPart{Target: env.Self, Done: !misplaced, NewID: n.NewID}
		if run != nil {
			part.Run, part.Objects, part.Bytes = keyOf(env.Self, run), run.Objects, run.Bytes
			if part.Done = part.Done && !run.End.IsZero(); !run.End.IsZero() {
				part.Ended = run.End.UnixMilli()
			}
			if !Allowed(v, env.Self, v.ConfigOf(env.Self.String())) {
				known = part.Run // a new job would resume what an operator has stopped
			}
			part.Known = part.Run == known
		}
		now := time.Now().UnixMilli()
		c := control.NextResilver(v, part, now)
		if c == nil {
			c = endAbandoned(v.Map(), v.Xactions(), now)
		}
		blocked := c == nil && run != nil && len(run.Unreadable) > 0
		if blocked {
			c = endBlocked(v, env.Self, run, now)
		}
		if c == nil {
			select {
			case <-moved:
			case <-changed:
			case <-ctx.Done():
			}
			continue
		}
		u, _ := c.(control.XactionUpdate)
		if u.Progress != nil {
			x, _ := v.Xaction(u.ID)
			record(v, x, u.Progress, job.Share{Node: env.Self}, run, now)
		}
		// A refusal means that another target has changed the job meanwhile, or that there is no primary.
		if err := env.Propose(ctx, c); err != nil {
			_ = flow.Sleep(ctx, refusedAgain) // the loop checks ctx
		} else if u.Progress != nil || blocked {
			known = part.Run
		}
	}
}

// endAbandoned fails the job of a target that the others have replaced, so that nothing waits for it. An abort would
// keep the target from resuming when it returns.
func endAbandoned(m *cmap.Map, jobs []*control.Xaction, now int64) control.Command {
	for _, x := range jobs {
		if x.Kind != Name || x.State != control.XactionRunning {
			continue
		}
		if n, ok := m.Node(x.Scope.Target); ok && n.State == cmap.Out && n.Since <= m.Settled() {
			return control.XactionUpdate{ID: x.ID, Revision: x.Revision, State: control.XactionFailed, Error: "its target is out", Time: now}
		}
	}
	return nil
}

// endBlocked fails a job that waits for a target which can move nothing more. The target keeps trying.
func endBlocked(v *control.View, id ais.NodeID, run *job.Resilver, now int64) control.Command {
	for _, x := range v.Xactions() {
		if x.Resilvers(id) && x.State == control.XactionRunning && !x.Resilvered(id) {
			why := job.BlockedByDamage(v, run.Unreadable)
			return control.XactionUpdate{ID: x.ID, Revision: x.Revision, State: control.XactionFailed, Error: why, Time: now}
		}
	}
	return nil
}

// record adds the share of a target that is done to a job's progress, if that leaves room for the ids of all targets.
func record(v *control.View, x *control.Xaction, p *control.Progress, s job.Share, run *job.Resilver, now int64) {
	s.Started, s.Ended = now, now
	if belongs(run, s.Node, x) {
		s = shareOf(s.Node, run)
		s.Slots, s.Ended = s.SlotsTotal, run.End.UnixMilli()
	}
	s.Stage = job.Done
	targets := len(v.Map().Targets())
	if x.Scope.Target != 0 {
		targets = 1
	}
	if with := p.Checkpoint + " " + s.Word(); len(with) <= min(job.SharesBytes, 2*job.SharesBytes-targets*idBytes) {
		p.Checkpoint = with
	}
}
