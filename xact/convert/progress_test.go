package convert

import (
	"context"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/test/jobtest"
	"github.com/ais/ais/xact/job"
)

func TestEachByteRemainsOnce(t *testing.T) {
	for name, c := range map[string]struct {
		backlog
		want int64
	}{
		"copies, half rewritten":            {backlog{plain: 100, unrewritten: 0.5}, 50},
		"to copies, at the start":           {backlog{plain: 20, unrewritten: 1, coded: codedBytes{Outdated: 80}}, 100},
		"to copies, only entries rewritten": {backlog{plain: 20, coded: codedBytes{Outdated: 80}}, 80},
		"between codes, some now in copies": {backlog{recode: true, coded: codedBytes{Current: 30, Outdated: 50}}, 70},
		"the same code, with another count": {backlog{recode: true, unrewritten: 0.25, coded: codedBytes{Current: 100}}, 25},
	} {
		c.size = 100
		if got := c.remaining(); got != c.want {
			t.Errorf("%s: got %d, want %d", name, got, c.want)
		}
	}
}

// codedBucket has large objects in sets of 100 bytes. It notes the progress before it copies each set out.
type codedBucket struct {
	sets, copies atomic.Int64
	run          job.Run
	remaining    []int64
}

func (c *codedBucket) Rewrite(_ context.Context, _ *ais.Bucket, slots *ais.SlotSet) (job.Rewritten, error) {
	if !slots.Has(0) {
		return job.Rewritten{Done: *slots}, nil
	}
	c.copies.Store(4)
	return job.Rewritten{Done: *slots, Objects: 3, Bytes: 300}, nil
}

func (c *codedBucket) Unpack(ctx context.Context, _ ais.BucketID, _ ais.Policy) (int64, bool, error) {
	err := flow.Sleep(ctx, 2*measureEvery)
	p := c.run.Report().Progress
	c.remaining = append(c.remaining, p.BytesTotal-p.Bytes)
	return 100, c.sets.Add(-1) > 0, err
}

func TestProgressWaitsForTheCodedSets(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := jobtest.New(t, 1)
		b := *r.CreateBucket("photos", nil)
		b.Policy = "copies=4"
		r.Apply(control.BucketUpdate{Bucket: b})
		c := &codedBucket{run: job.NewRun(&control.Xaction{ID: "job", Kind: Name})}
		c.sets.Store(3)
		c.copies.Store(int64(r.Env.State.View().CopyHistories()[b.ID].Last().Copies))
		n := Needs{Recoder: c,
			Usage: func(context.Context, []*ais.Bucket) ([]ais.BucketUsage, error) {
				return []ais.BucketUsage{{Usage: ais.Usage{Bytes: 300}}}, nil
			},
			Coded: func(ais.BucketID) (map[ais.SetID]int64, error) {
				return map[ais.SetID]int64{ais.MakeSetID(1, 2, 1): 100 * c.sets.Load() * c.copies.Load()}, nil
			}}
		r.Routes = n.routes(r.Env)
		if err := n.Apply(t.Context(), r.Env, c.run.Task, b.ID); err != nil {
			t.Fatal(err)
		}
		got := c.run.Report().Progress
		if got != (control.Progress{Objects: 3, Bytes: 300, BytesTotal: 300}) || !slices.Equal(c.remaining, []int64{300, 200, 100}) {
			t.Errorf("got %+v at the end, and %v bytes remaining before each of three sets", got, c.remaining)
		}
	})
}
