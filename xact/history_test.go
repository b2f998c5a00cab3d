package xact

import (
	"fmt"
	"strings"
	"testing"

	"github.com/ais/ais/cmap/control"
)

// A detector that still reports what a job has just done must not fill the history with duplicates.
func TestADetectorMakesNoDuplicates(t *testing.T) {
	r := newRig(t, 1)
	one, _ := r.state.View().Bucket("one")
	r.beats[1].Kinds = []string{EC}
	r.beats[1].Candidates = []Candidate{{Kind: EC, Scope: control.XactionScope{Bucket: one.ID}}}
	r.tell()
	r.report("auto1", Done, "", "")
	k, _ := Lookup(EC)
	r.pass(k.Window)
	r.want("within the window", "auto1 completed")
	r.pass(BeatEvery)
	r.want("after it", "auto1 completed, auto2 assigned 1")
}

func TestRoutineJobsPushOutNoFailure(t *testing.T) {
	r := newRig(t, 1)
	finish := func(id string, parameters map[string]string, state control.XactionState) {
		r.propose(control.XactionCreate{Xaction: control.Xaction{ID: id, Kind: Vacuum, Parameters: parameters}})
		for _, next := range []control.XactionState{control.XactionRunning, state} {
			r.propose(control.XactionUpdate{ID: id, Revision: r.job(id).Revision, State: next, Time: r.wall()})
		}
		r.settle()
	}
	automatic := map[string]string{"automatic": "true"}
	finish("failure", automatic, control.XactionFailed)
	finish("requested", nil, control.XactionCompleted)
	for i := range 300 {
		finish(fmt.Sprint("v", i), automatic, control.XactionCompleted)
	}
	r.job("failure")
	r.job("requested")
	if got := len(r.state.View().Xactions()); got != automaticKept+2 {
		t.Errorf("the job table has %d jobs, want %d", got, automaticKept+2)
	}
}

func TestAPendingJobSaysWhatItWaitsFor(t *testing.T) {
	r := newRig(t, 1)
	want := func(id, reason string) {
		t.Helper()
		if got := r.s.Waiting()[id]; !strings.Contains(got, reason) {
			t.Errorf("job %s: got %q, want %q", id, got, reason)
		}
	}
	r.beats[1].Limits.Tasks = 1
	r.start("a", deleteIn("one", "x"))
	r.start("b", deleteIn("one", "y"))
	r.start("c", deleteIn("two", "x"))
	r.settle()
	want("a", "to report")
	r.tell()
	want("b", "job a")
	want("c", "jobs.tasks")
	r.report("a", Broken, "", "disk full")
	want("a", "before the next try")
}

func TestAFailedJobKeepsItsLastFigures(t *testing.T) {
	r := newRig(t, 1)
	r.start("j", deleteIn("one", "x"))
	r.tell()
	r.report("j", Hopeless, "x/123", "no such thing")
	if x := r.job("j"); x.State != control.XactionFailed || x.Progress.Objects != 5 {
		t.Errorf("got %+v, want it failed with the 5 objects of its last report", x)
	}
}
