package replicate

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/feed"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/xact/remote"
)

// A key whose home is away or changes is ordered again so often.
const (
	homeTries = 8
	homePause = 250 * time.Millisecond
)

// atHomes reports whether the targets take orders. Otherwise the runner sends everything itself.
func (r *run) atHomes() bool { return r.Store != nil }

// newOrder returns an order without items. again is set for keys that were replicated before.
func (r *run) newOrder(from rewind, again bool) order {
	pass := r.task.Pass()
	o := order{Job: pass.Job, Token: pass.Token, Index: uint64(r.env.State.View().Index()), Bucket: uint64(r.bucket.ID), Bound: uint64(r.bound),
		DeletesAfter: r.DeletesAfter, LossEnded: r.LossEnded, Defer: r.atHomes(), Overwrite: from.Overwrite, Adopt: from.Overwrite && option(r.task.Job, ParameterResync)}
	if r.Mode != modeVersions {
		return o
	}
	o.Peer, o.Mutual, o.Again = uint64(r.Peer), r.getsBack(), again
	o.ReturnUpTo = r.DeletesAfter
	if again {
		o.ReturnUpTo = feed.End()
	}
	return o
}

// replicate brings the copies of some keys up to date, and records the outcomes. from covers the failures that do not
// fit the list, and the keys that go to the backlog. After an error the batch must be repeated.
func (r *run) replicate(ctx context.Context, items []item, from rewind, again bool) error {
	o := r.newOrder(from, again)
	for _, it := range items {
		if it.Listed = r.lists(it.Name); r.backlog.has(it.Name) {
			r.postpone(o, it, from)
		} else {
			o.Items = append(o.Items, it)
		}
	}
	return r.record(o, r.dispatch(ctx, o), from)
}

// record notes what became of an order.
func (r *run) record(o order, done report, from rewind) error {
	r.Receipts.Due = r.Receipts.Due || len(o.Items) > 0
	if r.task.Done(done.Objects, done.Bytes); done.Doubt {
		r.doubtBacklog(r.bucket, r.backlog.rewind(), now())
	}
	if err := done.Failure.err(); err != nil {
		return err
	}
	overflow := false
	for i, it := range o.Items {
		if err := done.Outcomes[i].err(); ais.NounOf(err) == nounDeferred {
			r.postpone(o, it, from)
		} else {
			overflow = !r.note(r.bucket, it, from.Cursor, err, now()) || overflow
		}
	}
	if overflow {
		r.overflow(r.bucket, from, now())
	}
	return nil
}

// dispatch has the homes carry out their parts of an order. It does not use the progress.
func (r *run) dispatch(ctx context.Context, o order) (all report) {
	all.Outcomes = make([]outcome, len(o.Items))
	var open []int
	for i := range o.Items {
		open = append(open, i)
	}
	for try := 0; try < homeTries && len(open) > 0 && all.Failure.Text == ""; try++ {
		if err := flow.Sleep(ctx, time.Duration(try)*homePause); err != nil {
			all.Failure = outcomeOf(err)
			break
		}
		byHome := map[ais.NodeID][]int{}
		for _, i := range open {
			home := r.homeOf(o.Items[i].Name)
			byHome[home] = append(byHome[home], i)
		}
		homes := slices.Collect(maps.Keys(byHome))
		open = nil
		for h, done := range flow.Map(len(homes), flow.Unlimited, func(h int) report { return r.call(ctx, homes[h], o, byHome[homes[h]]) }) {
			all.Objects, all.Bytes, all.Doubt, all.Failure = all.Objects+done.Objects, all.Bytes+done.Bytes, all.Doubt || done.Doubt, cmp.Or(all.Failure, done.Failure)
			for k, outcome := range done.Outcomes {
				i := byHome[homes[h]][k]
				if all.Outcomes[i] = outcome; r.atHomes() && ofHome(outcome.err()) {
					open = append(open, i)
				}
			}
		}
	}
	return all
}

// ofHome reports whether an error says that the home of a key is away or changing.
func ofHome(err error) bool {
	if ais.NounOf(err) == ais.NounBackend { // the key service is away
		return false
	}
	return (ais.IsKind(err, ais.StaleMap) || ais.IsKind(err, ais.Unavailable)) && remote.VerdictOf(err) == remote.None && ais.NounOf(err) != nounDeferred
}

// homeOf returns 0 for a key that this node is to send.
func (r *run) homeOf(name string) (home ais.NodeID) {
	if view := r.env.State.View(); r.atHomes() {
		home, _ = view.Map().Home(cmap.SlotOf(uint64(view.Cluster().HashSeed), r.bucket.ID, name))
	}
	return home
}

// call gives some items of an order to one node.
func (r *run) call(ctx context.Context, home ais.NodeID, whole order, items []int) (done report) {
	o := whole
	o.Items = nil
	for _, i := range items {
		o.Items = append(o.Items, whole.Items[i])
	}
	var others []ais.NodeID
	if home != 0 {
		others = append(others, home)
	}
	err := r.env.WhileUp(ctx, r.task, others, func(ctx context.Context) (err error) {
		if home == 0 {
			done = r.carryOut(ctx, r.env, o)
		} else if done, err = sendCall.Call(ctx, r.env.Peers, home, o); err == nil && done.Failure.Text == "" && len(done.Outcomes) != len(items) {
			err = ais.Errorf(ais.Internal, "node %s reports on %d of %d keys", home, len(done.Outcomes), len(items))
		}
		return err
	})
	if err != nil {
		return report{Outcomes: slices.Repeat([]outcome{outcomeOf(err)}, len(items)), Failure: outcomeOf(context.Cause(ctx)), Doubt: o.Peer == 0 || o.Overwrite}
	}
	return done
}
