package runner

import (
	"context"
	"fmt"
	"log/slog"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/xact"
	"github.com/ais/ais/xact/archive"
	"github.com/ais/ais/xact/audit"
	"github.com/ais/ais/xact/job"
	"github.com/ais/ais/xact/rebalance"
	"github.com/ais/ais/xact/resilver"
)

// site runs the real scheduler, runners and kinds on simulated storage. It is made in a synctest bubble.
type site struct {
	t     testing.TB
	state *control.Memory
	disks *disks
	keys  *keys
	began time.Time

	mu        sync.Mutex
	scheduler *xact.Scheduler
	nodes     map[ais.NodeID]*member // that are running
	cursors   map[ais.NodeID]CursorFiles
	all       sync.WaitGroup
}

type member struct {
	ctx    context.Context
	stop   context.CancelFunc
	ended  chan struct{}
	guard  *xact.Guard
	routes []rpc.Route
}

// newSite starts targets with the ids 1 to targets, followed by workers.
func newSite(t testing.TB, targets, workers int) *site {
	s := &site{t: t, state: control.NewMemory(control.NewView()), began: time.Now(), nodes: map[ais.NodeID]*member{}, cursors: map[ais.NodeID]CursorFiles{}}
	s.disks, s.keys = newDisks(s), &keys{site: s, stored: map[ais.BucketID][]string{}}
	s.propose(control.ClusterInit{Cluster: 1, HashSeed: 1})
	for i := range targets + workers {
		n := cmap.Node{ID: ais.NodeID(i + 1), Seat: ais.SeatID(i + 1), Roles: ais.RoleTarget, Weight: 1, Epoch: 1, Versions: cmap.Versions{Command: control.Level}}
		if i >= targets {
			n.Roles, n.Weight = ais.RoleWorker, 0
		}
		s.propose(control.NodeJoin{Node: n})
		s.cursors[n.ID] = CursorFiles{FS: disk.OS(), Dir: t.TempDir()}
	}
	s.propose(control.ClusterLevel{Level: control.Level})
	s.elect()
	for i := range targets + workers {
		s.start(ais.NodeID(i + 1))
	}
	ctx, stop := context.WithCancel(context.Background())
	s.all.Go(func() { s.schedule(ctx) })
	t.Cleanup(func() {
		stop()
		for i := range targets + workers {
			s.kill(ais.NodeID(i + 1))
		}
		s.all.Wait()
	})
	synctest.Wait() // the test sets its scene before the next heartbeat or decision
	return s
}

func (s *site) now() ais.Instant { return ais.Instant(time.Since(s.began)) }

func (s *site) propose(c control.Command) control.Result {
	s.t.Helper()
	_, r, err := s.state.Propose(context.Background(), c)
	if err != nil {
		s.t.Fatalf("%s: %v", c.Kind(), err)
	}
	return r
}

func (s *site) set(node ais.NodeID, name control.Name, value string) {
	s.t.Helper()
	c := control.ConfigSet{Values: map[string]string{string(name): value}}
	if node != 0 {
		c.Node = node.String()
	}
	s.propose(c)
}

func (s *site) mark(id ais.NodeID, state cmap.State) {
	s.t.Helper()
	s.propose(control.NodeState{Changes: []cmap.StateChange{{ID: id, State: state}}})
}

// elect starts the term of a primary that knows only the job table.
func (s *site) elect() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.scheduler = xact.NewScheduler(s.now(), func() string { return fmt.Sprint("auto", s.state.View().Index()) })
}

func (s *site) schedule(ctx context.Context) {
	var due []xact.Candidate
	var searched *control.View
	for tick := 0; ctx.Err() == nil; tick++ {
		view := s.state.View()
		if view != searched || tick%100 == 0 {
			due, searched = xact.Due(view, time.Now()), view
		}
		s.mu.Lock()
		s.scheduler.Found(due)
		next := s.scheduler.Next(s.now(), time.Now().UnixMilli(), view)
		s.mu.Unlock()
		if next == nil {
			pause(ctx, 500*time.Millisecond)
			continue
		}
		_, _, _ = s.state.Propose(ctx, next) // one that is overtaken is refused
	}
}

// siteTarget is a target with only the parts that the site simulates.
type siteTarget struct {
	nodeDisks
	archive.Index
	audit.Checker
	rebalance.Mover
	resilverMover
}

type resilverMover interface{ resilver.Mover }

func (s *site) start(id ais.NodeID) {
	n, _ := s.state.View().Map().Node(id)
	m := &member{guard: xact.NewGuard(s.state), ended: make(chan struct{})}
	m.ctx, m.stop = context.WithCancel(context.Background())
	kinds := xact.Bind(xact.Parts{Target: siteTarget{nodeDisks: nodeDisks{disks: s.disks, id: id}}, Sets: nodeSets{disks: s.disks, id: id}})
	env := &job.Env{Self: id, State: s.state, Peers: s, Guard: m.guard, Objects: nodeKeys{keys: s.keys, guard: m.guard}, Home: homeKeys{s.keys, id}}
	bound := map[string]*job.Kind{}
	for _, k := range kinds {
		if bound[k.Name] = &k; k.Routes != nil {
			m.routes = append(m.routes, k.Routes(env)...)
		}
	}
	places := func() int { return int(env.Config().Get(control.JobsTasks).Int()) }
	c := Config{Node: id, State: s.state, Works: Works(kinds, env, n.IsTarget()), Places: places, Fence: m.guard.Fence, Cursors: s.cursors[id],
		Log:      slog.New(slog.DiscardHandler),
		Describe: func(b *xact.Beat) { b.Limits = xact.Limits{Tasks: places(), Memory: 1 << 30} },
		Tell: func(_ context.Context, b *xact.Beat) error {
			s.mu.Lock()
			defer s.mu.Unlock()
			s.scheduler.Beat(s.now(), b)
			return nil
		}}
	if n.IsTarget() {
		c.Detect = func(k *job.Kind) []xact.Candidate { return xact.Detect(env, bound[k.Name], time.Now()) }
	}
	s.mu.Lock()
	s.nodes[id] = m
	s.mu.Unlock()
	s.all.Go(func() {
		defer close(m.ended)
		_ = New(c).Run(m.ctx)
	})
}

// kill stops a node without a word to anybody.
func (s *site) kill(id ais.NodeID) {
	s.mu.Lock()
	m := s.nodes[id]
	delete(s.nodes, id)
	s.mu.Unlock()
	if m != nil {
		m.stop()
		<-m.ended
	}
}

// Call implements rpc.Caller.
func (s *site) Call(ctx context.Context, to ais.NodeID, route string, request []byte) ([]byte, error) {
	s.mu.Lock()
	m := s.nodes[to]
	s.mu.Unlock()
	for i := 0; m != nil && i < len(m.routes); i++ {
		if m.routes[i].Path == route {
			ctx, cancel := context.WithCancel(ctx)
			defer cancel()
			defer context.AfterFunc(m.ctx, cancel)()
			return m.routes[i].Serve(ctx, rpc.Peer{}, request)
		}
	}
	return nil, ais.Errorf(ais.Unavailable, "node %s does not answer", to)
}

func (s *site) ask(q xact.Request) string {
	s.t.Helper()
	x, err := xact.New(s.state.View(), q, fmt.Sprint("j", s.state.View().Index()), time.Now().UnixMilli())
	if err != nil {
		s.t.Fatal(err)
	}
	s.propose(control.XactionCreate{Xaction: *x})
	return x.ID
}

// until waits for a condition, for two simulated hours at most.
func (s *site) until(what string, holds func() bool) {
	s.t.Helper()
	for end := time.Now().Add(2 * time.Hour); !holds(); pause(context.Background(), 250*time.Millisecond) {
		if time.Now().After(end) {
			s.t.Fatalf("never happened: %s; jobs: %s", what, s.history(""))
		}
	}
}

func (s *site) ended(id string) (x *control.Xaction) {
	s.t.Helper()
	s.until("job "+id+" ends", func() bool {
		x, _ = s.state.View().Xaction(id)
		return x != nil && x.State.Finished()
	})
	return x
}

// history returns the states of the jobs of a kind, or of all.
func (s *site) history(kind string) (states string) {
	for _, x := range s.state.View().Xactions() {
		if kind == "" || x.Kind == kind {
			states += " " + x.State.String()
		}
	}
	return states
}

func (s *site) newest() *control.Xaction {
	all := s.state.View().Xactions()
	return all[len(all)-1]
}
