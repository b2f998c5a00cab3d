package consensus

import (
	"log/slog"
	"math/rand/v2"
	"runtime"
	"testing"
	"time"

	"go.etcd.io/raft/v3/raftpb"
	"golang.org/x/sys/unix"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/lease"
	"github.com/ais/ais/cmap/raftlog"
)

const (
	ticksPerSecond  = int(time.Second / TickDefault)
	ticksPerRenewal = ticksPerSecond / 2
	// growthMax bounds what ten times the nodes cost the primary.
	growthMax = 12
	// cpuGrowthMax is the same for CPU time, which also grows with the misses of the processor's caches.
	cpuGrowthMax = 15
)

// crowd is one real primary among many scripted nodes. The last of them is dead, and the last but one never gets in
// sync, so the map waits for it.
type crowd struct {
	primary *Machine
	now     ais.Instant
	nodes   int
	ticks   int
	inbox   []Event

	heartbeats, grants int // that the first learner got
}

const firstLearner = 6

func newCrowd(t testing.TB, nodes int) *crowd {
	view, conf := control.NewView(), &raftpb.ConfState{}
	apply := func(c control.Command) {
		var err error
		view, _, err = view.Apply(view.Index()+1, c)
		if err != nil {
			t.Fatal(err)
		}
	}
	apply(control.ClusterInit{Cluster: 7, HashSeed: 8, CreatedUnix: 9})
	for id := range ais.NodeID(nodes) {
		join := joined(id+1, ais.RoleProxy|ais.RoleTarget)
		join.Node.Versions.Wire = 2
		apply(join)
		if m := view.Map(); m.Settled() != m.Version() {
			apply(control.MapSettle{Version: m.Version()})
		}
		if join.Node.ID < firstLearner {
			conf.Voters = append(conf.Voters, uint64(join.Node.Seat))
		} else {
			conf.Learners = append(conf.Learners, uint64(join.Node.Seat))
		}
	}
	apply(state(ais.NodeID(nodes), cmap.Down))
	data, err := control.EncodeSnapshot(view)
	if err != nil {
		t.Fatal(err)
	}
	self, index := view.Map().Nodes()[0], uint64(view.Index())
	c := &crowd{now: ais.Instant(time.Hour), nodes: nodes}
	c.primary, err = New(Config{Node: self.ID, Roles: self.Roles, Epoch: self.Epoch, Start: cmap.Start{Versions: self.Versions},
		Random: rand.New(rand.NewPCG(1, 2)), Logger: slog.New(slog.DiscardHandler)},
		&raftlog.Boot{Seat: self.Seat, Hard: &raftpb.HardState{Term: new(uint64(1)), Commit: &index},
			Snapshot: raftlog.Snapshot{Index: index, Term: 1, Conf: conf, Data: data}})
	if err != nil {
		t.Fatal(err)
	}
	for range 3 {
		c.second()
	}
	if m := c.primary.Map(); !c.primary.serving() || m.Cut() == m.Version() {
		t.Fatalf("the primary does not serve, or map %d waits for nothing: %+v", m.Version(), c.primary.Status())
	}
	return c
}

// second lets a second pass. The primary takes its events one by one, as a Replica does that keeps up.
func (c *crowd) second() {
	c.heartbeats, c.grants = 0, 0
	for range ticksPerSecond {
		c.ticks++
		c.now += ais.Instant(TickDefault)
		c.inbox = append(c.inbox, Tick{})
		for id := 2 + c.ticks%ticksPerRenewal; id < c.nodes; id += ticksPerRenewal {
			c.renew(ais.NodeID(id))
		}
		for i := 0; i < len(c.inbox); i++ {
			c.primary.Step(c.now, c.inbox[i])
			c.perform()
		}
		c.inbox = c.inbox[:0]
	}
}

func (c *crowd) renew(id ais.NodeID) {
	v := c.primary.View()
	m := v.Map()
	r := lease.Renewal{Node: id, Epoch: 3, Sent: c.now, Generation: m.Generation(), Term: v.Primary().Term, Map: m.Version(),
		Control: v.Index(), Sealed: m.Version()}
	if int(id) < c.nodes-1 {
		r.Whole = m.Version()
	}
	c.inbox = append(c.inbox, Received{Message: Message{From: id, To: 1, Generation: m.Generation(), Renewal: &Renewal{Lease: r}}})
}

func (c *crowd) perform() {
	for {
		e := c.primary.Effects()
		for _, m := range e.Send {
			c.answer(m)
		}
		for _, d := range e.Duties {
			if d.Kind == DutyFence {
				c.inbox = append(c.inbox, Fenced{Term: d.Term})
			}
		}
		if e.Persist == nil {
			c.primary.Status()
			return
		}
		c.inbox = append(c.inbox, Durable{})
	}
}

func (c *crowd) answer(m Message) {
	q := m.Raft
	if m.To == firstLearner && m.Grant != nil {
		c.grants++
	}
	if q == nil || int(m.To) == c.nodes {
		return
	}
	r := &raftpb.Message{From: q.To, To: q.From, Term: q.Term, Context: q.Context}
	switch q.GetType() {
	case raftpb.MsgPreVote:
		r.Type = raftpb.MsgPreVoteResp.Enum()
	case raftpb.MsgVote:
		r.Type = raftpb.MsgVoteResp.Enum()
	case raftpb.MsgApp:
		r.Type = raftpb.MsgAppResp.Enum()
		r.Index = new(q.GetIndex() + uint64(len(q.Entries)))
	case raftpb.MsgHeartbeat:
		r.Type = raftpb.MsgHeartbeatResp.Enum()
		if m.To == firstLearner {
			c.heartbeats++
		}
	default:
		return
	}
	c.inbox = append(c.inbox, Received{Message: Message{From: m.To, To: m.From, Generation: m.Generation, Raft: r}})
}

// TestPrimaryWorkFollowsTheMessages counts allocated bytes. They grow with the square of the nodes if the primary
// lists them after each message.
func TestPrimaryWorkFollowsTheMessages(t *testing.T) {
	allocated := func(nodes int) uint64 {
		c := newCrowd(t, nodes)
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		c.second()
		runtime.ReadMemStats(&after)
		return after.TotalAlloc - before.TotalAlloc
	}
	small, large := allocated(30), allocated(300)
	if large > growthMax*small {
		t.Errorf("a second allocates %d bytes with 30 nodes and %d with 300, want at most %d times as many", small, large, growthMax)
	}
}

func TestLearnersTakeNoPartInQuorumRounds(t *testing.T) {
	c := newCrowd(t, 30)
	c.second()
	if want := ticksPerSecond / heartbeatTicks; c.heartbeats != want || c.grants != 2 {
		t.Errorf("in a second a learner gets %d heartbeats and %d grants, want %d and 2", c.heartbeats, c.grants, want)
	}
}

// BenchmarkPrimaryAtSize compares the CPU time of the primary's goroutine at 100 and 1,000 nodes, with one down. It
// includes the scripted answers, and leaves out encoding and the network.
func BenchmarkPrimaryAtSize(b *testing.B) {
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	cpu := func() time.Duration {
		var t unix.Timespec
		if err := unix.ClockGettime(unix.CLOCK_THREAD_CPUTIME_ID, &t); err != nil {
			b.Fatal(err)
		}
		return time.Duration(t.Nano())
	}
	crowds := [...]*crowd{newCrowd(b, 100), newCrowd(b, 1000)}
	var spent [len(crowds)]time.Duration
	for b.Loop() {
		for i, c := range crowds {
			began := cpu()
			c.second()
			spent[i] += cpu() - began
		}
	}
	b.ReportMetric(spent[0].Seconds()/float64(b.N), "cores/100-nodes")
	b.ReportMetric(spent[1].Seconds()/float64(b.N), "cores/1000-nodes")
	b.ReportMetric(float64(spent[1])/float64(spent[0]), "ratio")
	if spent[1] > cpuGrowthMax*spent[0] {
		b.Errorf("ten times the nodes take %v in place of %v, want at most %d times as long", spent[1], spent[0], cpuGrowthMax)
	}
}
