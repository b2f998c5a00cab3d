package watch

import (
	"context"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/rpc"
)

var pollCall = rpc.Method[Poll, Reply]{Path: "/target/watch"}

// Targets reaches the journals of all targets from one node. It implements Cluster.
type Targets struct {
	Self    ais.NodeID
	Own     Journal
	Map     func() *cmap.Map
	Network rpc.Caller
}

// Journals implements Cluster.
func (t *Targets) Journals() (ids []ais.NodeID) {
	for _, n := range t.Map().Targets() {
		if !n.Still() {
			ids = append(ids, n.ID)
		}
	}
	return ids
}

// ReadJournal implements Cluster.
func (t *Targets) ReadJournal(ctx context.Context, id ais.NodeID, p Poll) (Reply, error) {
	if id == t.Self {
		return t.Own.Read(p, time.Now()), nil
	}
	return pollCall.Call(ctx, t.Network, id, p)
}

// Route serves this target's journal to other nodes.
func (t *Targets) Route() rpc.Route {
	return pollCall.Handle(func(_ context.Context, _ ais.NodeID, p Poll) (Reply, error) { return t.Own.Read(p, time.Now()), nil })
}
