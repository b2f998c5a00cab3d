package clustertime

import (
	"context"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/rpc"
)

const (
	witnessesMax = 6 // other nodes that a node asks
	askMax       = 2 * time.Second
	compareEvery = 2 * time.Second
	retryEvery   = 200 * time.Millisecond // while there is no estimate
)

var timeMethod = rpc.Method[rpc.None, told]{Path: "/node/time"}

// Route returns what other nodes call.
func (c *Clock) Route() rpc.Route {
	return timeMethod.Handle(func(context.Context, ais.NodeID, rpc.None) (told, error) { return c.tell(c.config.Boot()), nil })
}

func (c *Clock) tell(at ais.Instant) told {
	t := told{Wall: c.config.Wall().UnixMicro()}
	if e := c.estimate.Load(); e != nil && e.agreed != 0 {
		t.Agreed = e.agreed.unixMicro(at)
	}
	return t
}

func (t told) reading(at ais.Instant) reading {
	r := reading{wall: originOf(t.Wall, at)}
	if t.Agreed != 0 {
		r.agreed = originOf(t.Agreed, at)
	}
	return r
}

// Run repeats Compare until ctx ends. A sole node waits for company, so that it does not wake while it is idle.
func (c *Clock) Run(ctx context.Context) error {
	for {
		changed := c.config.Changed()
		pause := compareEvery
		if c.estimate.Load() == nil {
			pause = retryEvery
		}
		if flow.Sleep(ctx, pause) != nil {
			return nil
		}
		c.Compare(ctx)
		if c.alone() && !flow.Wait(ctx, changed) {
			return nil
		}
	}
}

// Compare reads the clocks of other nodes once. If none answers, the last estimate runs on.
func (c *Clock) Compare(ctx context.Context) {
	if c.alone() {
		c.estimate.Store(nil)
		return
	}
	ctx, cancel := context.WithTimeout(ctx, askMax)
	defer cancel()
	witnesses := c.witnesses()
	answers := flow.Map(len(witnesses), witnessesMax, func(i int) *reading { return c.ask(ctx, witnesses[i]) })
	now := c.config.Boot()
	readings := map[ais.NodeID]reading{c.config.Self: c.tell(now).reading(now)}
	for i, r := range answers {
		if r != nil {
			readings[witnesses[i]] = *r
		}
	}
	if len(readings) > 1 {
		c.estimate.Store(decide(c.config.Self, readings))
	}
}

// witnesses returns the nodes that follow this one in the map, which spreads the calls evenly. Live nodes come first.
func (c *Clock) witnesses() []ais.NodeID {
	nodes := c.config.Nodes()
	self := slices.IndexFunc(nodes, func(n cmap.Node) bool { return n.ID == c.config.Self })
	var alive, others []ais.NodeID
	for i := range nodes {
		n := &nodes[(self+1+i)%len(nodes)]
		switch {
		case n.ID == c.config.Self, n.State == cmap.Down, n.State == cmap.Out:
		case n.State == cmap.Alive:
			alive = append(alive, n.ID)
		default:
			others = append(others, n.ID)
		}
	}
	all := slices.Concat(alive, others)
	return all[:min(len(all), witnessesMax)]
}

// ask returns nil if a node does not answer in time.
func (c *Clock) ask(ctx context.Context, id ais.NodeID) *reading {
	sent := c.config.Boot()
	t, err := timeMethod.Call(ctx, c.config.Network, id, rpc.None{})
	took := c.config.Boot() - sent
	if err != nil || time.Duration(took) > askMax {
		return nil
	}
	return new(t.reading(sent + took/2))
}
