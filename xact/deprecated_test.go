package xact

import (
	"context"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/test/jobtest"
	"github.com/ais/ais/xact/job"
)

func TestTheReleasedTable(t *testing.T) {
	k, ok := Find(CopyBucket)
	if !ok || k.Way != Leased || k.Way.String() != "leased" || k.Scope != OfBucket || len(k.Parameters) != 2 || !k.Parameters[0].Bucket || k.Tries != 10 {
		t.Errorf("got %+v", k)
	}
	if _, ok := Find("dance"); ok || len(Kinds()) != len(All()) {
		t.Errorf("found a kind that does not exist, or %d kinds of %d", len(Kinds()), len(All()))
	}
}

// oldParts implements the deprecated fields of job.Env that the detectors read, and always has work.
type oldParts struct {
	job.Volumes
	job.Sets
	job.Recoder
}

func (oldParts) Garbage() []job.Garbage                            { return []job.Garbage{{Dead: 99}} }
func (oldParts) Inspections() []job.Inspection                     { return []job.Inspection{{Bytes: 1, Oldest: 1}} }
func (oldParts) Lacking() (int, int)                               { return 1, 0 }
func (oldParts) NewSet(data, parity int) ais.SetID                 { return ais.MakeSetID(1, data, parity) }
func (oldParts) Packable(ais.BucketID, time.Duration) (int, int64) { return 1, 1 }
func (oldParts) Rebuild(_ context.Context, done func(int64, int64)) error {
	done(1, 0)
	return nil
}

func TestReleasedKindsReadTheDeprecatedFieldsOfEnv(t *testing.T) {
	r := jobtest.New(t, 3)
	r.CreateBucket("cold", map[string]string{ais.PropertyArchive: "far/cold/d"})
	r.Apply(control.BucketCreate{Bucket: ais.Bucket{Name: "coded", Policy: r.Env.State.View().FullPolicy("ec=2+1")}})
	r.Env.Volumes, r.Env.Sets, r.Env.Recoder = oldParts{}, oldParts{}, oldParts{}
	r.Env.HoldsArchived = func(*ais.Bucket, ais.ArchiveState) bool { return true }
	for _, name := range []string{"archive", "stage", EC, Inspect, Rebuild, Vacuum} {
		if k, _ := Lookup(name); len(Detect(r.Env, k, time.Now())) != 1 {
			t.Errorf("%s finds no work", name)
		}
	}
	k, _ := Lookup(Rebuild)
	if got := r.Run(*k, jobtest.On(0, job.ParameterAutomatic, "true"), ""); got.Stage != job.Done || got.Progress.Objects != 1 {
		t.Errorf("got %+v, want one set repaired", got)
	}
}
