package removebucket

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/flow"
)

// A target that does not serve is asked again every retryPause, for at most retryTime: it returns, or is marked down.
const (
	retryPause = 100 * time.Millisecond
	retryTime  = 10 * time.Second
)

// emptyAtHomes has each target delete its own part of the bucket.
func (r *removal) emptyAtHomes(ctx context.Context) error {
	b, err := r.allow(ctx, nil, nil)
	if err != nil {
		return err
	}
	r.expect(ctx, b)
	if !r.at.Deleting && !r.mayDeleteAll(ctx, b) {
		if err := r.passAtHomes(ctx); err != nil {
			return err
		}
	}
	r.beginDeleting()
	if b, err = r.bucket(); err != nil {
		return err
	}
	if err := r.stopReplication(ctx, b); err != nil { // or all targets would try at once
		return err
	}
	return r.passAtHomes(ctx)
}

// expect adds what the bucket holds to the totals of the job, which can do without them.
func (r *removal) expect(ctx context.Context, b *ais.Bucket) {
	usage, err := r.Usage(ctx, []*ais.Bucket{b})
	if err == nil {
		r.task.ExpectMore(usage[0].Versions+usage[0].DeleteMarkers, usage[0].Bytes)
	}
}

func (r *removal) mayDeleteAll(ctx context.Context, b *ais.Bucket) bool {
	starter, ok := r.Removal.(Unrestricted)
	return control.IsErased(b) || ok && starter.MayDeleteAll(ctx, r.task.Job, b)
}

// passAtHomes returns nil once all homes have finished under the same map.
func (r *removal) passAtHomes(ctx context.Context) error {
	for {
		m := r.env.State.View().Map()
		homes, err := homesOf(m)
		if err != nil {
			return err
		}
		err = flow.Each(ctx, flow.Unlimited, homes, func(pass context.Context, home ais.NodeID) error {
			return r.env.WhileUp(ctx, r.task, []ais.NodeID{home}, func(ctx context.Context) error {
				return r.passAt(ctx, home, m.Version(), pass.Err)
			})
		})
		if !isTemporary(err) || !r.outdated(m.Version()) || ctx.Err() != nil {
			return err
		}
	}
}

func homesOf(m *cmap.Map) ([]ais.NodeID, error) {
	homes := map[ais.NodeID]bool{}
	for slot := range ais.Slots {
		home, ok := m.Home(ais.Slot(slot))
		if !ok {
			return nil, ais.Errorf(ais.Unavailable, "no node is serving slot %d", slot)
		}
		homes[home] = true
	}
	return slices.Sorted(maps.Keys(homes)), nil
}

// passAt takes one target through its part. The failure of another one stops it only between pages, because what a page
// has deleted is known from its reply alone.
func (r *removal) passAt(ctx context.Context, home ais.NodeID, version ais.MapVersion, stopped func() error) error {
	pass := r.task.Pass()
	o := order{Job: pass.Job, Token: pass.Token, Map: uint64(version), Deleting: r.at.Deleting}
	for stopped() == nil {
		done, err := r.send(ctx, home, o)
		if err != nil {
			return err
		}
		r.account(done)
		if !done.More {
			return nil
		}
		o.After = done.Next
	}
	return stopped()
}

func (r *removal) account(done result) {
	if done.Objects == 0 {
		return
	}
	r.task.ExpectMore(done.Uploads, 0)
	r.task.Done(done.Objects, done.Bytes)
	r.mu.Lock()
	defer r.mu.Unlock()
	r.at.Pages++
	r.checkpoint()
}

func (r *removal) send(ctx context.Context, home ais.NodeID, o order) (result, error) {
	for began := time.Now(); ; {
		o.Index = uint64(r.env.State.View().Index())
		done, err := step.Call(ctx, r.env.Peers, home, o)
		if !isTemporary(err) || r.outdated(ais.MapVersion(o.Map)) || time.Since(began) >= retryTime {
			return done, err
		}
		if flow.Sleep(ctx, retryPause) != nil {
			return done, err
		}
	}
}

func (r *removal) outdated(version ais.MapVersion) bool {
	return r.env.State.View().Map().Version() != version
}

func isTemporary(err error) bool {
	return ais.IsKind(err, ais.Unavailable) || ais.IsKind(err, ais.StaleMap) || ais.IsKind(err, ais.Canceled)
}
