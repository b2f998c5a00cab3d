package rebalance

import (
	"context"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/xact/job"
)

const (
	pollEvery    = 500 * time.Millisecond // while a job runs
	damageEvery  = 5 * time.Second
	refusedAgain = 200 * time.Millisecond
	surveyMax    = 3 * time.Second // the wait for the figures of all targets
	// requestGrace is how long the primary leaves it to a request to record the job of its map version, with its key.
	requestGrace = 2 * time.Second
)

// tracker is the primary's view of rebalances during one term.
type tracker struct {
	Needs
	env *job.Env
	// leaving has the last figures of the targets that are being decommissioned. They leave the map as the job ends.
	leaving   []job.Share
	leavingOf string // the id of that job

	askedForDamage time.Time
}

func (n Needs) track(ctx context.Context, env *job.Env) {
	t := &tracker{Needs: n, env: env}
	for polled := false; ctx.Err() == nil; {
		changed, v := env.State.Changed(), env.State.View()
		c, busy := t.next(ctx, v, polled)
		if polled = false; c != nil {
			// A refusal means that the job table has changed meanwhile, or is full.
			if err := env.Propose(ctx, c); err != nil && ctx.Err() == nil {
				env.Log.Info("cannot record a rebalance yet", "err", err)
				_ = flow.Sleep(ctx, refusedAgain) // the loop checks ctx
			}
			continue
		}
		var poll <-chan time.Time
		if busy {
			poll = flow.Tick(pollEvery)
		}
		select {
		case <-changed:
		case <-poll:
			polled = true
		case <-ctx.Done():
		}
	}
}

// next returns the command that the job table needs, or else whether one may become due without a change of the state.
// It asks whether the targets have caught up only if poll is set.
func (t *tracker) next(ctx context.Context, v *control.View, poll bool) (c control.Command, busy bool) {
	now := time.Now()
	switch c := control.NextRebalance(v, now.UnixMilli()).(type) {
	case control.XactionCreate:
		requested := versionOf(&c.Xaction) == v.Map().Touched()
		if requested && now.Sub(t.env.FirstSeen(c.Xaction.ID, now)) < requestGrace {
			return nil, true
		}
		return c, true
	case control.XactionUpdate:
		return t.update(ctx, v, c), true
	}
	id, _ := v.Rebalance()
	x, ok := v.Xaction(id)
	if !ok || x.State != control.XactionRunning {
		return nil, false
	}
	if !poll {
		return nil, true
	}
	t.watchLeaving(ctx, v, x)
	if slices.ContainsFunc(v.Map().Targets(), away) && t.CaughtUp(ctx, v.Map()) { // the map cannot settle while a target is away
		return t.update(ctx, v, control.XactionUpdate{ID: x.ID, Revision: x.Revision, State: control.XactionCompleted}), true
	}
	if now.Sub(t.askedForDamage) < damageEvery {
		return nil, true
	}
	t.askedForDamage = now
	if why := blockedByDamage(ctx, v, x, t.targets()); why != "" {
		return t.update(ctx, v, control.XactionUpdate{ID: x.ID, Revision: x.Revision, State: control.XactionFailed, Error: why}), true
	}
	return nil, true
}

func away(n *cmap.Node) bool { return n.State != cmap.Alive }

// update adds the final figures to an update that ends a job. A newer map does not abort a job that had nothing to move.
func (t *tracker) update(ctx context.Context, v *control.View, u control.XactionUpdate) control.Command {
	x, _ := v.Xaction(u.ID)
	m := v.Map()
	if u.State == control.XactionAborted && (len(v.Buckets()) == 0 || versionOf(x) <= m.Cut() && m.Everyone() == nil) {
		if u.State, u.Error = control.XactionCompleted, ""; x.State != control.XactionRunning {
			u.State = control.XactionRunning
		}
	}
	if !u.State.Finished() {
		return u
	}
	if t.leavingOf != x.ID {
		t.leaving = nil
	}
	ctx, cancel := context.WithTimeout(ctx, surveyMax)
	defer cancel()
	s := final(ctx, v, x, t.targets(), t.leaving)
	u.Time = time.Now().UnixMilli()
	u.Progress = s.Final(u.State, u.Time)
	return u
}

func (t *tracker) watchLeaving(ctx context.Context, v *control.View, x *control.Xaction) {
	if !slices.ContainsFunc(v.Map().Targets(), func(n *cmap.Node) bool { return n.State == cmap.Decommission }) {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, surveyMax)
	defer cancel()
	ask := t.targets()
	s, _ := gather(ctx, v, x, job.Targets{Backfills: func(ctx context.Context, id ais.NodeID, versions []ais.MapVersion) (map[ais.MapVersion]job.Backfill, error) {
		if n, _ := v.Map().Node(id); n.State != cmap.Decommission {
			return nil, nil
		}
		return ask.Backfills(ctx, id, versions)
	}})
	if heard := slices.DeleteFunc(s.Shares, func(p job.Share) bool { return p.Stage != job.Working }); len(heard) > 0 {
		t.leaving, t.leavingOf = heard, x.ID
	}
}

func (t *tracker) targets() job.Targets {
	return job.Targets{Backfills: func(ctx context.Context, id ais.NodeID, versions []ais.MapVersion) (map[ais.MapVersion]job.Backfill, error) {
		return Backfills.Call(ctx, t.env.Peers, id, versions)
	}}
}
