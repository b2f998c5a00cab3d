package vacuum

import (
	"context"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/test/jobtest"
	"github.com/ais/ais/xact/job"
	"github.com/ais/ais/xact/pack"
)

// volumes is one disk. A volume with an error stays.
type volumes struct {
	garbage []job.Garbage
	errs    map[ais.VolumeID]error
}

func withDead(percents ...int) *volumes {
	v := &volumes{}
	for i, dead := range percents {
		v.garbage = append(v.garbage, job.Garbage{Mountpath: 1, Volume: ais.VolumeID(i + 1), Dead: dead})
	}
	return v
}

func (v *volumes) Garbage() []job.Garbage { return slices.Clone(v.garbage) }

func (v *volumes) Vacuum(_ context.Context, _ ais.MountpathID, id ais.VolumeID, walked func(int64)) error {
	if err := v.errs[id]; err != nil {
		return err
	}
	walked(60)
	walked(100)
	v.garbage = slices.DeleteFunc(v.garbage, func(g job.Garbage) bool { return g.Volume == id })
	return nil
}

func TestAFailedVolumeDoesNotStopTheOthers(t *testing.T) {
	v := withDead(50, 50, 50)
	v.errs = map[ais.VolumeID]error{1: ais.Errorf(ais.Precondition, "no longer eligible"), 2: ais.Errorf(ais.Corrupt, "bad record")}
	got := jobtest.New(t, 1).Run(New(Needs{Volumes: v}), jobtest.On(0), "")
	if got.Progress.Objects != 1 || got.Progress.Bytes != 100 || !strings.HasSuffix(got.Error, "bad record") {
		t.Errorf("got %+v, want one volume of 100 bytes and the error of the second", got)
	}
}

func TestAutomaticVacuumWaitsForErasureCoding(t *testing.T) {
	r, began := jobtest.New(t, 1), time.Now()
	r.Apply(control.XactionCreate{Xaction: control.Xaction{ID: "coding", Kind: "ec"}})
	if found := New(Needs{Volumes: withDead(encodedDead)}).Detect(r.Env, began); len(found) != 1 {
		t.Errorf("got %v, want a job for a volume that is almost empty", found)
	}
	k := New(Needs{Volumes: withDead(50)})
	for waited := time.Duration(0); waited <= encodingWait; waited += 30 * time.Second {
		if got, want := len(k.Detect(r.Env, began.Add(waited))) > 0, waited == encodingWait; got != want {
			t.Fatalf("after %s: got a job: %v, want %v", waited, got, want)
		}
	}
}

// blocked has sets to compact while a node is away.
type blocked struct{ passes int }

func (*blocked) Due() (string, int) { return "sets have garbage", 40 }

func (b *blocked) Compact(context.Context, pack.CompactRequest) (bool, error) {
	b.passes++
	return false, pack.ErrCannotFree
}

func TestBlockedCompactionDoesNotFailAnAutomaticJob(t *testing.T) {
	r, sets := jobtest.New(t, 1), &blocked{}
	k := New(Needs{Volumes: withDead(), Coder: pack.Coder{Compactor: sets}})
	if found := k.Detect(r.Env, time.Now()); len(found) != 1 || found[0].Priority != 40 {
		t.Errorf("got %v, want a job for the sets", found)
	}
	if got := r.Run(k, jobtest.On(0, job.ParameterAutomatic, "true"), ""); got.Stage != job.Done || sets.passes != 1 {
		t.Errorf("got %+v after %d passes, want success after one", got, sets.passes)
	}
}

func TestBlockedCompactionFailsARequestedJob(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		v, sets := withDead(50), &blocked{}
		got := jobtest.New(t, 1).Run(New(Needs{Volumes: v, Coder: pack.Coder{Compactor: sets}}), jobtest.On(0), "")
		if !strings.Contains(got.Error, pack.ErrCannotFree.Error()) || sets.passes < 2 || len(v.garbage) > 0 {
			t.Errorf("got %+v after %d passes, want the volume vacuumed, several passes, and the reason", got, sets.passes)
		}
	})
}
