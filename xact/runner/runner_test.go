package runner

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/xact"
	"github.com/ais/ais/xact/copybucket"
	"github.com/ais/ais/xact/deleteprefix"
	"github.com/ais/ais/xact/expire"
	"github.com/ais/ais/xact/job"
)

// shelf is the objects of a cluster, behind guards as targets have them.
type shelf struct {
	guard *xact.Guard

	mu      sync.Mutex
	names   map[ais.BucketID][]string
	fails   error            // of every change
	refuses map[string]error // of one name
	deleted []string
	slow    time.Duration // of a change

	versions []ais.ListEntry // of all buckets, for lists that ask for them
	tags     map[string][]ais.Pair
	uploads  []ais.Upload
	requests []*ais.DeleteRequest
	aborted  []string
}

func (s *shelf) ListUploads(context.Context, *ais.UploadListRequest) (*ais.UploadPage, error) {
	return &ais.UploadPage{Uploads: s.uploads}, nil
}

func (s *shelf) AbortFor(ctx context.Context, p job.Pass, _ *ais.Bucket, name string, _ ais.WriteID) error {
	return s.change(ctx, p, name, func() { s.aborted = append(s.aborted, name) })
}

func (s *shelf) Open(_ context.Context, _ *ais.Bucket, name string, _ *ais.VersionID) (ais.ObjectReader, error) {
	return described{&ais.Object{Attributes: ais.Attributes{Tags: s.tags[name]}}}, nil
}

// described is an object of which only what is known counts.
type described struct{ object *ais.Object }

func (d described) Object() *ais.Object                                     { return d.object }
func (described) Part(int) (int64, int64, bool)                             { return 0, 0, false }
func (described) Inline() []byte                                            { return nil }
func (described) WriteRange(context.Context, io.Writer, int64, int64) error { return io.EOF }
func (described) Close() error                                              { return nil }

// listVersions gives three entries a page.
func (s *shelf) listVersions(r *ais.ListRequest) *ais.ListPage {
	p, begun := &ais.ListPage{}, r.After == ""
	for _, e := range s.versions {
		if !begun {
			begun = e.Name > r.After || r.AfterVersion != nil && e.Name == r.After && e.Version == *r.AfterVersion
			if e.Name <= r.After {
				continue
			}
		}
		if len(p.Entries) == 3 {
			last := p.Entries[2]
			p.Truncated, p.Next, p.NextVersion = true, last.Name, last.Version
			break
		}
		p.Entries = append(p.Entries, e)
	}
	return p
}

func (s *shelf) List(_ context.Context, r *ais.ListRequest) (*ais.ListPage, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if r.Versions {
		return s.listVersions(r), nil
	}
	p := &ais.ListPage{}
	names := s.names[r.Bucket.ID]
	if r.Tags != nil {
		names = s.tagged(*r.Tags)
	}
	for _, name := range names {
		if name <= r.After || !strings.HasPrefix(name, r.Prefix) {
			continue
		}
		if len(p.Entries) == min(r.Limit, 10) {
			p.Truncated, p.Next = true, p.Entries[len(p.Entries)-1].Name
			break
		}
		p.Entries = append(p.Entries, ais.ListEntry{Name: name, Size: 3})
	}
	return p, nil
}

// change does something to a name, if the runner may.
func (s *shelf) change(ctx context.Context, p job.Pass, name string, do func()) error {
	_, leave, err := s.guard.Enter(ctx, p)
	if err != nil {
		return err
	}
	defer leave()
	if s.slow > 0 && !pause(ctx, s.slow) {
		return ais.Errorf(ais.Canceled, "%w", ctx.Err())
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.fails != nil {
		return s.fails
	}
	if err := s.refuses[name]; err != nil {
		return err
	}
	do()
	return nil
}

func (s *shelf) DeleteFor(ctx context.Context, p job.Pass, requests []*ais.DeleteRequest) []ais.DeleteOutcome {
	out := make([]ais.DeleteOutcome, len(requests))
	for i, r := range requests {
		out[i].Err = s.change(ctx, p, r.Name, func() {
			s.deleted, s.requests = append(s.deleted, r.Name), append(s.requests, r)
			s.names[r.Bucket.ID] = slices.DeleteFunc(s.names[r.Bucket.ID], func(n string) bool { return n == r.Name })
		})
	}
	return out
}

func (s *shelf) CopyFor(ctx context.Context, p job.Pass, c *ais.CopyRequest, moved func(objects, bytes int64)) []ais.CopyOutcome {
	out := make([]ais.CopyOutcome, len(c.Names))
	for i, name := range c.Names {
		out[i].Err = s.change(ctx, p, name, func() {
			if !slices.Contains(s.names[c.To.ID], name) {
				s.names[c.To.ID] = append(s.names[c.To.ID], name)
				out[i].Copied, out[i].Size = true, 3
				moved(1, 3)
			}
		})
	}
	return out
}

// cluster is a register with its scheduler, and runners. It is made in a synctest bubble.
type cluster struct {
	t       *testing.T
	state   *control.Memory
	shelf   *shelf
	mu      sync.Mutex
	s       *xact.Scheduler
	began   time.Time
	stops   map[ais.NodeID]context.CancelFunc
	running sync.WaitGroup
	silent  map[ais.NodeID]bool // what it says does not arrive
}

func newCluster(t *testing.T, runners int) *cluster {
	c := &cluster{t: t, state: control.NewMemory(control.NewView()), began: time.Now(), stops: map[ais.NodeID]context.CancelFunc{}, silent: map[ais.NodeID]bool{}}
	c.propose(control.ClusterInit{Cluster: 1, HashSeed: 1})
	for id := ais.NodeID(1); int(id) <= runners; id++ {
		c.propose(control.NodeJoin{Node: cmap.Node{ID: id, Seat: ais.SeatID(id), Roles: ais.RoleTarget, Weight: 1, Epoch: 1, Versions: cmap.Versions{Command: control.Level}}})
	}
	c.propose(control.ClusterLevel{Level: control.Level})
	c.shelf = &shelf{guard: xact.NewGuard(c.state), names: map[ais.BucketID][]string{}, refuses: map[string]error{}}
	for _, name := range []string{"one", "two"} {
		b := c.propose(control.BucketCreate{Bucket: ais.Bucket{Name: name, Policy: "copies=1"}}).Bucket
		if name == "one" {
			for i := range 95 {
				c.shelf.names[b.ID] = append(c.shelf.names[b.ID], fmt.Sprintf("a/%02d", i))
			}
			c.shelf.names[b.ID] = append(c.shelf.names[b.ID], "b")
		}
	}
	c.s = xact.NewScheduler(c.now(), func() string { return "auto" })
	for id := ais.NodeID(1); int(id) <= runners; id++ {
		c.start(id)
	}
	ctx, stop := context.WithCancel(context.Background())
	c.running.Go(func() { c.schedule(ctx) })
	t.Cleanup(func() {
		stop()
		for _, stop := range c.stops {
			stop()
		}
		c.running.Wait()
	})
	return c
}

func (c *cluster) now() ais.Instant { return ais.Instant(time.Since(c.began)) }

func (c *cluster) propose(cmd control.Command) control.Result {
	c.t.Helper()
	_, r, err := c.state.Propose(context.Background(), cmd)
	if err != nil {
		c.t.Fatalf("%s: %v", cmd.Kind(), err)
	}
	return r
}

func (c *cluster) start(id ais.NodeID) {
	env := &job.Env{Self: id, Objects: c.shelf, Home: shelfHome{c.shelf}, State: c.state}
	kinds := []job.Kind{deleteprefix.Kind, copybucket.Kind, expire.New(expire.Needs{})}
	r := New(Config{Node: id, State: c.state, Works: Works(kinds, env, true),
		Places:   func() int { return 2 },
		Describe: func(b *xact.Beat) { b.Limits = xact.Limits{Tasks: 2, Memory: 1 << 30} },
		Fence:    c.shelf.guard.Fence, Log: slog.New(slog.DiscardHandler),
		Tell: func(_ context.Context, b *xact.Beat) error {
			c.mu.Lock()
			defer c.mu.Unlock()
			if !c.silent[id] {
				c.s.Beat(c.now(), b)
			}
			return nil
		}})
	ctx, stop := context.WithCancel(context.Background())
	c.stops[id] = stop
	c.running.Go(func() { _ = r.Run(ctx) })
}

func (c *cluster) schedule(ctx context.Context) {
	for ctx.Err() == nil {
		c.mu.Lock()
		next := c.s.Next(c.now(), time.Now().UnixMilli(), c.state.View())
		c.mu.Unlock()
		if next != nil {
			_, _, _ = c.state.Propose(ctx, next) // one that is overtaken is refused
			continue
		}
		pause(ctx, 100*time.Millisecond)
	}
}

func (c *cluster) ask(q xact.Request) string {
	c.t.Helper()
	x, err := xact.New(c.state.View(), q, fmt.Sprint("j", c.state.View().Index()), time.Now().UnixMilli())
	if err != nil {
		c.t.Fatal(err)
	}
	c.propose(control.XactionCreate{Xaction: *x})
	return x.ID
}

// await waits until a job is in a state.
func (c *cluster) await(id string, want control.XactionState) *control.Xaction {
	c.t.Helper()
	for end := time.Now().Add(time.Hour); time.Now().Before(end); {
		x, ok := c.state.View().Xaction(id)
		if ok && x.State == want {
			return x
		}
		if ok && x.State.Finished() {
			c.t.Fatalf("job %s is %s, want %s: %+v", id, x.State, want, x)
		}
		pause(context.Background(), 50*time.Millisecond)
	}
	c.t.Fatalf("job %s is not %s after an hour", id, want)
	return nil
}

func (c *cluster) left(bucket string) []string {
	b, _ := c.state.View().Bucket(bucket)
	c.shelf.mu.Lock()
	defer c.shelf.mu.Unlock()
	return slices.Clone(c.shelf.names[b.ID])
}

func below(prefix string) xact.Request {
	return xact.Request{Kind: xact.DeletePrefix, Bucket: "one", Parameters: map[string]string{"prefix": prefix}}
}

func TestDeletePrefix(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 2)
		x := c.await(c.ask(below("a/")), control.XactionCompleted)
		if got := c.left("one"); !slices.Equal(got, []string{"b"}) || x.Progress.Objects != 95 || x.Progress.ObjectsTotal != 95 {
			t.Errorf("left %q, job %+v", got, x)
		}
	})
}

// TestManyNamesAreCountedBesideTheWork: more than are counted before it begins.
func TestManyNamesAreCountedBesideTheWork(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 2)
		c.shelf.slow = 10 * time.Millisecond
		b, _ := c.state.View().Bucket("one")
		c.shelf.mu.Lock()
		for i := range 20 * 100 {
			c.shelf.names[b.ID] = append(c.shelf.names[b.ID], fmt.Sprintf("c/%05d", i))
		}
		c.shelf.mu.Unlock()
		if x := c.await(c.ask(below("c/")), control.XactionCompleted); x.Progress.Objects != 20*100 || x.Progress.ObjectsTotal != 20*100 {
			t.Errorf("got %+v, want %d of as many objects", x.Progress, 20*100)
		}
	})
}

// TestNobodyAnswersForAWhile: an outage disturbs no job; nothing is done twice.
func TestNobodyAnswersForAWhile(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 1)
		c.shelf.slow = 10 * time.Millisecond
		id := c.ask(below("a/"))
		pause(t.Context(), time.Second)
		c.shelf.mu.Lock()
		c.shelf.fails = ais.Errorf(ais.Unavailable, "no lease")
		c.shelf.mu.Unlock()
		pause(t.Context(), 20*time.Second)
		c.shelf.mu.Lock()
		c.shelf.fails = nil
		c.shelf.mu.Unlock()
		if x := c.await(id, control.XactionCompleted); x.Progress.Objects != 95 || len(c.shelf.deleted) != 95 {
			t.Errorf("%d deletes for 95 objects, job %+v", len(c.shelf.deleted), x)
		}
	})
}

// TestASilentRunnerIsReplaced: it goes on, and nothing that it does counts any more.
func TestASilentRunnerIsReplaced(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 2)
		c.shelf.slow = 300 * time.Millisecond
		id := c.ask(below("a/"))
		x := c.await(id, control.XactionRunning)
		pause(t.Context(), 12*time.Second) // long enough for a checkpoint in the register
		c.mu.Lock()
		c.silent[x.Node] = true
		c.mu.Unlock()
		done := c.await(id, control.XactionCompleted)
		if done.Node == x.Node || done.Token <= x.Token {
			t.Errorf("first %+v, at the end %+v: want another runner with a larger token", x, done)
		}
		if len(c.shelf.deleted) != 95 || len(c.left("one")) != 1 {
			t.Errorf("%d deletes for 95 objects, left %q", len(c.shelf.deleted), c.left("one"))
		}
	})
}

func TestCopyBucket(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 2)
		c.shelf.refuses["a/07"] = ais.Errorf(ais.Corrupt, "a block is damaged")
		q := xact.Request{Kind: xact.CopyBucket, Bucket: "one", Parameters: map[string]string{"to": "two"}}
		x := c.await(c.ask(q), control.XactionFailed)
		if got := c.left("two"); len(got) != 95 || !strings.Contains(x.Error, `objects skipped: 1; the first is "a/07"`) {
			t.Errorf("%d were copied, want all but one; %q", len(got), x.Error)
		}
		delete(c.shelf.refuses, "a/07")
		if x = c.await(c.ask(q), control.XactionCompleted); x.Progress.Objects != 1 {
			t.Errorf("once more: got %+v, want the one that was lacking copied", x)
		}
		c.shelf.fails = ais.Errorf(ais.Exhausted, "disk full")
		q.Parameters["prefix"] = "b"
		if x = c.await(c.ask(q), control.XactionFailed); x.Error != "disk full" || len(c.left("one")) != 96 {
			t.Errorf("with a full disk: got %+v, %d left at the source", x, len(c.left("one")))
		}
	})
}

func TestCopyWaitsForSpace(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 2)
		c.shelf.fails = ais.NounErrorf(ais.Exhausted, ais.NounSpace, "a disk is full")
		id := c.ask(xact.Request{Kind: xact.CopyBucket, Bucket: "one", Parameters: map[string]string{"to": "two"}})
		pause(t.Context(), 15*time.Minute)
		if x := c.await(id, control.XactionPending); xact.CheckpointOf(x).Why != "waiting for space: a disk is full" {
			t.Errorf("got %+v, want it to wait for space", x)
		}
	})
}

// TestAStop ends a job at once, with what was done done.
func TestAStop(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 1)
		c.shelf.slow = 100 * time.Millisecond
		id := c.ask(below("a/"))
		x := c.await(id, control.XactionRunning)
		pause(t.Context(), time.Second)
		x, _ = c.state.View().Xaction(id)
		c.propose(control.XactionUpdate{ID: id, Revision: x.Revision, State: control.XactionAborted})
		c.shelf.guard.Changed(c.state.View())
		pause(t.Context(), time.Second)
		left := len(c.left("one"))
		pause(t.Context(), time.Minute)
		if got := len(c.left("one")); got != left || got == 1 {
			t.Errorf("%d are left a second after the stop, %d a minute later", left, got)
		}
	})
}

func TestWaitingJobsGetTheirTurn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 1)
		var ids []string
		for i := range 10 {
			ids = append(ids, c.ask(below(fmt.Sprintf("a/%d", i))))
		}
		for _, id := range ids {
			c.await(id, control.XactionCompleted)
		}
		if got := c.left("one"); !slices.Equal(got, []string{"b"}) {
			t.Errorf("left %q", got)
		}
	})
}

func pause(ctx context.Context, d time.Duration) bool { return flow.Sleep(ctx, d) == nil }

func TestAThrottledCopyMovesSteadily(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 1)
		c.propose(control.ConfigSet{Values: map[string]string{string(control.JobsBandwidth): "3"}}) // one object a second
		c.ask(xact.Request{Kind: xact.CopyBucket, Bucket: "one", Parameters: map[string]string{"to": "two"}})
		for i := 0; i < 1000 && len(c.left("two")) == 0; i++ { // the job's state may be reported later than it starts
			pause(t.Context(), 50*time.Millisecond)
		}
		pause(t.Context(), 4500*time.Millisecond)
		if got := len(c.left("two")); got != 5 {
			t.Errorf("%d objects were copied 4.5 s after the first, want 5", got)
		}
	})
}
