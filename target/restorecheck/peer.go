package restorecheck

import (
	"context"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/rpc"
)

const (
	requestSlots = 4096 // slots of one summary, and questions of one request
	rangesMax    = 512  // ranges of one request
	pageRecords  = 512  // records of one page; a reply that has so many takes no further slot

	statusTimeout  = time.Second // after it a peer counts as unreachable
	compareTimeout = 10 * time.Second
	catchUpTimeout = 3 * time.Second
)

var (
	statusCall  = rpc.Method[rpc.None, status]{Path: "/restore/status"}
	ticksCall   = rpc.Method[tickList, rpc.None]{Path: "/restore/ticks"}
	summaryCall = rpc.Method[summaryRequest, summary]{Path: "/restore/summary"}
	recordsCall = rpc.Method[recordsRequest, recordsReply]{Path: "/restore/records"}
	lastCall    = rpc.Method[lastRequest, lastReply]{Path: "/restore/last"}
	doubtsCall  = rpc.Method[doubtList, rpc.None]{Path: "/restore/doubts"}
)

// peer makes the calls to another target.
type peer struct {
	id      ais.NodeID
	network rpc.Caller
	reach   func(context.Context, ais.ControlIndex) error
}

func (c *Config) peer(id ais.NodeID) peer { return peer{id: id, network: c.Network, reach: c.Reach} }

func (p peer) status(ctx context.Context) (status, error) {
	return call(ctx, p, statusCall, rpc.None{}, statusTimeout)
}

func (p peer) remember(ctx context.Context, ticks []tick) error {
	_, err := call(ctx, p, ticksCall, tickList{ticks}, statusTimeout)
	return err
}

func (p peer) summary(ctx context.Context, first ais.Slot) (summary, error) {
	return call(ctx, p, summaryCall, summaryRequest{first}, compareTimeout)
}

func (p peer) records(ctx context.Context, ranges []logRange) (recordsReply, error) {
	return call(ctx, p, recordsCall, recordsRequest{ranges}, compareTimeout)
}

func (p peer) last(ctx context.Context, request lastRequest) (lastReply, error) {
	return call(ctx, p, lastCall, request, compareTimeout)
}

func (p peer) doubt(ctx context.Context, doubts []Doubt) error {
	_, err := call(ctx, p, doubtsCall, doubtList{doubts}, statusTimeout)
	return err
}

// catchUp waits until this node has the maps and buckets that the peer knew when it answered.
func (p peer) catchUp(ctx context.Context, index ais.ControlIndex) error {
	ctx, cancel := context.WithTimeout(ctx, catchUpTimeout)
	defer cancel()
	return p.reach(ctx, index)
}

func call[Q, R any](ctx context.Context, to peer, m rpc.Method[Q, R], request Q, timeout time.Duration) (R, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	return m.Call(ctx, to.network, to.id, request)
}

func firstOf[T any](all []T, limit int) []T { return all[:min(len(all), limit)] }

func alive(m *cmap.Map, id ais.NodeID) bool {
	n, ok := m.Node(id)
	return ok && n.State == cmap.Alive
}
