package node

import (
	"context"
	"encoding/json"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/transport"
)

// routeFence is the call by which a new primary makes its term known. Whoever has answered takes nothing
// from an older one.
const routeFence = "/primary/fence"

// fencePatience is how long a new primary waits for those that do not answer. It is a courtesy, and
// nothing rests on it: leases and terms keep an old primary out.
const fencePatience = 300 * time.Millisecond

type fenceNotice struct {
	Node ais.NodeID `json:"node"`
	Term ais.Term   `json:"term"`
}

// fence makes the new term known to all nodes that are up, the old primary above all.
func (n *node) fence(ctx context.Context, t ais.Term) error {
	notice, err := json.Marshal(fenceNotice{Node: n.record.Node, Term: t})
	if err != nil {
		return ais.Errorf(ais.Internal, "encode: %w", err)
	}
	ctx, cancel := context.WithTimeout(ctx, fencePatience)
	defer cancel()
	var calls sync.WaitGroup
	for _, other := range n.replica.View().Map().Nodes() {
		if other.ID == n.record.Node || other.State == cmap.Out || other.State == cmap.Down {
			continue
		}
		host, _ := n.book.Find(other.ID)
		calls.Go(func() {
			if _, err := n.network.Call(ctx, transport.Address{Node: other.ID, Host: host}, routeFence, notice); err != nil {
				n.log.Debug("cannot notify a node of the new term", "node", other.ID, "err", err)
			}
		})
	}
	calls.Wait()
	return nil
}

// serveFence waits until this node knows of the term: Raft brings it, durably.
func (n *node) serveFence(ctx context.Context, from transport.Peer, request []byte) ([]byte, error) {
	var notice fenceNotice
	if err := json.Unmarshal(request, &notice); err != nil || notice.Node != from.Node {
		return nil, ais.Errorf(ais.Invalid, "malformed notice from node %s: %.100q", from.Node, request)
	}
	for n.replica.Status().Term < notice.Term {
		if err := wait(ctx, leasePoll); err != nil {
			return nil, err
		}
	}
	return nil, nil
}

// servePrimary is what a primary does beside its machine while it serves.
func (n *node) servePrimary(ctx context.Context, _ ais.Term) {
	select {
	case <-n.wired: // a sole voter can win its election earlier
	case <-ctx.Done():
		return
	}
	var work sync.WaitGroup
	work.Go(func() { n.deletes().Orphaned(ctx) })
	work.Go(func() { n.dispatch.TrackAsPrimary(ctx) })
	work.Go(func() { n.dispatch.Schedule(ctx) })
	work.Go(func() { n.sender.Run(ctx) })
	work.Go(func() { n.feeds.Expire(ctx) })
	work.Wait()
}
