package restore

import (
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/cluster/rpc"
	"github.com/ais/ais/volume"
)

var tailsCall = rpc.Method[tailsRequest, tailsReply]{Path: "/restore/tails"}

func (c *Checker) serveTails(_ context.Context, from ais.NodeID, q tailsRequest) (reply tailsReply, err error) {
	l := c.ledger.Load()
	if l == nil {
		return reply, errOpening()
	}
	current, left := l.disks.Map().Version() >= q.Map, tailRecords
	for _, at := range q.Positions {
		if at.Key.Copies == 0 || at.Key.Copies > ais.CopiesMax {
			return reply, ais.Errorf(ais.Invalid, "request has invalid copy count %d", at.Key.Copies)
		}
		t, err := l.disks.tail(from, at, current)
		if err != nil {
			return reply, err
		}
		if len(t.Records) > 0 {
			reply.Tails = append(reply.Tails, t)
		}
		if reply.Answered, left = reply.Answered+1, left-len(t.Records); left <= 0 {
			break
		}
	}
	reply.Index = c.Index()
	return reply, nil
}

// tail lists the records that a peer at a position may have lost. With a map that is not current, this target cannot
// tell whether it is still in sync.
func (d *Disks) tail(peer ais.NodeID, at position, current bool) (tail, error) {
	k := at.Key
	if lead, err := d.Lead(d.Map(), k.Slot, int(k.Copies)); err != nil || lead.SlotDigest(k.Slot, k.Copies).Count == 0 {
		return tail{}, nil
	}
	mine, lead := d.claim(k)
	t := tail{Key: k, InSync: mine.inSync}
	for i, set := range mine.sets {
		if mine.inSync && current || !mine.witness[i] || !slices.Contains(set.Nodes, peer) {
			continue
		}
		after := slices.MaxFunc([]ais.Stamp{at.Watermark, ais.MakeStamp(uint16(mine.generation), uint64(set.Version), 0, 0)}, ais.Stamp.Compare)
		items, more, err := lead.Log(k.Slot, k.Copies, after, pageRecords)
		if more && err == nil && after.Less(at.Frontier) { // the peer may have all of that page
			first := slices.DeleteFunc(items, func(it volume.Item) bool { return at.Frontier.Less(it.Modified) })
			items, _, err = lead.Log(k.Slot, k.Copies, at.Frontier, pageRecords)
			items = append(first, items...)
		}
		if err != nil {
			return t, err
		}
		for _, r := range recordsOf(items) {
			if mine.setOf(r.Stamp) == i && d.kept(r) { // one is not enough: the peer may have replaced it since
				t.Records = append(t.Records, r)
			}
		}
	}
	return t, nil
}

// shared returns the target's positions in the slots whose history has a replica set with it and the peer. A replica
// that is not in sync has no useful watermark, so only its newest record counts.
func (c comparison) shared() (all []position) {
	m, counts := c.disks.Map(), c.disks.Counts()
	for _, slot := range c.disks.Slots {
		for _, copies := range counts {
			k := slotKey{slot, uint8(copies)}
			if !historyOf(m, k).together(c.disks.Self, c.peer) {
				continue
			}
			at := c.positionOf(k)
			if at.Watermark != at.Frontier && !c.disks.Word(slot, copies).Whole {
				at.Watermark = at.Frontier
			}
			all = append(all, at)
		}
	}
	return all
}

// findDoubts notes the records that only a peer has which is not in sync. Nobody knows whether they were acknowledged.
func (c comparison) findDoubts(ctx context.Context) error {
	for left := c.shared(); len(left) > 0; {
		reply, err := call(ctx, tailsCall, c.Network, c.peer, tailsRequest{c.disks.Map().Version(), left[:min(len(left), summarySlots)]}, compareTimeout)
		if err == nil && len(reply.Tails) > 0 {
			err = c.catchUp(ctx, reply.Index)
		}
		switch {
		case ais.IsKind(err, ais.NotFound): // an older release has no such route
			return nil
		case err != nil:
			return err
		case reply.Answered <= 0 || reply.Answered > len(left):
			return ais.Errorf(ais.Internal, "node %s answered for %d of %d slots", c.peer, reply.Answered, len(left))
		}
		for _, t := range reply.Tails {
			if err := c.compareTail(t); err != nil {
				return err
			}
		}
		left = left[reply.Answered:]
	}
	return nil
}

func (c comparison) compareTail(t tail) error {
	mine, lead := c.disks.claim(t.Key)
	for _, r := range t.Records {
		if c.Serving() && ais.MapVersion(r.Stamp.MapVersion()) >= c.servingSince || !mine.mayHaveLost(r, c.peer, t.InSync) || !c.disks.kept(r) {
			continue
		}
		missing, err := c.disks.missing(mine, lead, r)
		if err != nil {
			return err
		}
		if missing {
			c.mu.Lock()
			c.doubts = append(c.doubts, Doubt{t.Key.Slot, int(t.Key.Copies), momentOf(r.Stamp)})
			c.mu.Unlock()
		}
	}
	return nil
}
