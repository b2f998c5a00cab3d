package target

import (
	"context"
	"slices"
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/replica"
)

// Disks restored from a snapshot look in sync although they lack acknowledged writes. Each target therefore remembers
// the last records that each peer has stored, and a starting target checks that it still has them.

// confirmedMax is the number of records remembered for each peer. Several are needed to cover all of its disks.
const confirmedMax = 64

type confirmations struct {
	mu sync.Mutex
	by map[ais.NodeID]*confirmedRing
}

type confirmedRing struct {
	records [confirmedMax]replica.SlotStamp
	count   int
}

func (c *confirmations) note(id ais.NodeID, record replica.SlotStamp) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.by == nil {
		c.by = map[ais.NodeID]*confirmedRing{}
	}
	ring := c.by[id]
	if ring == nil {
		ring = &confirmedRing{}
		c.by[id] = ring
	}
	ring.records[ring.count%confirmedMax] = record
	ring.count++
}

// noteCommitted remembers a home's commit watermark if it is the stamp of a record.
func (t *Target) noteCommitted(home ais.NodeID, on *mount, x *replica.SlotStamp) {
	if st := on.store.Load(); st != nil {
		if newest, err := st.Newest(x.Slot, x.Copies); err == nil && newest == x.Stamp {
			t.confirmed.note(home, *x)
		}
	}
}

// Confirmed returns the last committed records that a peer is known to have stored.
func (t *Target) Confirmed(id ais.NodeID) []replica.SlotStamp {
	t.confirmed.mu.Lock()
	defer t.confirmed.mu.Unlock()
	if ring := t.confirmed.by[id]; ring != nil {
		return slices.Clone(ring.records[:min(ring.count, confirmedMax)])
	}
	return nil
}

// LostConfirmed reports whether a slot that is marked as in sync lacks one of the records that peers got from Confirmed.
func (t *Target) LostConfirmed(records []replica.SlotStamp) bool {
	return slices.ContainsFunc(records, func(x replica.SlotStamp) bool {
		first := t.mountsOf(x.Slot)[0]
		st := first.store.Load()
		if st == nil {
			return false
		}
		c := t.copyOn(first, st, x.Slot)
		if c.Whole == 0 || c.Above >= x.Copies || t.opt.leastRewritten(ais.MapVersion(x.Stamp.MapVersion()), ^ais.MapVersion(0)) < int(x.Copies) ||
			ais.MapVersion(x.Stamp.MapVersion()) < t.cluster.Load().Settled() { // it may have been given up since
			return false
		}
		return !slices.ContainsFunc(countList(st.HeldCounts()), func(class int) bool {
			newest, err := st.Newest(x.Slot, uint8(class))
			return err != nil || !newest.Less(x.Stamp) || !st.Stable(x.Slot, uint8(class)).Less(x.Stamp)
		})
	})
}

// Restored declares that the disks may lack writes made under maps up to a version. Every slot is then compared in
// full with the other replicas, and the local records count only where no other replica is left. Call it before Run.
func (t *Target) Restored(ctx context.Context, upTo ais.MapVersion) error {
	t.arranging.Lock()
	defer t.arranging.Unlock()
	if err := t.opt.Disks.Restored(ctx, ais.MapVersion(replica.MomentOf(t.cluster.Load().Generation(), upTo))); err != nil {
		return err
	}
	t.rearrange(t.mounts())
	return nil
}

// restoredAt returns the map up to which marks are invalid because of a restore, or 0.
func (g *ground) restoredAt() (at ais.MapVersion) {
	for _, x := range g.arrangement.Forgotten {
		if x.Restored {
			at = max(at, x.Since)
		}
	}
	return at
}
