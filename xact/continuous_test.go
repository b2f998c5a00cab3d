package xact

import (
	"testing"
	"time"

	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/xact/replicate"
)

func TestContinuousJobsTakeTurnsAndDoNotRestAfterAFailure(t *testing.T) {
	r := newRig(t, 1)
	r.beats[1].Kinds = []string{replicate.Name}
	b, _ := r.state.View().Bucket("one")
	r.propose(control.BucketUpdate{Bucket: b.WithReplication("second/one")})
	r.start("first", Request{Kind: replicate.Name, Bucket: "one"})
	r.start("second", Request{Kind: replicate.Name, Bucket: "one", Parameters: map[string]string{replicate.ParameterResync: "true"}})
	r.s.Found(Due(r.state.View(), time.UnixMilli(r.wall())))
	for i, id := range []string{"first", "second"} {
		if r.tell(); r.job(id).State != control.XactionAssigned || i == 0 && r.job("second").State != control.XactionPending {
			t.Fatalf("the jobs are %s and %s, want only the %s assigned", r.job("first").State, r.job("second").State, id)
		}
		r.propose(control.XactionUpdate{ID: id, Revision: r.job(id).Revision, State: control.XactionFailed, Time: r.wall()})
	}
	if r.pass(automaticGap); r.job("auto1").State != control.XactionAssigned {
		t.Errorf("the automatic job is %s", r.job("auto1").State)
	}
}
