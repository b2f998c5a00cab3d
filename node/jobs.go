package node

import (
	"context"
	"encoding/json"

	"github.com/ais/ais"
	"github.com/ais/ais/api"
	"github.com/ais/ais/control"
	"github.com/ais/ais/target"
	"github.com/ais/ais/transport"
	"github.com/ais/ais/xact"
)

// The calls by which a target is asked about jobs.
const (
	routeRebalances = "/node/rebalances" // of map versions, as JSON: an object of api.RebalanceStatus by version
)

// versionsMax bounds the map versions of one question.
const versionsMax = 4096

// jobs asks targets about jobs, and about what they hold. It implements api.Jobs.
type jobs struct{ *node }

// holds is the target of this node.
func (n *node) holds() (*target.Target, error) {
	if t := n.opened.Load(); t != nil {
		return t, nil
	}
	return nil, ais.Errorf(ais.Unavailable, "node %s has no disks, or they are being opened", n.record.Node)
}

// newestRebalance is how this node fares in the newest rebalance of the register: false where it has no part.
func (n *node) newestRebalance(view *control.View) (api.RebalanceStatus, bool) {
	id, _ := view.Rebalance()
	if v, ok := api.RebalanceVersion(id); ok {
		return n.rebalance(view, v)
	}
	return api.RebalanceStatus{}, false
}

// rebalance is how this node fares in the rebalance of a map version: the sum of its fills under that version
// and the later ones which gave no slot to others, and so began no rebalance.
func (n *node) rebalance(view *control.View, v ais.MapVersion) (sum api.RebalanceStatus, known bool) {
	sum.Version = v
	t := n.opened.Load()
	if t == nil {
		return sum, false
	}
	for last := lastVersion(view, v); v <= last; v++ {
		s, ok := t.Rebalance(v)
		if !ok {
			continue
		}
		if !known {
			sum.Start, known = s.Start, true
		}
		sum.ObjRcv, sum.SizeRcv = sum.ObjRcv+s.ObjRcv, sum.SizeRcv+s.SizeRcv
		sum.ObjSent, sum.SizeSent = sum.ObjSent+s.ObjSent, sum.SizeSent+s.SizeSent
		// What is left of one fill is what the next one begins with.
		sum.SlotsTotal, sum.SlotsDone = sum.SlotsDone+s.SlotsTotal, sum.SlotsDone+s.SlotsDone
		sum.End, sum.Aborted, sum.Err = s.End, s.Aborted, s.Err
	}
	return sum, known
}

// lastVersion is the last map version that is part of the rebalance of v: behind it comes the next one's.
func lastVersion(view *control.View, v ais.MapVersion) ais.MapVersion {
	last := view.Map().Version()
	for _, x := range view.Xactions() {
		if next, ok := api.RebalanceVersion(x.ID); ok && x.Kind == control.KindRebalance && next > v {
			last = min(last, next-1)
		}
	}
	return min(last, v+versionsMax)
}

func (n *node) reportRebalance(view *control.View, r *api.NodeReport) {
	t := n.opened.Load()
	if t == nil {
		return
	}
	r.Whole, r.CaughtUp, r.Writing = t.WholeUnder(), new(t.CaughtUp()), t.Writing()
	s, ok := n.newestRebalance(view)
	if !ok { // it may lack something without: a first target, whose slots nobody had
		s, ok = n.rebalance(view, view.Map().Version())
	}
	if ok {
		r.Rebalance = &s
	}
}

// Reports implements api.Jobs.
func (n jobs) Reports(ctx context.Context, id ais.NodeID) ([]xact.Report, error) {
	return n.dispatch.Reports(ctx, id)
}

// Rebalances implements api.Jobs.
func (n jobs) Rebalances(ctx context.Context, id ais.NodeID, versions []ais.MapVersion) (map[ais.MapVersion]api.RebalanceStatus, error) {
	if id == n.record.Node {
		return n.rebalances(versions), nil
	}
	reply := map[ais.MapVersion]api.RebalanceStatus{}
	return reply, n.question(ctx, id, routeRebalances, versions, &reply)
}

func (n *node) rebalances(versions []ais.MapVersion) map[ais.MapVersion]api.RebalanceStatus {
	known, view := map[ais.MapVersion]api.RebalanceStatus{}, n.replica.View()
	for _, v := range versions {
		if s, ok := n.rebalance(view, v); ok {
			known[v] = s
		}
	}
	return known
}

func (n *node) serveRebalances(_ context.Context, _ transport.Peer, request []byte) ([]byte, error) {
	var versions []ais.MapVersion
	if err := json.Unmarshal(request, &versions); err != nil {
		return nil, ais.Errorf(ais.Invalid, "versions: %w", err)
	}
	if len(versions) > versionsMax {
		return nil, ais.Errorf(ais.Invalid, "%d versions: at most %d", len(versions), versionsMax)
	}
	return json.Marshal(n.rebalances(versions))
}

// question calls another node with a value, and reads its reply into another.
func (n *node) question(ctx context.Context, id ais.NodeID, route string, request, reply any) error {
	host, ok := n.book.Find(id)
	if !ok {
		return ais.Errorf(ais.NotFound, "there is no node %s", id)
	}
	b, err := json.Marshal(request)
	if err != nil {
		return ais.Errorf(ais.Internal, "encode: %w", err)
	}
	if b, err = n.network.Call(ctx, transport.Address{Node: id, Host: host}, route, b); err != nil {
		return err
	}
	if reply == nil {
		return nil // that it answers is all
	}
	if err := json.Unmarshal(b, reply); err != nil {
		return ais.Errorf(ais.Internal, "node %s answers %s with %.100q: %w", id, route, b, err)
	}
	return nil
}
