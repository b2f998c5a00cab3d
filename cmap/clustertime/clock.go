package clustertime

import (
	"sync/atomic"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/rpc"
)

// Config is what a Clock is made of.
type Config struct {
	Self    ais.NodeID
	Nodes   func() []cmap.Node     // of the newest map
	Changed func() <-chan struct{} // is ready once Nodes may have changed
	Network rpc.Caller
	Wall    func() time.Time   // the machine's clock
	Boot    func() ais.Instant // never set, and runs during a suspension
}

// Clock tells the cluster time. A nil Clock tells the time of the machine. It is safe for concurrent use.
type Clock struct {
	config   Config
	estimate atomic.Pointer[estimate] // nil until another node has answered, and while there is no other
}

// New returns a clock that has asked no other node yet.
func New(c Config) *Clock { return &Clock{config: c} }

// Now returns the cluster time. In a tie it sides with this node's clock.
func (c *Clock) Now() time.Time {
	return c.read(func(e *estimate, own origin) origin { return e.clamp(own) })
}

// NowAt is Now for a request that another node has accepted. In a tie it sides with that node's clock.
func (c *Clock) NowAt(gateway ais.NodeID) time.Time {
	return c.read(func(e *estimate, own origin) origin {
		if r, ok := e.readings[gateway]; ok {
			return e.clamp(r.wall)
		}
		return e.clamp(own)
	})
}

// Latest returns the time with which to date something, so that it never looks older than it is.
func (c *Clock) Latest() time.Time {
	return c.read(func(e *estimate, _ origin) origin { return e.latest })
}

// Earliest returns a time that has certainly come. Whatever cannot be undone goes by it. While Confirmed fails, it is
// the start of 1970.
func (c *Clock) Earliest() time.Time {
	if c.Confirmed() != nil {
		return time.Unix(0, 0)
	}
	return c.read(func(e *estimate, _ origin) origin { return e.earliest })
}

// Confirmed fails if the cluster has other nodes, and none has told its time since this one started.
func (c *Clock) Confirmed() error {
	if c == nil || c.estimate.Load() != nil || c.alone() {
		return nil
	}
	return ais.Errorf(ais.Unavailable, "node %s cannot confirm the time, because no other node has answered since it started", c.config.Self)
}

// Skew returns how far the machine's clock is ahead of the cluster time, or in a tie, of the other side. It is 0 for a
// clock that agrees.
func (c *Clock) Skew() (ahead time.Duration, tie bool) {
	if c == nil {
		return 0, false
	}
	e := c.estimate.Load()
	if e == nil {
		return 0, false
	}
	own := originOf(c.config.Wall().UnixMicro(), c.config.Boot())
	farthest := e.earliest
	if e.latest-own > own-e.earliest {
		farthest = e.latest
	}
	if own.near(farthest) {
		return 0, false
	}
	return time.UnixMicro(int64(own)).Sub(time.UnixMicro(int64(farthest))), !e.exact()
}

func (c *Clock) alone() bool {
	nodes := c.config.Nodes()
	return len(nodes) == 1 && nodes[0].ID == c.config.Self
}

// read returns the time of the chosen clock. It prefers the machine's clock if that agrees, because that has no jitter.
func (c *Clock) read(choose func(e *estimate, own origin) origin) time.Time {
	if c == nil {
		return time.Now()
	}
	wall := c.config.Wall()
	e := c.estimate.Load()
	if e == nil {
		return wall
	}
	boot := c.config.Boot()
	own := originOf(wall.UnixMicro(), boot)
	chosen := choose(e, own)
	if chosen.near(own) {
		return wall
	}
	return time.UnixMicro(chosen.unixMicro(boot))
}
