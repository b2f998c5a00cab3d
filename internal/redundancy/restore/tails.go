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
	if len(q.Digests) > 0 && len(q.Digests) != len(q.Positions) {
		return reply, ais.Errorf(ais.Invalid, "request has %d digests for %d slots", len(q.Digests), len(q.Positions))
	}
	current, left := l.disks.Map().Version() >= q.Map, tailRecords
	for i, at := range q.Positions {
		if at.Key.Copies == 0 || at.Key.Copies > ais.CopiesMax {
			return reply, ais.Errorf(ais.Invalid, "request has invalid copy count %d", at.Key.Copies)
		}
		var t tail
		if len(q.Digests) > 0 {
			t, err = l.disks.originals(from, at, q.Digests[i])
		} else {
			t, err = l.disks.tail(from, at, current)
		}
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
		records, err := d.lastRecords(lead, at, after, func(r record) bool { return mine.setOf(r.Stamp) == i })
		if err != nil {
			return t, err
		}
		t.Records = append(t.Records, records...)
	}
	return t, nil
}

// lastRecords lists a page of the records after a stamp. One is not enough: the peer may have replaced it since.
func (d *Disks) lastRecords(lead Store, at position, after ais.Stamp, wanted func(record) bool) ([]record, error) {
	items, more, err := lead.Log(at.Key.Slot, at.Key.Copies, after, pageRecords)
	if more && err == nil && after.Less(at.Frontier) { // the peer may have all of that page
		first := slices.DeleteFunc(items, func(it volume.Item) bool { return at.Frontier.Less(it.Modified) })
		items, _, err = lead.Log(at.Key.Slot, at.Key.Copies, at.Frontier, pageRecords)
		items = append(first, items...)
	}
	return slices.DeleteFunc(recordsOf(items), func(r record) bool { return !wanted(r) || !d.kept(r) }), err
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

// findDoubts notes the records that only a peer has which is not in sync: nobody knows whether they were acknowledged.
// It also notes those that a backfill has copied, and that are missing.
func (c comparison) findDoubts(ctx context.Context) error {
	if err := c.askTails(ctx, c.shared(), nil, c.compareTail); err != nil {
		return err
	}
	positions, digests := c.copies()
	return c.askTails(ctx, positions, digests, c.compareOriginals)
}

func (c comparison) askTails(ctx context.Context, left []position, digests [][2]uint64, compare func(tail) error) error {
	for len(left) > 0 {
		q := tailsRequest{c.disks.Map().Version(), left[:min(len(left), summarySlots)], digests[:min(len(digests), summarySlots)]}
		reply, err := call(ctx, tailsCall, c.Network, c.peer, q, compareTimeout)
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
			if err := compare(t); err != nil {
				return err
			}
		}
		left, digests = left[reply.Answered:], digests[min(len(digests), reply.Answered):]
	}
	return nil
}

func (c comparison) compareTail(t tail) error {
	mine, lead := c.disks.claim(t.Key)
	for _, r := range t.Records {
		if c.Serving() && ais.MapVersion(r.Stamp.MapVersion()) >= c.servingSince || !mine.mayHaveLost(r, c.peer, t.InSync) || !c.disks.kept(r) {
			continue
		}
		if _, err := c.doubtIfMissing(mine, lead, r, Doubt{t.Key.Slot, int(t.Key.Copies), momentOf(r.Stamp)}); err != nil {
			return err
		}
	}
	return nil
}

func (c comparison) doubtIfMissing(mine claim, lead Store, r record, doubt Doubt) (missing bool, err error) {
	if missing, err = c.disks.missing(mine, lead, r); missing {
		c.mu.Lock()
		defer c.mu.Unlock()
		c.doubts = append(c.doubts, doubt)
	}
	return missing, err
}
