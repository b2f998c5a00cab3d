package events

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/notify"
)

const (
	rigRoom     = 1000 << 20 // of each of three nodes
	eventBytes  = 1 << 10
	eventsAtCap = 3 * rigRoom / 100 * capPercent / eventBytes
)

type backlog struct {
	events int
	waited time.Duration
}

func (r *rig) usage(context.Context, []*ais.Bucket) (u ais.BucketUsage, _ error) {
	for _, b := range r.backlog {
		u.Bytes += int64(b.events) * eventBytes
	}
	return u, nil
}

func (r *rig) list(_ context.Context, q *ais.ListRequest) (*ais.ListPage, error) {
	b := r.backlog[strings.TrimSuffix(q.Prefix, "/")]
	page := &ais.ListPage{Truncated: b.events > q.Limit, Entries: make([]ais.ListEntry, min(b.events, q.Limit))}
	for i := range page.Entries {
		page.Entries[i].ModifiedUnix = time.Now().Add(-b.waited).UnixMilli()
	}
	return page, nil
}

func (r *rig) read(ctx context.Context, b *ais.Bucket) error {
	r.reading = true
	defer func() { r.reading = false }()
	return r.Accessed(ctx, b, notify.Created(notify.AccessedGet, &ais.Object{}))
}

func (r *rig) droppedEvents(t *testing.T) (sum int) {
	registry := prometheus.NewRegistry()
	registry.MustRegister(r.Metrics())
	families, err := registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range families {
		sum += int(f.GetMetric()[0].GetCounter().GetValue())
	}
	return sum
}

func TestADestinationAtTheCapStopsOnlyItsOwnUploads(t *testing.T) {
	dead := backlog{eventsAtCap + 1, time.Hour}
	synctest.Test(t, func(t *testing.T) {
		r, ctx := newRig(t), t.Context()
		r.cluster.CreateBucket(notify.Bucket, nil)
		watched := r.cluster.CreateBucket("watched", map[string]string{notify.Property: strings.Replace(rules, "<Event>", "<Event>s3:ObjectAccessed:*</Event><Event>", 1)})
		plain := r.cluster.CreateBucket("plain", nil)
		for _, step := range []struct {
			name    string
			backlog map[string]backlog
			stopped bool
		}{
			{"below the cap", map[string]backlog{"orders": {eventsAtCap, time.Hour}}, false},
			{"past the cap", map[string]backlog{"orders": dead}, true},
			{"another destination is dead, and this one has a burst", map[string]backlog{"other": dead, "orders": {5000, time.Second}}, false},
			{"another destination is dead, and this one refuses one event", map[string]backlog{"other": dead, "orders": {1, time.Hour}}, false},
			{"both are behind", map[string]backlog{"other": dead, "orders": {5000, time.Minute}}, true},
			{"all is delivered", nil, false},
		} {
			r.backlog = step.backlog
			r.stored = nil
			before := r.droppedEvents(t)
			if err := flow.Sleep(ctx, measureEvery); err != nil {
				t.Fatal(err)
			}
			for _, err := range []error{r.AdmitPut(ctx, &ais.PutRequest{Bucket: watched}), r.AdmitComplete(ctx, &ais.CompleteRequest{Bucket: watched})} {
				if (err != nil) != step.stopped || err != nil && (!ais.IsKind(err, ais.Exhausted) || !strings.Contains(err.Error(), "ais-events/orders/")) {
					t.Errorf("%s: an upload got %v, want a refusal: %t", step.name, err, step.stopped)
				}
			}
			deletion := &ais.DeleteRequest{Bucket: watched}
			for _, err := range []error{
				r.AdmitPut(ctx, &ais.PutRequest{Bucket: plain}),
				r.AdmitDelete(ctx, deletion, nil),
				r.Deleted(ctx, deletion, ais.DeleteResult{}),
				r.Put(ctx, &ais.PutRequest{Bucket: watched}, &ais.Object{}), // it was admitted earlier
				r.read(ctx, watched),
			} {
				if err != nil {
					t.Errorf("%s: %v", step.name, err)
				}
			}
			if dropped := r.droppedEvents(t) - before; (dropped == 1) != step.stopped || len(r.stored)+dropped != 3 {
				t.Errorf("%s: %d events were stored and %d dropped, want both changes, and the read dropped: %t", step.name, len(r.stored), dropped, step.stopped)
			}
		}
	})
}

func TestASuspendedClusterDropsEventsAtTheCap(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, ctx := newRig(t), t.Context()
		r.cluster.CreateBucket(notify.Bucket, nil)
		b := r.cluster.CreateBucket("watched", map[string]string{notify.Property: rules})
		r.cluster.Apply(control.ConfigSet{Values: map[string]string{string(control.RemoteReadOnly): "true"}})
		for i, waiting := range []int{eventsAtCap, eventsAtCap + 1} {
			r.backlog = map[string]backlog{"orders": {waiting, time.Hour}}
			put := &ais.PutRequest{Bucket: b}
			err := errors.Join(flow.Sleep(ctx, measureEvery), r.AdmitPut(ctx, put), r.Put(ctx, put, &ais.Object{}),
				r.Deleted(ctx, &ais.DeleteRequest{Bucket: b}, ais.DeleteResult{}))
			if dropped := r.droppedEvents(t); err != nil || len(r.stored) != 2 || dropped != 2*i {
				t.Errorf("with %d waiting: got %v, %d stored and %d dropped, want 2 stored and %d dropped", waiting, err, len(r.stored), dropped, 2*i)
			}
		}
	})
}
