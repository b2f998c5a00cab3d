package membership

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/cluster/nodenet"
	"github.com/ais/ais/internal/cluster/rpc"
	"github.com/ais/ais/internal/program/flow"
)

// listedMethod asks a peer whether the caller is in its map. A removed node gets no control state, so it cannot find
// that out by itself. Earlier releases lack the route, which counts as no answer.
var listedMethod = rpc.Method[rpc.None, listing]{Path: "/cluster/listed"}

const (
	removalTick   = 250 * time.Millisecond
	removalTicks  = 12 // between two questions of a node without a lease
	removalAskMax = time.Second
	removalPeers  = 5 // asked at a time
)

// provesRemoval reports whether the caller was removed, given its own state. A peer that is behind may not know of its join yet.
func (l listing) provesRemoval(g ais.Generation, index ais.ControlIndex) bool {
	return !l.Listed && l.Leased && l.Generation == g && l.Index >= index
}

// Removed stops a node that is no longer a member of its cluster. Starting it again cannot help.
type Removed struct {
	Node    ais.NodeID
	Cluster ais.ClusterID
}

func (e Removed) Error() string {
	return fmt.Sprintf("node %s was removed from cluster %s (decommissioned or forgotten): disable its service; "+
		"to add this machine as a new node, empty its directory and its mountpaths first", e.Node, e.Cluster)
}

func (m *Member) serveListed(_ context.Context, from ais.NodeID, _ rpc.None) (listing, error) {
	leased := m.State.Granted()
	view := m.State.View()
	_, listed := view.Map().Node(from)
	return listing{Listed: listed, Leased: leased, Generation: view.Map().Generation(), Index: view.Index()}, nil
}

// checkRemoval returns Removed if one of some peers proves it.
func (m *Member) checkRemoval(ctx context.Context, round int) error {
	ctx, cancel := context.WithTimeout(ctx, removalAskMax)
	defer cancel()
	view := m.State.View()
	batches := slices.Collect(slices.Chunk(m.ClusterHosts(), removalPeers))
	if len(batches) == 0 {
		return nil
	}
	hosts := batches[round%len(batches)]
	proofs := make([]bool, len(hosts))
	flow.All(flow.Unlimited, hosts, func(i int, host string) {
		l, err := listedMethod.Call(ctx, nodenet.At(m.Network, host), 0, rpc.None{})
		proofs[i] = err == nil && l.provesRemoval(view.Map().Generation(), view.Index())
	})
	if slices.Contains(proofs, true) {
		return Removed{m.Dir.Record.Node, m.Dir.Record.Cluster}
	}
	return nil
}

// FollowRemoval returns Removed if the node was removed while it was stopped. A node that is removed while it serves
// only logs that: the operator stops it, once the requests that it passes on have ended.
func (m *Member) FollowRemoval(ctx context.Context) error {
	served, listed := false, false
	for tick := 1; flow.Sleep(ctx, removalTick) == nil; tick++ {
		if _, ok := m.State.Map().Node(m.Dir.Record.Node); ok {
			listed = true // until then, a node that joins cannot tell whether a peer is behind
		}
		if m.State.Granted() {
			served = true
		} else if (listed || served) && tick%removalTicks == 0 {
			err := m.checkRemoval(ctx, tick/removalTicks)
			if err != nil && !served && !m.Dir.Joining() {
				return err
			} else if err != nil {
				m.Log.Error("this node serves no requests", "err", err)
				<-ctx.Done()
			}
		}
	}
	return nil
}
