package node

import (
	"context"
	"encoding/json"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/watch"
	"github.com/ais/ais/transport"
)

// routeWatch takes a watch.Poll and returns a watch.Reply.
const routeWatch = "/target/watch"

// Journals implements watch.Cluster.
func (n *node) Journals() (ids []ais.NodeID) {
	for _, t := range n.replica.View().Map().Targets() {
		if !t.Still() {
			ids = append(ids, t.ID)
		}
	}
	return ids
}

// ReadJournal implements watch.Cluster.
func (n *node) ReadJournal(ctx context.Context, id ais.NodeID, p watch.Poll) (r watch.Reply, err error) {
	if id == n.record.Node {
		return n.journal.Read(p, time.Now()), nil
	}
	err = n.question(ctx, id, routeWatch, p, &r)
	return r, err
}

func (n *node) serveWatch(_ context.Context, _ transport.Peer, request []byte) ([]byte, error) {
	var p watch.Poll
	if err := json.Unmarshal(request, &p); err != nil {
		return nil, ais.Errorf(ais.Invalid, "%s: %w", routeWatch, err)
	}
	return json.Marshal(n.journal.Read(p, time.Now()))
}
