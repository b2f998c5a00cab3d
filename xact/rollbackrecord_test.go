package xact

import (
	"fmt"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/xact/job"
)

func TestRollbacksOfOtherBucketsEndNoExemptionFromAQuota(t *testing.T) {
	r := newRig(t, 1)
	create := func(b *ais.Bucket) ais.BucketID {
		b.Policy = "copies=1"
		b.Versioning = ais.VersioningEnabled
		return r.propose(control.BucketCreate{Bucket: *b}).Bucket.ID
	}
	limited := create(&ais.Bucket{Name: "limited", Properties: map[string]string{ais.PropertyQuotaBytes: "100"}})
	other := create(&ais.Bucket{Name: "other"})
	finish := func(id string, bucket ais.BucketID) {
		r.propose(control.XactionCreate{Xaction: control.Xaction{ID: id, Kind: control.RollbackKind, Scope: control.XactionScope{Bucket: bucket}}})
		for _, next := range []control.XactionState{control.XactionRunning, control.XactionCompleted} {
			r.propose(control.XactionUpdate{ID: id, Revision: r.job(id).Revision, State: next, Time: r.wall(), Progress: &control.Progress{Bytes: 60}})
		}
		r.settle()
	}
	finish("exempt", limited)
	k, _ := Lookup(control.RollbackKind)
	for i := range k.Kept + 5 {
		finish(fmt.Sprint("r", i), other)
	}
	r.job("exempt")

	r.now += 48 * time.Hour
	r.settle()
	if got := len(r.state.View().Xactions()); got != k.Kept {
		t.Errorf("after the exemption the job table has %d jobs, want %d", got, k.Kept)
	}
}

// A new primary has no report of a node that has died since the first phase.
func TestAJobKeepsTheFiguresOfItsFirstPhase(t *testing.T) {
	x := &control.Xaction{Progress: control.Progress{Objects: 3, Bytes: 30, Checkpoint: job.SecondPhaseCheckpoint}}
	got := Tally{Progress: control.Progress{Objects: 4, Bytes: 20}}.Final(x)
	if got.Objects != 4 || got.Bytes != 30 {
		t.Errorf("got %+v, want 4 objects and 30 bytes", got)
	}
}
