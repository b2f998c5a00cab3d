package xact

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/xact/job"
)

func dead(target ais.NodeID, volume ais.VolumeID, priority int) Candidate {
	return Candidate{Kind: Vacuum, Scope: control.XactionScope{Target: target, Mountpath: ais.MountpathID(target), Volume: volume}, Reason: "dead", Priority: priority,
		Detected: int64(volume), Parameters: map[string]string{job.ParameterAutomatic: "true"}}
}

// volumes are those of the jobs that are not finished.
func (r *rig) volumes() (all []ais.VolumeID) {
	for _, x := range r.state.View().Xactions() {
		if !x.State.Finished() {
			all = append(all, x.Scope.Volume)
		}
	}
	return all
}

func TestCandidates(t *testing.T) {
	r := newRig(t, 2)
	r.beats[1].Candidates = []Candidate{dead(1, 1, 40), dead(1, 3, 90), dead(1, 4, 80)}
	r.beats[2].Candidates = []Candidate{dead(2, 2, 90)}
	for _, b := range r.beats {
		r.s.Beat(r.instant(), b)
	}
	var order []ais.VolumeID
	for _, c := range r.s.Candidates(r.state.View()) {
		order = append(order, c.Scope.Volume)
	}
	if !slices.Equal(order, []ais.VolumeID{2, 3, 4, 1}) {
		t.Errorf("got %v, want the most urgent first, then who waits longest", order)
	}
	r.tell()
	r.elect()
	r.tell()
	if all := r.state.View().Xactions(); len(all) != 1 || !InParts(all[0]) {
		t.Errorf("got %+v, want one job for all targets", all)
	}
	if left := r.s.Candidates(r.state.View()); len(left) != 0 {
		t.Errorf("candidates that are left: got %v", left)
	}
}

// TestFailedWorkRests: what has failed, or was stopped by an operator, is not begun again at once.
func TestFailedWorkRests(t *testing.T) {
	r := newRig(t, 1)
	r.beats[1].Candidates = []Candidate{dead(1, 1, 40)}
	r.tell()
	x := r.state.View().Xactions()[0]
	r.propose(control.XactionUpdate{ID: x.ID, Revision: x.Revision, State: control.XactionAborted, Time: r.wall()})
	r.pass(RestAfter - 1)
	if got := r.volumes(); len(got) != 0 {
		t.Errorf("it is begun again within %s", RestAfter)
	}
	r.pass(1)
	if got := r.volumes(); len(got) != 1 {
		t.Errorf("it is not begun again after %s", RestAfter)
	}
}

func TestUrgentWorkRestsLongOnlyIfItWasStopped(t *testing.T) {
	for ended, rest := range map[control.XactionState]time.Duration{control.XactionFailed: urgentRest, control.XactionAborted: RestAfter} {
		r := newRig(t, 1)
		one, _ := r.state.View().Bucket("one")
		r.beats[1].Candidates = []Candidate{{Kind: DeletePrefix, Scope: control.XactionScope{Bucket: one.ID}}}
		r.tell()
		x := r.state.View().Xactions()[0]
		r.propose(control.XactionUpdate{ID: x.ID, Revision: x.Revision, State: ended, Time: r.wall()})
		r.beats[1].Candidates[0].Parameters = map[string]string{job.ParameterUrgent: "true"}
		r.pass(rest - time.Second)
		if len(r.volumes()) != 0 {
			t.Errorf("%s work is begun again within %s", ended, rest)
		}
		r.pass(time.Second)
		if len(r.volumes()) != 1 {
			t.Errorf("%s work is not begun again after %s", ended, rest)
		}
	}
}

// TestTrim: what begins by itself does not push out what people have started.
func TestTrim(t *testing.T) {
	r := newRig(t, 1)
	r.start("mine", deleteIn("one", "x"))
	r.tell()
	r.report("mine", Done, "", "")
	k, _ := Lookup(Vacuum)
	for i := range k.Kept + 20 {
		r.propose(control.XactionCreate{Xaction: control.Xaction{ID: fmt.Sprint("v", i), Kind: Vacuum, Scope: control.XactionScope{Target: 1, Volume: ais.VolumeID(i)}}})
		r.propose(control.XactionUpdate{ID: fmt.Sprint("v", i), Revision: r.state.View().Index(), State: control.XactionAborted})
	}
	r.settle()
	if got := len(r.state.View().Xactions()); got != k.Kept+1 {
		t.Errorf("the register has %d, want %d", got, k.Kept+1)
	}
	r.job("mine")
	r.job("v20")
}

// TestTheTable: rows are sound, and what is said of them can be printed.
func TestTheTable(t *testing.T) {
	if !slices.IsSortedFunc(kinds[:], func(a, b job.Kind) int { return strings.Compare(a.Name, b.Name) }) {
		t.Error("the table is not in the order of names")
	}
	for _, k := range All() {
		if k.Says == "" || k.Way == 0 || k.Scope == 0 {
			t.Errorf("%s: a field is missing: %+v", k.Name, k)
		}
		if k.Way != job.Fleet && (k.Work == nil || k.Tries == 0 || k.Step == 0 || k.Batch == 0 || k.Memory == 0) {
			t.Errorf("%s: a leased kind has limits: %+v", k.Name, k)
		}
	}
}

func TestRequests(t *testing.T) {
	v := newRig(t, 1).state.View()
	for _, test := range []struct {
		what string
		q    Request
		kind ais.Kind
	}{
		{"no such kind", Request{Kind: "dance"}, ais.Invalid},
		{"no such node", Request{Kind: Vacuum, Parameters: map[string]string{"target": ais.NodeID(9).String()}}, ais.NotFound},
		{"a mountpath alone", Request{Kind: Inspect, Parameters: map[string]string{"mountpath": "1"}}, ais.Invalid},
		{"erasure coding of copies", Request{Kind: EC, Bucket: "one"}, ais.Precondition},
		{"no bucket", Request{Kind: DeletePrefix, Parameters: map[string]string{"prefix": "a"}}, ais.Invalid},
		{"a bucket that is not there", deleteIn("four", "a"), ais.NotFound},
		{"a bucket where there is none", Request{Kind: Rebalance, Bucket: "one"}, ais.Invalid},
		{"no prefix", Request{Kind: DeletePrefix, Bucket: "one"}, ais.Invalid},
		{"no such parameter", Request{Kind: DeletePrefix, Bucket: "one", Parameters: map[string]string{"prefix": "a", "to": "two"}}, ais.Invalid},
		{"to itself", Request{Kind: CopyBucket, Bucket: "one", Parameters: map[string]string{"to": "one"}}, ais.Invalid},
		{"to nowhere", Request{Kind: CopyBucket, Bucket: "one", Parameters: map[string]string{"to": "four"}}, ais.NotFound},
	} {
		if x, err := New(v, test.q, "j", 1); !ais.IsKind(err, test.kind) {
			t.Errorf("%s: got %+v, %v, want kind %s", test.what, x, err, test.kind)
		}
	}
	x, err := New(v, Request{Kind: CopyBucket, Key: "k", Bucket: "one", Parameters: map[string]string{"to": "two", "prefix": ""}}, "j", 1)
	two, _ := v.Bucket("two")
	if err != nil || OtherBucket(x) != two.ID || len(x.Parameters) != 2 || x.Key != "k" {
		t.Errorf("a good one: got %+v, %v", x, err)
	}
	if x, err := New(v, deleteIn("one", ""), "j", 1); err != nil || len(x.Parameters) != 0 {
		t.Errorf("everything, said by an empty prefix: got %+v, %v", x, err)
	}
}

func TestAJobThatEndedUnderAWrongClockCausesNoRest(t *testing.T) {
	r := newRig(t, 1)
	r.beats[1].Candidates = []Candidate{dead(1, 1, 40)}
	r.tell()
	x := r.state.View().Xactions()[0]
	r.propose(control.XactionUpdate{ID: x.ID, Revision: x.Revision, State: control.XactionAborted, Time: r.wall() + (400 * 24 * time.Hour).Milliseconds()})
	r.pass(RestAfter)
	if got := r.volumes(); len(got) != 1 {
		t.Errorf("it is not begun again after %s", RestAfter)
	}
}

func TestAJobThatEndedUnderAWrongClockHasNoDuplicates(t *testing.T) {
	k := &job.Kind{Window: 10 * time.Second}
	for ahead, want := range map[time.Duration]bool{time.Second: true, time.Hour: false} {
		earlier := &control.Xaction{Kind: Vacuum, State: control.XactionCompleted, Ended: ahead.Milliseconds()}
		x := &control.Xaction{Kind: Vacuum}
		if got := duplicateOf(k, x, []*control.Xaction{earlier, x}) != nil; got != want {
			t.Errorf("the other ended %v ahead: duplicate %v, want %v", ahead, got, want)
		}
	}
}

func TestUrgentWorkDoesNotWaitForTheWindowOfItsKind(t *testing.T) {
	r := newRig(t, 1)
	one, _ := r.state.View().Bucket("one")
	r.beats[1].Kinds = []string{EC}
	r.beats[1].Candidates = []Candidate{{Kind: EC, Scope: control.XactionScope{Bucket: one.ID}, Parameters: map[string]string{job.ParameterUrgent: "true"}}}
	r.tell()
	r.report(r.state.View().Xactions()[0].ID, Done, "", "")
	r.pass(time.Second)
	jobs := r.state.View().Xactions()
	if len(jobs) != 2 || jobs[1].State.Finished() {
		t.Errorf("got %d jobs, the last %s; want a second one under way", len(jobs), jobs[len(jobs)-1].State)
	}
}
