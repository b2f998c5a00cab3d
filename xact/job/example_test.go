package job_test

import (
	"context"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/xact/job"
)

// Kind counts the stored versions of one bucket, or of all.
var Kind = job.Kind{
	Name: "count", Says: "Count the versions in a bucket",
	Way: job.Partitioned, BySlot: true, Scope: job.OfBucket, BucketOptional: true, Startable: true,
	Tries: 3, Step: 30 * time.Second, Batch: 1, Memory: 8 << 20, Kept: 100,
	Work: func(ctx context.Context, env *job.Env, t *job.Task) error {
		all := func(*ais.Bucket) bool { return true }
		return job.EachBucket(ctx, env, t, all, func(scan *job.Scan) error {
			return scan.Versions(ctx, "", func(page []ais.ListEntry, last bool) (done string, err error) {
				for i, e := range page {
					t.Done(1, e.Size)
					if last || i+1 < len(page) && page[i+1].Name != e.Name {
						done = e.Name
					}
				}
				return done, nil
			})
		})
	},
}

type twoObjects struct{ job.Objects }

func (twoObjects) List(context.Context, *ais.ListRequest) (*ais.ListPage, error) {
	return &ais.ListPage{Entries: []ais.ListEntry{{Name: "a", Size: 3}, {Name: "b", Size: 4}}}, nil
}

func TestTheExampleKind(t *testing.T) {
	ctx, state := t.Context(), control.NewMemory(control.NewView())
	for _, c := range []control.Command{control.ClusterInit{Cluster: 1, HashSeed: 1}, control.BucketCreate{Bucket: ais.Bucket{Name: "photos", Policy: "copies=1"}}} {
		if _, _, err := state.Propose(ctx, c); err != nil {
			t.Fatal(err)
		}
	}
	run := job.NewRun(&control.Xaction{ID: "example", Kind: Kind.Name})
	run.End(Kind.Work(run.Start(ctx), &job.Env{State: state, Objects: twoObjects{}}, run.Task))
	if r := run.Report(); r.Stage != job.Done || r.Progress.Objects != 2 || r.Progress.Bytes != 7 {
		t.Errorf("got %+v, want two objects of seven bytes", r)
	}
}
