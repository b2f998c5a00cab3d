package restorecheck

import (
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/target/replica"
)

// lastCheck looks for records that the target claims and lacks, and for which no peer has a confirmation. They may never
// have been acknowledged, as after an ordinary crash, so the result is a Doubt and not a finding.
type lastCheck struct {
	disks  *Disks
	peer   peer
	before ais.MapVersion // writes of this map and later ones may still be under way
	// late: the target has got its lease, or begun to serve, without the peer. Such a peer may still be in sync, but may
	// be marked down at any moment, so nothing is left to a takeover.
	late   bool
	doubts *doubtQueue

	open []question // of the slots that await a takeover
}

func (c *lastCheck) run(ctx context.Context, since start) error {
	m := c.disks.Map()
	if err := c.ask(ctx, c.questions(m, since)); err != nil {
		return err
	}
	newer := c.disks.Map()
	if newer == m {
		return nil
	}
	// The node may have started with a map from before its last backfill.
	return c.ask(ctx, onlyBackfilled(c.questions(newer, since)))
}

func onlyBackfilled(all []question) []question {
	return slices.DeleteFunc(all, func(q question) bool { return !q.Backfilled })
}

// questions returns one for each slot in which the target shared a replica set with the peer, or has backfilled one.
func (c *lastCheck) questions(m *cmap.Map, since start) (all []question) {
	self := c.disks.Self
	for k := range c.disks.keys {
		h := historyOf(m, k)
		if !h.everMember(self) || !h.everMember(c.peer.id) {
			continue
		}
		backfilled := h.everAbsent(self) && c.disks.local(k).backfilledFrom(c.peer.id)
		if !backfilled && !h.together(self, c.peer.id) {
			continue
		}
		at := since.position(k)
		lagging := at.Watermark != at.Frontier && c.disks.local(k).lags()
		digest, _ := c.disks.digest(k)
		all = append(all, question{At: at, Digest: digest.Sum, Lagging: lagging, Backfilled: backfilled})
	}
	return all
}

// ask sends the questions in as many requests as it takes, and compares the answers.
func (c *lastCheck) ask(ctx context.Context, left []question) error {
	for len(left) > 0 {
		request := lastRequest{Map: c.disks.Map().Version(), Questions: firstOf(left, requestSlots)}
		if c.late {
			request.Map = ^ais.MapVersion(0) // newer than any, so that the peer leaves nothing to a takeover
		}
		reply, err := c.peer.last(ctx, request)
		if err != nil {
			return err
		}
		if reply.Answered <= 0 || reply.Answered > len(request.Questions) {
			return ais.Errorf(ais.Internal, "node %s answered for %d of %d slots", c.peer.id, reply.Answered, len(request.Questions))
		}
		if len(reply.Tails) > 0 {
			if err := c.peer.catchUp(ctx, reply.Index); err != nil {
				return err
			}
		}
		for _, t := range reply.Tails {
			awaits, err := c.compare(t)
			if err != nil {
				return err
			}
			if awaits {
				c.keepOpen(request.Questions, t.Key)
			}
		}
		left = left[reply.Answered:]
	}
	return nil
}

// keepOpen notes the question about a slot, for the next visit. It notes none twice: each would get an answer, and each
// answer would note both again.
func (c *lastCheck) keepOpen(asked []question, k slotKey) {
	for _, q := range asked {
		again := question{At: q.At, Lagging: q.Lagging}
		if q.At.Key == k && !slices.Contains(c.open, again) {
			c.open = append(c.open, again)
		}
	}
}

// compare doubts each map of which the target lacks a record, unless a takeover is to copy that.
func (c *lastCheck) compare(theirs tail) (awaits bool, _ error) {
	k := theirs.Key
	if err := k.validate(); err != nil {
		return false, err
	}
	mine := c.disks.local(k)
	doubted := map[replica.Moment]bool{}
	for _, r := range theirs.Records {
		claimed, ok := mine.atStake(r.Stamp, c.peer.id, c.before)
		if !ok || doubted[claimed] {
			continue
		}
		missing, err := mine.lacks(r)
		switch {
		case err != nil:
			return false, err
		case missing && !c.late && mine.leftToTakeover(r.Stamp, c.peer.id, theirs):
			awaits = true
		case missing:
			doubted[claimed] = true
			c.doubts.add(Doubt{Slot: k.Slot, Copies: int(k.Copies), Map: claimed})
		}
	}
	return awaits, nil
}
