package events

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/nodestate"
	"github.com/ais/ais/test/nodetest"
)

// leaderless is a node whose proposals fail until a time.
type leaderless struct {
	*nodetest.Node
	until time.Time
}

func (n leaderless) Propose(ctx context.Context, c control.Command) (ais.ControlIndex, control.Result, error) {
	if time.Now().Before(n.until) {
		return 0, control.Result{}, ais.Errorf(ais.Unavailable, "no primary")
	}
	return n.Node.Propose(ctx, c)
}

func (r *rig) expectWrites(name string) *ais.Bucket {
	b := *r.cluster.CreateBucket(name, nil)
	control.SetExpectWrite(&b, 26*time.Hour, time.Now())
	return r.cluster.Apply(control.BucketUpdate{Bucket: b}).Bucket
}

func (r *rig) runLastWrites(t *testing.T) {
	go func() {
		if err := r.LastWrites.Run(t.Context()); err != nil {
			t.Error(err)
		}
	}()
}

// wantOverdue asks a node that has written nothing, as after a restart.
func (r *rig) wantOverdue(t *testing.T, want float64) {
	t.Helper()
	registry := prometheus.NewRegistry()
	registry.MustRegister(newLastWrites(r.cluster.Nodes[1].State).Metrics(func() bool { return true }))
	families, err := registry.Gather()
	if err != nil || len(families) != 2 {
		t.Fatalf("got %v and error %v, want two metrics", families, err)
	}
	if got := families[1]; got.GetName() != "ais_bucket_write_overdue" || len(got.Metric) != 1 || got.Metric[0].GetGauge().GetValue() != want {
		t.Errorf("got %v, want one bucket with the value %v", got, want)
	}
}

func TestOnlyWritesEndTheSilenceOfABucket(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, ctx, o := newRig(t), t.Context(), &ais.Object{Name: "dump"}
		r.runLastWrites(t)
		r.cluster.CreateBucket("unwatched", nil)
		b := r.expectWrites("backups")
		do := func(err error) {
			t.Helper()
			if err != nil {
				t.Fatal(err)
			}
		}
		<-time.After(26 * time.Hour)
		r.wantOverdue(t, 0)
		<-time.After(2 * time.Minute)
		do(r.Deleted(ctx, &ais.DeleteRequest{Bucket: b}, ais.DeleteResult{}))
		r.wantOverdue(t, 1)

		before := r.state.View().Index()
		for range 50 {
			do(r.Put(ctx, &ais.PutRequest{Bucket: b}, o))
			r.wantOverdue(t, 0)
			<-time.After(time.Second)
		}
		if commands := r.state.View().Index() - before; commands != 1 {
			t.Errorf("got %d commands for the writes of a minute, want 1", commands)
		}
		r.cluster.Apply(control.BucketUpdate{Bucket: *b}) // from a copy that is older than those writes
		<-time.After(26*time.Hour - time.Second)
		r.wantOverdue(t, 0)
		<-time.After(time.Minute)
		r.wantOverdue(t, 1)
		do(r.Completed(ctx, b, o))
		r.wantOverdue(t, 0)

		r.cluster.Apply(control.BucketWritten{ID: b.ID, TimeUnix: time.Now().AddDate(1, 0, 0).UnixMilli()}) // by a wrong clock
		r.wantOverdue(t, 1)
		do(r.Completed(ctx, b, o))
		r.wantOverdue(t, 0)
	})
}

func TestAWriteWithoutAPrimaryIsRecordedLater(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t)
		b := r.expectWrites("backups")
		<-time.After(27 * time.Hour)
		began := time.Now()
		r.LastWrites = newLastWrites(nodestate.New(1, leaderless{r.cluster.Nodes[0], began.Add(time.Minute)}, func() ais.Instant { return 0 }))
		r.runLastWrites(t)
		for range 3 {
			if err := r.Completed(t.Context(), b, &ais.Object{}); err != nil {
				t.Fatal(err)
			}
		}
		if waited := time.Since(began); waited != recordPatience {
			t.Errorf("the writes waited %v in all, want %v", waited, recordPatience)
		}
		r.wantOverdue(t, 1)
		<-time.After(2 * time.Minute)
		r.wantOverdue(t, 0)
	})
}
