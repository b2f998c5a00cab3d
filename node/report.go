package node

import (
	"context"
	"encoding/json"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/api"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/consensus"
	"github.com/ais/ais/transport"
)

// The calls by which a node is asked how it fares.
const (
	routeReport  = "/node/report"    // a nodeReply
	routeMap     = "/node/map"       // its map as JSON
	routePrimary = "/primary/report" // an api.PrimaryReport; StaleMap from a node that is not primary
)

// peers implements api.Peers.
type peers struct{ *node }

// Self implements api.Peers.
func (n peers) Self() ais.NodeID { return n.record.Node }

// Voters implements api.Peers.
func (n peers) Voters() []ais.SeatID { return n.replica.Status().VoterSeats }

// Primary implements api.Peers.
func (n peers) Primary(ctx context.Context) (*api.PrimaryReport, error) {
	s := n.replica.Status()
	switch s.Primary {
	case 0:
		return nil, ais.Errorf(ais.Unavailable, "no primary is known: a majority of the voters must be up")
	case n.record.Node:
		return n.primaryReport()
	}
	r := &api.PrimaryReport{}
	if err := n.ask(ctx, s.Primary, routePrimary, r); err != nil {
		return nil, err
	}
	return r, nil
}

// Node implements api.Peers.
func (n peers) Node(ctx context.Context, id ais.NodeID) (*api.NodeReport, error) {
	if id == n.record.Node {
		return n.nodeReport(ctx), nil
	}
	r := &api.NodeReport{}
	if err := n.ask(ctx, id, routeReport, r); err != nil {
		return nil, err
	}
	return r, nil
}

// Map implements api.Peers.
func (n peers) Map(ctx context.Context, id ais.NodeID) (*cmap.Map, error) {
	if id == n.record.Node {
		return n.replica.View().Map(), nil
	}
	m := &cmap.Map{}
	if err := n.ask(ctx, id, routeMap, m); err != nil {
		return nil, err
	}
	return m, nil
}

// ask calls another node and reads its reply.
func (n *node) ask(ctx context.Context, id ais.NodeID, route string, reply any) error {
	host, ok := n.book.Find(id)
	if !ok {
		return ais.Errorf(ais.NotFound, "there is no node %s", id)
	}
	b, err := n.network.Call(ctx, transport.Address{Node: id, Host: host}, route, nil)
	if err != nil {
		return err
	}
	if err := json.Unmarshal(b, reply); err != nil {
		return ais.Errorf(ais.Internal, "node %s sent a malformed reply to %s: %.100q: %w", id, route, b, err)
	}
	return nil
}

// nodeReport is what this node says of itself. It looks at disks.
func (n *node) nodeReport(ctx context.Context) *api.NodeReport {
	view := n.replica.View()
	r := &api.NodeReport{Started: n.began.UTC(), Map: view.Map().Version(), Control: view.Index(), Mountpaths: []api.Mountpath{}}
	t := n.opened.Load()
	if t == nil {
		return r
	}
	r.Whole, r.CaughtUp, r.Writing = t.WholeUnder(), new(t.CaughtUp()), t.Writing()
	n.dispatch.DescribeTarget(view, r)
	r.Mountpaths = n.reportMountpaths(ctx, t)
	r.Shards = n.reportShards()
	return r
}

// primaryReport is what this node says as primary.
func (n *node) primaryReport() (*api.PrimaryReport, error) {
	s := n.replica.Status()
	if s.Primary != n.record.Node {
		return nil, ais.Errorf(ais.StaleMap, "node %s is not the primary", n.record.Node)
	}
	r := &api.PrimaryReport{Node: s.Node, Term: s.Term, State: s.State.String(), Notes: append([]string{}, s.Holds...), Nodes: []api.Sighting{}}
	now, wall := consensus.BootClock(), time.Now()
	for _, seen := range s.Sightings {
		r.Nodes = append(r.Nodes, api.Sighting{Node: seen.Node, Seen: wall.Add(-time.Duration(now - seen.At)).UTC(),
			Lease: max(time.Duration(seen.LeaseUntil-now), 0), Why: seen.Why})
	}
	n.dispatch.Describe(r)
	return r, nil
}

func (n *node) serveReport(ctx context.Context, _ transport.Peer, _ []byte) ([]byte, error) {
	return json.Marshal(n.nodeReport(ctx))
}

func (n *node) servePrimaryReport(context.Context, transport.Peer, []byte) ([]byte, error) {
	r, err := n.primaryReport()
	if err != nil {
		return nil, err
	}
	return json.Marshal(r)
}

func (n *node) serveMap(context.Context, transport.Peer, []byte) ([]byte, error) {
	return json.Marshal(n.replica.View().Map())
}
