package restore

import (
	"context"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/cluster/rpc"
	"github.com/ais/ais/internal/program/flow"
)

const (
	summarySlots = 4096 // slots of one summary
	rangesMax    = 512  // ranges of one request
	pageRecords  = 512  // records of one reply
	tailRecords  = 512  // after so many, a reply takes no further slot

	statusTimeout  = time.Second // after it a peer counts as unreachable
	compareTimeout = 10 * time.Second
	catchUpTimeout = 3 * time.Second
)

var (
	statusCall  = rpc.Method[rpc.None, status]{Path: "/restore/status"}
	summaryCall = rpc.Method[summaryRequest, summary]{Path: "/restore/summary"}
	recordsCall = rpc.Method[recordsRequest, recordsReply]{Path: "/restore/records"}
)

// Routes returns the calls with which peers check their disks against this target.
func (c *Checker) Routes() []rpc.Route {
	return []rpc.Route{statusCall.Handle(c.serveStatus), summaryCall.Handle(c.serveSummary), recordsCall.Handle(c.serveRecords),
		tailsCall.Handle(c.serveTails), doubtsCall.Handle(c.serveDoubts), ticksCall.Handle(c.serveTicks)}
}

func (c *Checker) serveStatus(_ context.Context, from ais.NodeID, _ rpc.None) (status, error) {
	s := status{Opening: c.ledger.Load() == nil, Unchecked: slices.Contains(c.uncheckedPeers(), from) || c.overclaims(), Ticks: c.ticks.of(from)}
	if s.Unchecked {
		flow.Wake(c.called)
	}
	return s, nil
}

func errOpening() error { return ais.Errorf(ais.Unavailable, "the target is starting") }

func (c *Checker) serveSummary(ctx context.Context, from ais.NodeID, q summaryRequest) (reply summary, err error) {
	l := c.ledger.Load()
	if l == nil {
		return reply, errOpening()
	}
	err = l.with(ctx, q.From == 0, func() {
		m := l.disks.Map()
		for k, confirmed := range l.peers[from] {
			if k.Slot < q.From || k.Slot-q.From >= summarySlots {
				continue
			}
			if lead, err := l.disks.Lead(m, k.Slot, int(k.Copies)); err == nil {
				reply.Slots = append(reply.Slots, evidence{confirmed, lead.SlotDigest(k.Slot, k.Copies).Sum})
			}
		}
	})
	reply.Index = c.Index()
	return reply, err
}

func (c *Checker) serveRecords(_ context.Context, _ ais.NodeID, q recordsRequest) (reply recordsReply, err error) {
	l := c.ledger.Load()
	if l == nil {
		return reply, errOpening()
	}
	reply.Settled = l.disks.Map().Settled()
	left := pageRecords
	for _, r := range q.Ranges[:min(len(q.Ranges), rangesMax)] {
		if r.Key.Copies == 0 || r.Key.Copies > ais.CopiesMax {
			return reply, ais.Errorf(ais.Invalid, "request has invalid copy count %d", r.Key.Copies)
		}
		p, err := l.disks.page(r, left)
		if err != nil {
			return reply, err
		}
		reply.Pages = append(reply.Pages, p)
		if left -= len(p.Records); p.More || left == 0 {
			break
		}
	}
	reply.Index = c.Index()
	return reply, nil
}

func call[Q, R any](ctx context.Context, m rpc.Method[Q, R], via rpc.Caller, to ais.NodeID, q Q, timeout time.Duration) (R, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	return m.Call(ctx, via, to, q)
}

// comparison checks the positions of one start against one peer.
type comparison struct {
	*Checker
	peer      ais.NodeID
	positions []position
}

func (c comparison) positionOf(k slotKey) position {
	if i, ok := slices.BinarySearchFunc(c.positions, k, func(at position, k slotKey) int { return compareKeys(at.Key, k) }); ok {
		return c.positions[i]
	}
	return position{Key: k}
}

// run reports whether the target has lost a write that the peer saw it confirm.
func (c comparison) run(ctx context.Context) (bool, error) {
	for from := 0; from < ais.Slots; from += summarySlots {
		s, err := call(ctx, summaryCall, c.Network, c.peer, summaryRequest{ais.Slot(from)}, compareTimeout)
		if err != nil {
			return false, err
		}
		if s.Slots = slices.DeleteFunc(s.Slots, c.agrees); len(s.Slots) == 0 {
			continue
		}
		if err := c.catchUp(ctx, s.Index); err != nil {
			return false, err
		}
		slices.SortFunc(s.Slots, func(a, b evidence) int { return compareKeys(a.Confirmed.Key, b.Confirmed.Key) })
		var ranges []logRange
		var confirmed []confirmation
		for _, e := range s.Slots {
			k := e.Confirmed.Key
			if e.Confirmed.Map > c.disks.Map().Version() && e.Confirmed.Stamp.Generation() >= uint16(c.disks.Map().Generation()) {
				return false, ais.Errorf(ais.StaleMap, "node %s knows map version %d", c.peer, e.Confirmed.Map)
			}
			if mine, _ := c.disks.claim(k); ais.Generation(e.Confirmed.Stamp.Generation()) == mine.generation {
				if after, ok := mine.suspect(c.positionOf(k), e.Confirmed); ok {
					ranges, confirmed = append(ranges, logRange{k, after}), append(confirmed, e.Confirmed)
				}
			}
		}
		if lost, err := c.compareRecords(ctx, ranges, confirmed); lost || err != nil {
			return lost, err
		}
	}
	return false, c.findDoubts(ctx)
}

// agrees reports whether a slot needs no further look, whatever the target claims.
func (c comparison) agrees(e evidence) bool {
	k := e.Confirmed.Key
	if k.Copies == 0 || k.Copies > ais.CopiesMax || !c.positionOf(k).Watermark.Less(e.Confirmed.Stamp) {
		return true
	}
	lead, err := c.disks.Lead(c.disks.Map(), k.Slot, int(k.Copies))
	return err != nil || lead.SlotDigest(k.Slot, k.Copies).Sum == e.Digest
}

// catchUp waits for the maps and buckets that the peer knew when it answered.
func (c comparison) catchUp(ctx context.Context, index ais.ControlIndex) error {
	ctx, cancel := context.WithTimeout(ctx, catchUpTimeout)
	defer cancel()
	return c.Reach(ctx, index)
}

func (c comparison) compareRecords(ctx context.Context, ranges []logRange, confirmed []confirmation) (bool, error) {
	var earlier []record // of ranges[0]
	for len(ranges) > 0 {
		reply, err := call(ctx, recordsCall, c.Network, c.peer, recordsRequest{ranges[:min(len(ranges), rangesMax)]}, compareTimeout)
		if err == nil {
			err = c.catchUp(ctx, reply.Index)
		}
		switch {
		case err != nil:
			return false, err
		case len(reply.Pages) == 0 || len(reply.Pages) > len(ranges):
			return false, ais.Errorf(ais.Internal, "node %s sent %d pages for %d ranges", c.peer, len(reply.Pages), len(ranges))
		case reply.Settled != c.disks.Map().Settled(): // it may not know yet that its records are outdated
			return false, ais.Errorf(ais.StaleMap, "node %s knows another settled map, version %d", c.peer, reply.Settled)
		}
		for _, p := range reply.Pages {
			if p.More && len(p.Records) > 0 {
				earlier, ranges[0].After = append(earlier, p.Records...), p.Records[len(p.Records)-1].Stamp
				break
			}
			p.Records = append(earlier, p.Records...)
			if lost, err := c.disks.lost(c.positionOf(ranges[0].Key), confirmed[0], p); lost || err != nil {
				if lost {
					c.Log.Warn("a slot lacks a write that this target has acknowledged", "slot", ranges[0].Key.Slot, "peer", c.peer)
				}
				return lost, err
			}
			earlier, ranges, confirmed = nil, ranges[1:], confirmed[1:]
		}
	}
	return false, nil
}
