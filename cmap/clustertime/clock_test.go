package clustertime

import (
	"context"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/rpc"
)

const jump = 60 * 24 * time.Hour

type machine struct {
	*Clock
	off, paused time.Duration // of its wall clock; of its boot clock
	absent      bool
}

// cluster is machines on a simulated time. The id of each is its index plus 1.
type cluster struct {
	t        *testing.T
	elapsed  time.Duration
	nodes    []cmap.Node
	machines []*machine
}

func newCluster(t *testing.T, offs ...time.Duration) *cluster {
	c := &cluster{t: t}
	for i, off := range offs {
		c.nodes = append(c.nodes, cmap.Node{ID: ais.NodeID(i + 1), State: cmap.Alive})
		c.machines = append(c.machines, &machine{off: off})
		c.restart(i)
	}
	return c
}

func (c *cluster) now() time.Time { return time.Unix(1_800_000_000, 0).Add(c.elapsed) }

func (c *cluster) restart(i int) {
	m := c.machines[i]
	booted := c.elapsed - time.Duration(i)*time.Hour
	m.Clock = New(Config{Self: c.nodes[i].ID, Nodes: func() []cmap.Node { return c.nodes }, Network: c,
		Wall: func() time.Time { return c.now().Add(m.off) },
		Boot: func() ais.Instant { return ais.Instant(c.elapsed - booted - m.paused) }})
}

func (c *cluster) Call(ctx context.Context, to ais.NodeID, route string, request []byte) ([]byte, error) {
	m := c.machines[to-1]
	if m.absent {
		return nil, ais.Errorf(ais.Unavailable, "absent")
	}
	return rpc.Local(ctx, []rpc.Route{m.Route()}, to, route, request)
}

func (c *cluster) compare() {
	for _, m := range c.machines {
		m.Compare(c.t.Context())
	}
	c.elapsed += time.Hour
}

// want compares the bounds of every machine with the true time.
func (c *cluster) want(when string, earliest, latest time.Duration) {
	c.t.Helper()
	for i, m := range c.machines {
		got := [2]time.Duration{m.Earliest().Sub(c.now()), m.Latest().Sub(c.now())}
		if got != [2]time.Duration{earliest, latest} {
			c.t.Errorf("%s: node %d of %d is off by %v, want %v and %v", when, i+1, len(c.machines), got, earliest, latest)
		}
	}
}

func TestOneClockThatJumpsChangesNothing(t *testing.T) {
	for _, size := range []int{2, 3, 4, 5, 20} {
		for _, off := range []time.Duration{jump, -jump} {
			c := newCluster(t, make([]time.Duration, size)...)
			c.compare()
			c.machines[0].off = off
			c.want("at once", 0, 0)
			c.compare()
			c.want("after a comparison", 0, 0)
			for i, m := range c.machines {
				c.restart(i)
				c.compare()
				c.want("after a restart", 0, 0)
				if skew, tie := m.Skew(); skew != m.off || tie {
					t.Errorf("node %d of %d: got skew %v, tie %t, want %v", i+1, size, skew, tie, m.off)
				}
			}
			for _, m := range c.machines {
				m.absent = true
			}
			c.compare()
			c.want("without answers", 0, 0)
		}
	}
}

func TestMostClocksSetTheTime(t *testing.T) {
	c := newCluster(t, jump, jump, 0)
	c.compare()
	c.want("two are wrong", jump, jump)
	c.machines[0].off = 0
	c.compare()
	c.want("one is corrected", 0, 0)
}

func TestATieTakesTheSafeSide(t *testing.T) {
	for _, off := range []time.Duration{jump, -jump} {
		c := newCluster(t, 0, off)
		c.compare()
		c.want("from the start", min(off, 0), max(off, 0))
		if got := c.machines[1].NowAt(1); !got.Equal(c.now()) || !c.machines[0].Now().Equal(got) {
			t.Errorf("a request to the correct node is judged at %v, want %v", got, c.now())
		}
		if skew, tie := c.machines[0].Skew(); skew != -off || !tie {
			t.Errorf("got skew %v, tie %t, want a tie of %v", skew, tie, -off)
		}
	}
	c := newCluster(t, 0, 0)
	c.compare()
	c.elapsed += jump
	c.machines[0].off = -jump
	c.machines[0].paused = jump
	c.compare()
	c.compare()
	c.want("a virtual machine was paused", -jump, 0)
}

func TestOnlyASoleNodeTrustsItself(t *testing.T) {
	newCluster(t, jump).want("alone", jump, jump)
	c := newCluster(t, jump, 0)
	c.machines[1].absent = true
	c.compare()
	if m := c.machines[0]; m.Confirmed() == nil || m.Earliest().Unix() != 0 {
		t.Errorf("got %v without a second clock", m.Earliest())
	}
}

func TestASoleNodeRestsUntilAnotherJoins(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 0, 0)
		m := c.machines[0]
		var joined, looks atomic.Int64
		changed := make(chan struct{})
		m.config.Changed = func() <-chan struct{} { return changed }
		m.config.Nodes = func() []cmap.Node {
			looks.Add(1)
			return c.nodes[:1+joined.Load()]
		}
		pass := func(d time.Duration) {
			_ = flow.Sleep(t.Context(), d)
			synctest.Wait()
		}
		go func() { _ = m.Run(t.Context()) }()

		pass(retryEvery)
		looks.Store(0)
		pass(time.Minute)
		if n := looks.Load(); n > 0 {
			t.Errorf("the node has read the map %d times in an idle minute", n)
		}

		joined.Store(1)
		close(changed)
		pass(retryEvery)
		if err := m.Confirmed(); err != nil {
			t.Error(err)
		}
	})
}
