package rebalance

import (
	"context"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/xact/job"
)

// cluster is a control state with a primary that tracks rebalances, and targets whose figures a test sets.
type cluster struct {
	*control.Memory
	t     *testing.T
	env   *job.Env
	needs Needs

	mu       sync.Mutex
	figures  map[ais.NodeID]map[ais.MapVersion]job.Backfill
	caughtUp bool
}

// target is the Mover of one node.
type target struct {
	c  *cluster
	id ais.NodeID
}

func (t target) Backfill(v ais.MapVersion) (job.Backfill, bool) {
	t.c.mu.Lock()
	defer t.c.mu.Unlock()
	b, ok := t.c.figures[t.id][v]
	return b, ok
}

func (c *cluster) Call(ctx context.Context, to ais.NodeID, _ string, request []byte) ([]byte, error) {
	if _, ok := c.View().Map().Node(to); !ok {
		return nil, ais.Errorf(ais.NotFound, "there is no node %s", to)
	}
	return Needs{Mover: target{c: c, id: to}}.routes(&job.Env{State: c})[0].Serve(ctx, rpc.Peer{Node: 1}, request)
}

// run starts a test with a settled map of targets 1 and 2.
func run(t *testing.T, test func(*testing.T, *cluster)) {
	synctest.Test(t, func(t *testing.T) {
		c := &cluster{Memory: control.NewMemory(control.NewView()), t: t, figures: map[ais.NodeID]map[ais.MapVersion]job.Backfill{}}
		c.env = &job.Env{Self: 1, State: c, Peers: c, Log: slog.New(slog.DiscardHandler),
			Propose: func(ctx context.Context, command control.Command) error {
				_, _, err := c.Propose(ctx, command)
				return err
			}}
		c.needs = Needs{Mover: target{c: c, id: 1},
			CaughtUp: func(context.Context, *cmap.Map) bool {
				c.mu.Lock()
				defer c.mu.Unlock()
				return c.caughtUp
			}}
		c.do(control.ClusterInit{Cluster: 1, HashSeed: 1})
		c.join(1)
		c.join(2)
		c.do(control.ClusterLevel{Level: control.Level})
		c.settle()
		go c.needs.track(t.Context(), c.env)
		test(t, c)
	})
}

// do applies a command and lets the primary react.
func (c *cluster) do(command control.Command) {
	c.t.Helper()
	if _, _, err := c.Propose(c.t.Context(), command); err != nil {
		c.t.Fatal(err)
	}
	synctest.Wait()
}

// join returns the id of the rebalance that the new target causes.
func (c *cluster) join(id ais.NodeID) string {
	c.t.Helper()
	c.do(control.NodeJoin{Node: cmap.Node{ID: id, Seat: ais.SeatID(id), Roles: ais.RoleProxy | ais.RoleTarget, Weight: 100, Epoch: 1,
		Versions: cmap.Versions{Command: control.Level}}})
	return control.RebalanceID(c.View().Map().Version())
}

func (c *cluster) settle() { c.do(control.MapSettle{Version: c.View().Map().Version()}) }

func (c *cluster) bucket() {
	c.do(control.BucketCreate{Bucket: ais.Bucket{Name: "photos", Policy: "copies=1"}})
}

func (c *cluster) pass(d time.Duration) {
	_ = flow.Sleep(c.t.Context(), d) // the context outlives the test
	synctest.Wait()
}

// report sets a target's figures under the current map.
func (c *cluster) report(id ais.NodeID, b job.Backfill) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.figures[id] == nil {
		c.figures[id] = map[ais.MapVersion]job.Backfill{}
	}
	c.figures[id][c.View().Map().Version()] = b
}

func (c *cluster) want(id string, state control.XactionState) *control.Xaction {
	c.t.Helper()
	x, ok := c.View().Xaction(id)
	if !ok || x.State != state {
		c.t.Fatalf("job %s: got %+v, want it %s", id, x, state)
	}
	return x
}

func (c *cluster) start(key string) (*control.Xaction, error) {
	defer synctest.Wait()
	return begin(c.t.Context(), c, &control.Xaction{ID: "unused", Key: key, Kind: Name, Created: 1})
}

func TestARequestRunsOnceWhileDisabled(t *testing.T) {
	run(t, func(t *testing.T, c *cluster) {
		wantAllowed := func(when string, want bool) {
			t.Helper()
			if got, _ := Allowed(c.env, c.View()); got != want {
				t.Errorf("%s: backfill allowed: %v, want %v", when, got, want)
			}
		}
		c.bucket()
		c.do(control.ConfigSet{Values: map[string]string{string(control.RebalanceEnabled): "false"}})
		c.join(3)
		wantAllowed("after a join", false)
		x, err := c.start("")
		if err != nil {
			t.Fatal(err)
		}
		c.want(x.ID, control.XactionRunning)
		wantAllowed("after the request", true)
		c.do(control.NodeState{Changes: []cmap.StateChange{{ID: 2, State: cmap.Down}}})
		wantAllowed("after a target went down, which moves nothing", true)

		next, _, err := c.View().Apply(c.View().Index()+1, control.NodeZone{ID: 1, Zone: "other"})
		if err != nil {
			t.Fatal(err)
		}
		if allowed, _ := Allowed(c.env, next); allowed {
			t.Error("backfill is allowed under a newer map, before the primary has ended the job")
		}
		c.join(4)
		c.pass(time.Minute)
		c.want(x.ID, control.XactionAborted)
		wantAllowed("after the next join", false)
		if all := c.View().Xactions(); len(all) != 1 {
			t.Errorf("got %d jobs, want only the requested one", len(all))
		}
	})
}

// slowRequests gives the primary time to act between the commands of a request.
type slowRequests struct{ *cluster }

func (s slowRequests) Propose(ctx context.Context, c control.Command) (ais.ControlIndex, control.Result, error) {
	synctest.Wait()
	return s.cluster.Propose(ctx, c)
}

func TestARequestWithAKeyIsRepeatable(t *testing.T) {
	run(t, func(t *testing.T, c *cluster) {
		first, err := begin(t.Context(), slowRequests{c}, &control.Xaction{Key: "k", Kind: Name, Created: 1})
		if err != nil {
			t.Fatal(err)
		}
		version := c.View().Map().Version()
		again, err := c.start("k")
		if !ais.IsKind(err, ais.Exists) || again.ID != first.ID || c.View().Map().Version() != version {
			t.Errorf("got %+v, %v under map %d; want %s and map %d", again, err, c.View().Map().Version(), first.ID, version)
		}
		c.do(control.MapTouch{}) // a request that ended before it had recorded its job
		c.pass(2 * requestGrace)
		c.want(control.RebalanceID(version+1), control.XactionRunning)
	})
}

func TestAFreshClusterHasNoAbortedJob(t *testing.T) {
	run(t, func(t *testing.T, c *cluster) {
		first, second := c.join(3), c.join(4)
		if x := c.want(first, control.XactionCompleted); x.Error != "" {
			t.Errorf("got the error %q, want none", x.Error)
		}
		c.want(second, control.XactionRunning)
	})
}

func TestTheRecordHoldsTheFinalFigures(t *testing.T) {
	run(t, func(t *testing.T, c *cluster) {
		c.bucket()
		first, began := c.join(3), time.Now()
		c.report(1, job.Backfill{ObjSent: 7, SizeSent: 700, Start: began, End: began})
		c.report(2, job.Backfill{Start: began, End: began})
		c.report(3, job.Backfill{ObjRcv: 7, SizeRcv: 700, SlotsTotal: 10, SlotsDone: 4, Start: began})
		c.do(control.NodeJoin{Node: cmap.Node{ID: 9, Seat: 9, Roles: ais.RoleProxy, Versions: cmap.Versions{Command: control.Level}}})
		c.report(3, job.Backfill{ObjRcv: 1, SizeRcv: 100, SlotsTotal: 6, SlotsDone: 1, Start: began}) // the same job under a newer map
		c.pass(time.Minute)
		second := c.join(4)
		x := c.want(first, control.XactionAborted)
		got, start := job.Recorded(x), began.UnixMilli()
		for i, want := range []job.Share{
			{Node: 1, Stage: job.Stopped, ObjectsSent: 7, BytesSent: 700, Started: start, Ended: x.Ended},
			{Node: 2, Stage: job.Done, Started: start, Ended: start},
			{Node: 3, Stage: job.Stopped, Objects: 8, Bytes: 800, Slots: 5, SlotsTotal: 10, Started: start, Ended: x.Ended},
		} {
			if got.Shares[i] != want {
				t.Errorf("pre-empted: got %+v, want %+v", got.Shares[i], want)
			}
		}

		c.report(1, job.Backfill{ObjSent: 2, SizeSent: 20, Start: began, End: began})
		c.report(4, job.Backfill{ObjRcv: 2, SizeRcv: 20, SlotsTotal: 3, SlotsDone: 3, Start: began, End: began})
		c.settle()
		x = c.want(second, control.XactionCompleted)
		if got = job.Recorded(x); got.Objects != 2 || got.Bytes != 20 || got.Shares[0].Stage != job.Done || got.Shares[0].Ended != x.Ended {
			t.Errorf("completed: got %+v, want 2 objects, and the sender done at the job's end", got)
		}
		c.report(1, job.Backfill{ObjSent: 50, Start: began, End: began})
		if b, _ := c.needs.Newest(c.env, c.View()); b.ObjSent != 2 {
			t.Errorf("after later repairs the target reports %d objects sent, want 2", b.ObjSent)
		}
	})
}

func TestADecommissionedTargetStaysInTheRecord(t *testing.T) {
	run(t, func(t *testing.T, c *cluster) {
		c.bucket()
		c.do(control.NodeState{Changes: []cmap.StateChange{{ID: 2, State: cmap.Decommission}}})
		id := control.RebalanceID(c.View().Map().Version())
		c.report(2, job.Backfill{ObjSent: 7, Start: time.Now()})
		c.pass(time.Second)
		c.want(id, control.XactionRunning)
		c.do(control.NodeState{Changes: []cmap.StateChange{{ID: 2, State: cmap.Out}}})
		c.mu.Lock()
		c.caughtUp = true
		c.mu.Unlock()
		c.pass(time.Second)
		if got := job.Recorded(c.want(id, control.XactionCompleted)).Shares; len(got) != 2 || got[1].ObjectsSent != 7 {
			t.Errorf("got %+v, want the 7 objects that target 2 sent", got)
		}
	})
}

func TestABlockedJobSaysWhy(t *testing.T) {
	run(t, func(t *testing.T, c *cluster) {
		c.bucket()
		id, now := c.join(3), time.Now()
		c.report(1, job.Backfill{Start: now, End: now})
		c.report(2, job.Backfill{Start: now, End: now})
		check := func(want string) {
			t.Helper()
			got := survey(t.Context(), c.View(), c.want(id, control.XactionRunning), (&tracker{env: c.env}).targets()).Waiting
			if !strings.HasSuffix(got, want) || want == "" && got != "" {
				t.Errorf("got %q, want %q", got, want)
			}
		}
		check("3 has not begun")
		c.report(3, job.Backfill{Start: now, SlotsTotal: 9})
		check("")
		c.report(3, job.Backfill{Start: now, SlotsTotal: 9, Err: "no source"})
		check("3 cannot backfill 9 slots: no source")
		c.do(control.NodeState{Changes: []cmap.StateChange{{ID: 2, State: cmap.Down}}})
		check("no source; node 0000000000000002 is down")
	})
}

func TestJobEndsAndNamesAnUnreadableObject(t *testing.T) {
	run(t, func(t *testing.T, c *cluster) {
		c.bucket()
		photos, _ := c.View().Bucket("photos")
		id := c.join(3)
		c.report(1, job.Backfill{})
		c.report(2, job.Backfill{SlotsTotal: 9, SlotsDone: 5})
		c.report(3, job.Backfill{SlotsTotal: 9, SlotsDone: 8, SlotsBlocked: 1, Unreadable: map[ais.BucketID][]string{photos.ID: {"cat.jpg"}}})
		c.pass(2 * damageEvery)
		c.want(id, control.XactionRunning)

		c.report(2, job.Backfill{SlotsTotal: 9, SlotsDone: 9})
		c.pass(2 * damageEvery)
		if x := c.want(id, control.XactionFailed); !strings.Contains(x.Error, `"photos/cat.jpg"`) {
			t.Errorf("the error is %q, want it to name the object", x.Error)
		}
		if allowed, _ := Allowed(c.env, c.View()); !allowed {
			t.Error("the targets have stopped their backfill")
		}
	})
}
