package jobsim

import (
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/xact"
)

const (
	tick      = 100 * time.Millisecond
	wallBegan = 1_700_000_000_000
	items     = 400 // objects that a job about names goes through
	step      = 10  // of them, from checkpoint to checkpoint
	leaseLife = 6 * time.Second
	longest   = 30 * time.Minute // a run that takes longer does not end
)

// world is one run.
type world struct {
	ctx   context.Context
	out   io.Writer
	rng   *rand.Rand
	now   time.Duration
	state *control.Memory
	views []seen // of the state, for who hears of them late
	nodes []*node
	post  []*message

	scheduler *xact.Scheduler
	elected   time.Duration // when the next primary serves, if there is none
	deposed   *xact.Scheduler
	stale     *control.View // by which one that was deposed still decides
	until     time.Duration
	ids       int

	faults  []Fault
	asked   []string            // jobs that clients asked for
	jobs    map[string]*history // by id
	targets int                 // the first so many nodes; the others are workers
	refused int
}

// seen is a state with when it came to be.
type seen struct {
	at   time.Duration
	view *control.View
}

// history is what has become of a job.
type history struct {
	done   map[int]uint64 // items, with the token under which each was done last
	newest uint64         // token that had an effect
	at     string         // newest checkpoint of the register
	state  control.XactionState
	node   ais.NodeID
	due    []Fault // that will come, by their At
	full   bool    // its runner has no room, once
}

func newWorld(ctx context.Context, o Options, out io.Writer) (*world, error) {
	s, faults, err := o.resolve()
	if err != nil {
		return nil, err
	}
	w := &world{ctx: ctx, out: out, rng: rand.New(rand.NewPCG(o.Seed, 1)), state: control.NewMemory(control.NewView()), faults: faults,
		jobs: map[string]*history{}}
	commands := []control.Command{control.ClusterInit{Cluster: 1, HashSeed: 1}}
	request := xact.Request{Kind: xact.DeletePrefix, Bucket: "photos", Parameters: map[string]string{"prefix": "old/"}}
	nodes, policy := s.workers, "copies=1"
	if s.encode { // as many workers again, behind the targets
		request, nodes, policy = xact.Request{Kind: xact.EC, Bucket: "photos"}, 2*s.workers, "ec=1+1"
	}
	for i := range nodes {
		id, roles, weight := ais.NodeID(i+1), ais.RoleTarget, uint32(100)
		if i >= s.workers {
			roles, weight = ais.RoleWorker, 0
		}
		commands = append(commands, control.NodeJoin{Node: cmap.Node{ID: id, Seat: ais.SeatID(id), Roles: roles, Weight: weight, Epoch: 1,
			Zone: string(rune('a' + i%3)), Versions: cmap.Versions{Command: control.Level}}})
	}
	commands = append(commands, control.ClusterLevel{Level: control.Level}, control.BucketCreate{Bucket: ais.Bucket{Name: "photos", Policy: policy}})
	for _, c := range commands {
		if err := w.propose(c); err != nil {
			return nil, err
		}
	}
	w.targets = s.workers
	for i := range nodes {
		n := newNode(w, ais.NodeID(i+1))
		if s.encode && i < s.workers {
			n.places = 0
		}
		w.nodes = append(w.nodes, n)
	}
	for range s.volumes {
		w.nodes[w.rng.IntN(s.workers)].volumes++
	}
	for i := range s.clients {
		x, err := xact.New(w.state.View(), request, fmt.Sprintf("client-%d", i+1), w.wall())
		if err != nil {
			return nil, err
		}
		if err := w.propose(control.XactionCreate{Xaction: *x}); err != nil {
			return nil, err
		}
		w.asked = append(w.asked, x.ID)
	}
	w.elect()
	return w, nil
}

func (w *world) instant() ais.Instant { return ais.Instant(w.now) }
func (w *world) wall() int64          { return wallBegan + w.now.Milliseconds() }

func (w *world) say(format string, args ...any) {
	_, _ = fmt.Fprintf(w.out, "%7.1fs  %s\n", w.now.Seconds(), fmt.Sprintf(format, args...))
}

// propose has a command applied; nodes hear of it later.
func (w *world) propose(c control.Command) error {
	_, _, err := w.state.Propose(w.ctx, c)
	w.views = append(w.views, seen{w.now, w.state.View()})
	return err
}

// heardBy is the newest state that somebody has who is so late.
func (w *world) heardBy(late time.Duration) *control.View {
	i := len(w.views) - 1
	for i > 0 && w.views[i].at > w.now-late {
		i--
	}
	return w.views[i].view
}

func (w *world) elect() {
	w.elected = 0
	w.scheduler = xact.NewScheduler(w.instant(), func() string { w.ids++; return fmt.Sprintf("auto-%d", w.ids) })
}

// lose has the primary fall silent. It does not know, and decides for a while by what it had seen last.
func (w *world) lose(now *control.View) {
	if w.scheduler == nil {
		return
	}
	w.deposed, w.stale, w.until = w.scheduler, now, w.now+2*time.Second
	w.scheduler, w.elected = nil, w.now+time.Second+time.Duration(w.rng.Int64N(int64(5*time.Second)))
	w.say("the primary is lost")
}

// schedule does what primaries do.
func (w *world) schedule() error {
	if w.deposed != nil {
		if c := w.deposed.Next(w.instant(), w.wall(), w.stale); c != nil {
			_ = w.propose(c) // what rests on an old revision is refused; the rules see the rest
		}
		if w.now >= w.until {
			w.deposed = nil
		}
	}
	if w.scheduler == nil {
		if w.now < w.elected {
			return nil
		}
		w.elect()
		w.say("another primary serves")
	}
	for range 100 {
		c := w.scheduler.Next(w.instant(), w.wall(), w.state.View())
		if c == nil {
			return nil
		}
		if err := w.propose(c); err != nil {
			return ais.Errorf(ais.Internal, "the only primary is refused: %s: %w", c.Kind(), err)
		}
	}
	return ais.Errorf(ais.Internal, "the scheduler does not terminate")
}

// judge puts nodes down whose lease has run out, and takes them back.
func (w *world) judge() {
	for _, n := range w.nodes {
		known, _ := w.state.View().Map().Node(n.id)
		silent := n.away(w.now)
		switch {
		case silent && known.State == cmap.Alive && w.now-n.since > leaseLife:
			_ = w.propose(control.NodeState{Changes: []cmap.StateChange{{ID: n.id, State: cmap.Down}}}) // one change at a time: it holds
		case !silent && known.State == cmap.Down:
			_ = w.propose(control.NodeState{Changes: []cmap.StateChange{{ID: n.id, State: cmap.Alive}}})
			n.leased = w.state.View().Index() // it has a lease again once it has applied that
		}
	}
}

// step is a tenth of a second.
func (w *world) step() error {
	w.now += tick
	w.judge()
	for _, n := range w.nodes {
		n.step()
	}
	if err := w.deliver(); err != nil {
		return err
	}
	if err := w.schedule(); err != nil {
		return err
	}
	return w.follow()
}

// over reports whether all is done that was asked for or found.
func (w *world) over() bool {
	return !slices.ContainsFunc(w.nodes, func(n *node) bool { return n.volumes > 0 }) &&
		!slices.ContainsFunc(w.state.View().Xactions(), func(x *control.Xaction) bool { return !x.State.Finished() })
}

// Run runs a scenario and tells out how it went. The error says which rule was violated.
func Run(ctx context.Context, o Options, out io.Writer) error {
	w, err := newWorld(ctx, o, out)
	if err != nil {
		return err
	}
	for !w.over() {
		if err := w.step(); err != nil {
			return w.violated(err)
		}
		if w.now > longest {
			return w.violated(ais.Errorf(ais.Internal, "not all jobs have ended after %s", longest))
		}
		if ctx.Err() != nil {
			return context.Cause(ctx)
		}
	}
	if err := w.audit(); err != nil {
		return w.violated(err)
	}
	w.say("all is done, %d writes of replaced runners were refused, all rules hold (seed %d)", w.refused, o.Seed)
	return nil
}

func (w *world) violated(err error) error {
	w.say("VIOLATION: %v", err)
	return err
}
