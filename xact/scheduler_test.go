package xact

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/xact/cached"
)

func deleteIn(bucket, prefix string) Request {
	return Request{Kind: DeletePrefix, Bucket: bucket, Parameters: map[string]string{ParameterPrefix: prefix}}
}

func TestAJobIsDone(t *testing.T) {
	r := newRig(t, 1)
	r.start("j", deleteIn("one", "a/"))
	r.settle()
	r.want("before any runner was heard of", "j pending")
	r.tell()
	r.want("with a runner", "j assigned 1")
	first := r.job("j").Token
	r.report("j", Working, "a/5", "")
	r.want("when it has begun", "j running 1")
	r.report("j", Working, "a/55", "")
	if x := r.job("j"); CheckpointOf(x).At != "" || x.Progress.Objects != 0 {
		t.Errorf("progress is in the log at once: %+v", x.Progress)
	}
	r.pass(noteEvery)
	if x := r.job("j"); CheckpointOf(x).At != "a/55" || x.Progress.Objects != 4 || x.Token != first {
		t.Errorf("after %s: got %+v, want the newest checkpoint under the same token", noteEvery, x)
	}
	r.report("j", Done, "a/555", "")
	r.want("at the end", "j completed")
	if x := r.job("j"); x.Progress.Objects != 5 || x.Ended != r.wall() {
		t.Errorf("got %+v, want the last figures in it", x)
	}
}

// TestARunnerIsLost: by silence, by the map, or since it does not begin; another one goes on from the checkpoint, under a
// larger token, and what the first one says then changes nothing.
func TestARunnerIsLost(t *testing.T) {
	for _, test := range []struct {
		what string
		lose func(*rig)
	}{
		{"silent", func(r *rig) { r.pass(LostAfter+2*BeatEvery, 1) }},
		{"down", func(r *rig) {
			r.propose(control.NodeState{Changes: []cmap.StateChange{{ID: 1, State: cmap.Down}}})
			r.pass(2 * BeatEvery)
		}},
		{"restarted with an old checkpoint", func(r *rig) {
			r.beats[1].Epoch++
			r.report("j", Working, "a/2", "")
			r.pass(noteEvery)
		}},
		{"restarted while the primary changed", func(r *rig) {
			r.elect()
			r.settle()
			r.beats[1].Epoch++
			r.report("j", Working, "a/2", "")
			r.pass(noteEvery)
		}},
		{"knows nothing of it", func(r *rig) {
			r.beats[1].Jobs = nil
			r.elect()
			r.pass(2*LostAfter + 3*BeatEvery)
		}},
	} {
		t.Run(test.what, func(t *testing.T) {
			r := newRig(t, 2)
			r.start("j", deleteIn("one", "a/"))
			r.tell()
			r.report("j", Working, "a/5", "")
			r.pass(noteEvery)
			r.want("before", "j running 1")
			old := r.job("j").Token
			test.lose(r)
			r.want("after", "j assigned 2")
			x := r.job("j")
			if c := CheckpointOf(x); c.At != "a/5" || c.Tries != 1 || c.Last != 1 || x.Token <= old {
				t.Errorf("got %+v, want it to go on at a/5 under a token above %d", x, old)
			}
			r.s.Beat(r.instant(), &Beat{Node: 1, Jobs: []Report{{ID: "j", Token: old, Stage: Done}}})
			r.settle()
			r.want("when the old runner says that it is done", "j assigned 2")
		})
	}
}

// TestAnotherPrimary: it disturbs no job, and judges nobody before it can have heard of all.
func TestAnotherPrimary(t *testing.T) {
	r := newRig(t, 2)
	r.start("j", deleteIn("one", "a/"))
	r.tell()
	r.report("j", Working, "a/5", "")
	before := *r.job("j")
	r.now += time.Hour // without a primary
	r.elect()
	r.settle()
	r.now += LostAfter
	r.settle()
	if x := r.job("j"); x.Revision != before.Revision {
		t.Errorf("a new primary has made %+v of %+v", x, before)
	}
	r.start("k", deleteIn("two", "a/"))
	r.tell()
	r.want("when they are heard", "j running 1, k assigned 2")
}

func TestAStuckRunner(t *testing.T) {
	r := newRig(t, 2)
	r.start("j", deleteIn("one", "a/"))
	r.tell()
	r.report("j", Working, "a/5", "")
	k, _ := Lookup(DeletePrefix)
	r.pass(2 * k.Step)
	r.want("at twice the estimate", "j running 1")
	r.pass(2 * BeatEvery)
	r.want("behind it", "j assigned 2")
	if c := CheckpointOf(r.job("j")); !strings.Contains(c.Why, "no progress") || c.At != "a/5" {
		t.Errorf("checkpoint: got %+v", c)
	}
	// What such steps took before counts, where it is more.
	r.beats[2].Speeds = map[string]Speed{DeletePrefix: {Steps: 2, Seconds: 4 * k.Step.Seconds()}}
	r.report("j", Working, "a/6", "")
	r.pass(4 * k.Step)
	r.want("on a slow runner", "j running 2")
	r.pass(2 * BeatEvery)
	r.want("behind twice of what it is used to", "j assigned 1")
}

func TestTries(t *testing.T) {
	r := newRig(t, 1)
	r.start("j", deleteIn("one", "a/"))
	k, _ := Lookup(DeletePrefix)
	for try := 1; try < k.Tries; try++ {
		r.tell()
		r.report("j", Broken, "", "disk full")
		if x := r.job("j"); x.State != control.XactionPending || CheckpointOf(x).Tries != try {
			t.Fatalf("after try %d: got %+v", try, x)
		}
		r.now += pause(try) - 1
		r.tell()
		r.want("while it rests", "j pending")
		r.now++
	}
	r.tell()
	r.report("j", Broken, "", "disk full")
	r.want("after the last try", "j failed")
	if x := r.job("j"); x.Error != "disk full" {
		t.Errorf("error: got %q", x.Error)
	}
	r.start("k", deleteIn("one", "a/"))
	r.tell()
	r.report("k", Hopeless, "", "no such thing")
	r.want("where trying does not help", "j failed, k failed")
}

// TestProgressEndsTries: only runs that get nowhere count.
func TestProgressEndsTries(t *testing.T) {
	r := newRig(t, 1)
	r.start("j", deleteIn("one", "a/"))
	for i := range 50 {
		r.now += backoffMax
		r.tell()
		r.report("j", Working, strings.Repeat("a", i+1), "")
		r.pass(noteEvery)
		r.report("j", Broken, strings.Repeat("a", i+1), "lost")
	}
	r.want("after fifty runs that each got further", "j pending")
}

func TestDuplicates(t *testing.T) {
	r := newRig(t, 1)
	for _, id := range []string{"a", "b", "c", "d", "e"} {
		r.start(id, deleteIn("one", "x"))
	}
	r.start("other", deleteIn("one", "y"))
	r.tell()
	r.want("the same from five clients", "a assigned 1, b duplicate, c duplicate, d duplicate, e duplicate, other pending")
	if got := DuplicateOf(r.job("c")); got != "a" {
		t.Errorf("it is a duplicate of %q, want a", got)
	}
	r.report("a", Done, "", "")
	ended := r.now
	k, _ := Lookup(DeletePrefix)
	r.pass(k.Window)
	r.start("f", deleteIn("one", "x"))
	keyed := deleteIn("one", "x")
	keyed.Key = "again"
	r.settle()
	r.want("at the end of the window", "a completed, b duplicate, c duplicate, d duplicate, e duplicate, other assigned 1, f duplicate")
	r.start("g", keyed)
	r.settle()
	if x := r.job("g"); x.State != control.XactionPending {
		t.Errorf("within the window, with a key of its own: got %s", x.State)
	}
	r.propose(control.XactionUpdate{ID: "g", Revision: r.job("g").Revision, State: control.XactionAborted})
	r.now = ended + k.Window + time.Millisecond
	r.start("h", deleteIn("one", "x"))
	r.settle()
	if x := r.job("h"); x.State != control.XactionPending {
		t.Errorf("behind the window: got %s", x.State)
	}
}

// TestExclusive: what writes to a bucket is alone there; copies out of one run side by side.
func TestExclusive(t *testing.T) {
	r := newRig(t, 4)
	copied := func(from, to string) Request {
		return Request{Kind: CopyBucket, Bucket: from, Parameters: map[string]string{ParameterTo: to}}
	}
	r.start("a", copied("one", "two"))
	r.start("b", copied("one", "three"))
	r.start("c", deleteIn("one", "x"))
	r.start("d", copied("two", "three"))
	r.tell()
	states := func() (s []string) {
		for _, x := range r.state.View().Xactions() {
			s = append(s, x.State.String())
		}
		return s
	}
	if got := states(); !slices.Equal(got, []string{"assigned", "assigned", "pending", "pending"}) {
		t.Errorf("got %q", got)
	}
	r.report("a", Done, "", "")
	r.report("b", Done, "", "")
	if got := states(); !slices.Equal(got, []string{"completed", "completed", "assigned", "assigned"}) {
		t.Errorf("when they have ended: got %q", got)
	}
}

// TestLanes: a flood of jobs about one bucket does not starve those about another.
func TestLanes(t *testing.T) {
	r := newRig(t, 1)
	r.beats[1].Kinds = []string{DeletePrefix, cached.Prefetch}
	one, _ := r.state.View().Bucket("one")
	for _, id := range []string{"a", "b", "c"} {
		r.propose(control.XactionCreate{Xaction: control.Xaction{ID: id, Kind: cached.Prefetch, Scope: control.XactionScope{Bucket: one.ID}, Parameters: map[string]string{"prefix": id}}})
	}
	r.start("d", deleteIn("two", "x"))
	r.tell()
	r.want("with two places", "a assigned 1, b assigned 1, c assigned 1, d assigned 1")
	if a, b, d := r.job("a").Token, r.job("b").Token, r.job("d").Token; a > d || d > b {
		t.Errorf("tokens of a, b and d: %d, %d, %d; want d to come between the two of the other bucket", a, b, d)
	}
}

// TestPlacesAreTakenBack: a runner that takes no jobs any more gives back the one that it was given just then.
func TestPlacesAreTakenBack(t *testing.T) {
	r := newRig(t, 2)
	r.start("j", deleteIn("one", "x"))
	r.tell()
	r.want("by what the runner had said", "j assigned 1")
	r.beats[1].Limits.Tasks = 0
	r.report("j", Waiting, "", "")
	r.want("when it says that it has no place", "j assigned 2")
	if c := CheckpointOf(r.job("j")); c.Tries != 0 {
		t.Errorf("that counts as a try: %+v", c)
	}
}

// TestOwnVolumes: a target vacuums them even if it has no place for anything else.
func TestOwnVolumes(t *testing.T) {
	r := newRig(t, 1)
	r.beats[1].Limits.Tasks = 0
	r.start("d", deleteIn("two", "x"))
	r.start("v", Request{Kind: Vacuum})
	r.tell()
	r.want("without a place", "d pending, v running")
}

func TestABucketIsDeleted(t *testing.T) {
	r := newRig(t, 1)
	r.start("j", Request{Kind: CopyBucket, Bucket: "one", Parameters: map[string]string{ParameterTo: "two"}})
	r.tell()
	r.report("j", Working, "x", "")
	b, _ := r.state.View().Bucket("two")
	b = r.propose(control.BucketDelete{ID: b.ID, Revision: b.Revision}).Bucket
	r.tell()
	r.want("while it is being deleted", "j running 1")
	r.propose(control.BucketDeleted{ID: b.ID, Revision: b.Revision})
	r.tell()
	r.want("when it is gone", "j failed")
}

// TestACancelWins: a stop and the end of a job at the same time: one of them holds, by the revision.
func TestACancelWins(t *testing.T) {
	r := newRig(t, 1)
	r.start("j", deleteIn("one", "x"))
	r.tell()
	r.report("j", Working, "x", "")
	seen := r.state.View()
	r.propose(control.XactionUpdate{ID: "j", Revision: r.job("j").Revision, State: control.XactionAborted, Time: r.wall()})
	r.s.Beat(r.instant(), &Beat{Node: 1, Jobs: []Report{{ID: "j", Token: r.job("j").Token, Stage: Done}}})
	c := r.s.Next(r.instant(), r.wall(), seen) // by the state before the stop
	if _, _, err := r.state.Propose(t.Context(), c); !ais.IsKind(err, ais.Precondition) {
		t.Errorf("%+v: got %v, want it refused", c, err)
	}
	r.settle()
	r.want("then", "j aborted")
}

func TestTheFloodOfProgress(t *testing.T) {
	r := newRig(t, 1)
	r.beats[1].Limits = Limits{Tasks: 100, Memory: 1 << 40}
	for i := range 60 {
		id := fmt.Sprint("j", i)
		r.start(id, deleteIn("one", id))
		for _, u := range []control.XactionUpdate{{State: control.XactionAssigned, Node: 1}, {State: control.XactionRunning}} {
			u.ID, u.Revision = id, r.job(id).Revision
			r.propose(u)
		}
	}
	r.settle()
	before := r.state.View().Index()
	for range 20 { // seconds, in which every job moves on ten times a second
		for range 10 {
			r.now += 100 * time.Millisecond
			b := *r.beats[1]
			for _, x := range r.state.View().Xactions() {
				b.Jobs = append(b.Jobs, Report{ID: x.ID, Token: x.Token, Stage: Working, Progress: control.Progress{Objects: int64(r.now)}})
			}
			r.s.Beat(r.instant(), &b)
			r.settle()
		}
	}
	if got := r.state.View().Index() - before; got < 100 || got > 200 {
		t.Errorf("sixty jobs in twenty seconds: %d commands, want one in %s at most", got, noteGap)
	}
}
