package xact

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
)

// rig is a register with a scheduler, a clock that is set by hand, and runners that say what they are told to.
type rig struct {
	t     *testing.T
	state *control.Memory
	s     *Scheduler
	now   time.Duration
	ids   int
	beats map[ais.NodeID]*Beat
}

const wallBegan = 1_700_000_000_000

// newRig has targets 1 to n in the zones a and b by turns, each with two places, and the buckets one, two and three.
func newRig(t *testing.T, n int) *rig {
	r := &rig{t: t, state: control.NewMemory(control.NewView()), beats: map[ais.NodeID]*Beat{}}
	r.propose(control.ClusterInit{Cluster: 1, HashSeed: 1})
	for i := range n {
		id := ais.NodeID(i + 1)
		r.propose(control.NodeJoin{Node: cmap.Node{ID: id, Seat: ais.SeatID(id), Roles: ais.RoleProxy | ais.RoleTarget, Weight: 100, Epoch: 1,
			Zone: string(rune('a' + i%2)), Versions: cmap.Versions{Command: control.Level}}})
		r.beats[id] = &Beat{Node: id, Epoch: 1, Kinds: []string{CopyBucket, DeletePrefix, Expire, Vacuum}, Limits: Limits{Tasks: 2, Memory: 1 << 30}}
	}
	r.propose(control.ClusterLevel{Level: control.Level})
	for _, name := range []string{"one", "two", "three"} {
		r.propose(control.BucketCreate{Bucket: ais.Bucket{Name: name, Policy: "copies=1"}})
	}
	r.elect()
	return r
}

// elect begins the term of another primary, which knows the register alone.
func (r *rig) elect() {
	r.s = NewScheduler(r.instant(), func() string { r.ids++; return fmt.Sprint("auto", r.ids) })
}

func (r *rig) instant() ais.Instant { return ais.Instant(r.now) }
func (r *rig) wall() int64          { return wallBegan + r.now.Milliseconds() }

func (r *rig) propose(c control.Command) control.Result {
	r.t.Helper()
	_, result, err := r.state.Propose(r.t.Context(), c)
	if err != nil {
		r.t.Fatalf("%s: %v", c.Kind(), err)
	}
	return result
}

// start asks for a job.
func (r *rig) start(id string, q Request) {
	r.t.Helper()
	x, err := New(r.state.View(), q, id, r.wall())
	if err != nil {
		r.t.Fatal(err)
	}
	r.propose(control.XactionCreate{Xaction: *x})
}

// tell has all runners but some say how they fare, and the scheduler do all that follows.
func (r *rig) tell(but ...ais.NodeID) {
	r.t.Helper()
next:
	for id, b := range r.beats {
		for _, silent := range but {
			if id == silent {
				continue next
			}
		}
		r.s.Beat(r.instant(), b)
	}
	r.settle()
}

func (r *rig) settle() {
	r.t.Helper()
	for range 1000 {
		c := r.s.Next(r.instant(), r.wall(), r.state.View())
		if c == nil {
			return
		}
		r.propose(c)
	}
	r.t.Fatal("the scheduler does not terminate")
}

// pass lets time go by, with beats of all but some.
func (r *rig) pass(d time.Duration, but ...ais.NodeID) {
	r.t.Helper()
	for end := r.now + d; r.now < end; {
		r.now = min(r.now+BeatEvery, end)
		r.tell(but...)
	}
}

func (r *rig) job(id string) *control.Xaction {
	r.t.Helper()
	x, ok := r.state.View().Xaction(id)
	if !ok {
		r.t.Fatalf("job %s is not in the register", id)
	}
	return x
}

// report has the runner of a job say how it fares.
func (r *rig) report(id string, stage Stage, at, why string) {
	r.t.Helper()
	x := r.job(id)
	b := *r.beats[x.Node]
	b.Jobs = append([]Report{}, b.Jobs...)
	for i := range b.Jobs {
		if b.Jobs[i].ID == id {
			b.Jobs = append(b.Jobs[:i], b.Jobs[i+1:]...)
			break
		}
	}
	b.Jobs = append(b.Jobs, Report{ID: id, Token: x.Token, Stage: stage, At: at, Error: why, Progress: control.Progress{Objects: int64(len(at))}})
	r.beats[x.Node] = &b
	r.tell()
}

// want holds the register to lines "id state runner", in its order.
func (r *rig) want(what, want string) {
	r.t.Helper()
	var got []string
	for _, x := range r.state.View().Xactions() {
		line := x.ID + " " + x.State.String()
		if x.Node != 0 && !x.State.Finished() {
			line += fmt.Sprintf(" %x", uint64(x.Node))
		}
		got = append(got, line)
	}
	if s := strings.Join(got, ", "); s != want {
		r.t.Errorf("%s: got %s; want %s", what, s, want)
	}
}
