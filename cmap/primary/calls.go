package primary

import (
	"context"
	"errors"
	"log/slog"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/consensus"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/rpc"
)

var (
	// fenceMethod makes a new term known. A node that has answered takes nothing from an older primary.
	fenceMethod = rpc.Method[fenceNotice, rpc.None]{Path: "/primary/fence", Codec: rpc.JSON, Rule: rpc.Rule{Roles: ais.RoleProxy}}
	// probeMethod finds out whether a node works.
	probeMethod = rpc.Method[rpc.None, rpc.None]{Path: "/node/probe", Rule: rpc.Rule{Roles: ais.RoleProxy}}
	// handoverMethod asks the primary to hand over to a node.
	handoverMethod = rpc.Method[ais.NodeID, rpc.None]{Path: "/primary/handover", Codec: rpc.JSON}
)

// Calls is both sides of these calls on one node.
type Calls struct {
	Self    ais.NodeID
	Replica *consensus.Replica
	Network rpc.Caller
	Disks   func(context.Context) error // fails if all disks of the node hang
	Stop    func(error)                 // stops the node
	Log     *slog.Logger
}

// Routes returns what other nodes call.
func (c *Calls) Routes() []rpc.Route {
	return []rpc.Route{fenceMethod.Handle(c.serveFence), handoverMethod.Handle(c.serveHandover), vacancyMethod.Handle(c.serveVacancy),
		probeMethod.Handle(func(ctx context.Context, _ ais.NodeID, _ rpc.None) (rpc.None, error) { return rpc.None{}, c.Disks(ctx) })}
}

// fencePatience is how long a new primary waits for those that do not answer. It is a courtesy, and
// nothing rests on it: leases and terms keep an old primary out.
const fencePatience = 300 * time.Millisecond

type fenceNotice struct {
	Node ais.NodeID `json:"node"`
	Term ais.Term   `json:"term"`
}

// Fence makes the new term known to all nodes that are up, the old primary above all.
func (c *Calls) Fence(ctx context.Context, t ais.Term) error {
	ctx, cancel := context.WithTimeout(ctx, fencePatience)
	defer cancel()
	flow.All(flow.Unlimited, c.Replica.View().Map().Nodes(), func(_ int, other cmap.Node) {
		if other.ID == c.Self || other.State == cmap.Out || other.State == cmap.Down {
			return
		}
		if _, err := fenceMethod.Call(ctx, c.Network, other.ID, fenceNotice{Node: c.Self, Term: t}); err != nil {
			c.Log.Debug("cannot notify a node of the new term", "node", other.ID, "err", err)
		}
	})
	return nil
}

// serveFence waits until this node knows of the term: Raft brings it.
func (c *Calls) serveFence(ctx context.Context, from ais.NodeID, notice fenceNotice) (none rpc.None, _ error) {
	if notice.Node != from {
		return none, ais.Errorf(ais.Invalid, "malformed notice from node %s: it names node %s", from, notice.Node)
	}
	for c.Replica.Status().Term < notice.Term {
		if err := flow.Sleep(ctx, 2*time.Millisecond); err != nil {
			return none, err
		}
	}
	return none, nil
}

// Probe asks a node on behalf of the primary.
func (c *Calls) Probe(ctx context.Context, id ais.NodeID) error {
	if id == c.Self {
		return c.Disks(ctx)
	}
	_, err := probeMethod.Call(ctx, c.Network, id, rpc.None{})
	return err
}

// handoverAgain is the pause between two tries, and handoverMax the longest wait for the end.
const (
	handoverAgain = 100 * time.Millisecond
	handoverMax   = 20 * time.Second
)

// SetPrimary implements api.Operator.
func (c *Calls) SetPrimary(ctx context.Context, to ais.NodeID) error {
	known, ok := c.Replica.View().Map().Node(to)
	switch {
	case !ok:
		return ais.Errorf(ais.NotFound, "there is no node %s", to)
	case !known.Roles.Has(ais.RoleProxy):
		return ais.Errorf(ais.Precondition, "node %s is not a proxy: it cannot be primary", to)
	case known.State != cmap.Alive:
		return ais.Errorf(ais.Precondition, "node %s is %s: it cannot be primary", to, known.State)
	}
	ctx, cancel := context.WithTimeout(ctx, handoverMax)
	defer cancel()
	for tries := 0; c.Replica.View().Primary().Node != to; tries++ {
		if tries%10 == 0 {
			if err := c.askHandover(ctx, to); err != nil && !ais.IsKind(err, ais.Unavailable) && !ais.IsKind(err, ais.StaleMap) {
				return err
			}
		}
		if err := flow.Sleep(ctx, handoverAgain); err != nil {
			return ais.Errorf(ais.Unavailable, "node %s did not become primary within %s: with two proxies only one votes, and it stays primary", to, handoverMax)
		}
	}
	return nil
}

func (c *Calls) askHandover(ctx context.Context, to ais.NodeID) error {
	primary := c.Replica.Status().Primary
	if primary == c.Self {
		return c.Replica.SetPrimary(ctx, to)
	}
	_, err := handoverMethod.Call(ctx, c.Network, primary, to) // Unavailable if no primary is known
	return err
}

func (c *Calls) serveHandover(ctx context.Context, _, to ais.NodeID) (rpc.None, error) {
	if c.Replica.Status().Primary != c.Self {
		return rpc.None{}, ais.Errorf(ais.StaleMap, "node %s is not the primary", c.Self)
	}
	return rpc.None{}, c.Replica.SetPrimary(ctx, to)
}

// ForceNew implements api.Operator: the node stops, starts a new generation, and runs again, all within
// this process.
func (c *Calls) ForceNew(ctx context.Context) error {
	s := c.Replica.Status()
	if s.Primary != 0 {
		return ais.Errorf(ais.Precondition, "node %s is primary: the cluster has a quorum, so force-new is not needed", s.Primary)
	}
	if err := CheckForceNew(ctx, c.Network, c.Self, c.Replica.View()); err != nil {
		return err
	}
	c.Stop(ErrForceNew)
	return nil
}

// ErrForceNew is the error with which ForceNew stops the node.
var ErrForceNew = errors.New("new generation requested by an operator")
