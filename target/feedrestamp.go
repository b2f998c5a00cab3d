package target

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/space"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/internal/diskset"
	"github.com/ais/ais/target/internal/neighbor"
	"github.com/ais/ais/target/internal/slots"
	"github.com/ais/ais/target/replica"
)

// Readers of a change feed may have passed the position of a record that no home has served. Such a record must get a
// new stamp before it becomes visible.

// needsNewStamps reports whether a store of this home has an uncommitted record of an earlier home in a bucket with a feed.
func (t *Target) needsNewStamps(st *volume.Store, slot ais.Slot, class int) bool {
	if st.SlotDigest(slot, uint8(class)).Count == 0 {
		return false
	}
	uncommitted := map[itemKey]*volume.Item{}
	if neighbor.LogAfter(st, slot, class, st.Stable(slot, uint8(class)), uncommitted) != nil {
		return true
	}
	state := t.slots.At(slot).State()
	l := looking{t: t, since: state.Since}
	for _, it := range uncommitted {
		if t.hasFeed(it.Bucket) && (!state.Ready || !l.ownTenure(it)) {
			return true
		}
	}
	return false
}

// repairWithNewStamp writes an item of a replica to all replicas again. The home never stores it under its old stamp:
// after a crash, the replicas would be equal and nothing would report the repair.
func (t *Target) repairWithNewStamp(ctx context.Context, s *slots.Slot, tn *tenure, mounts []*mount, it *volume.Item, from ais.NodeID) error {
	if from == t.opt.Self {
		return t.writeAnew(ctx, s, tn, mounts, it, false)
	}
	lead, err := t.disks.Lead(s.ID(), tn.Copies())
	if err != nil {
		return err
	}
	reply, err := neighbor.Ask(ctx, t.opt.Peers.Fetch, from, &replica.Fetch{Slot: s.ID(), Items: []volume.Item{*it}, Bytes: neighbor.FetchBytes})
	if err != nil {
		return err
	}
	if len(reply.Records) != 1 {
		return ais.Errorf(ais.Internal, "node %s returned %d of 1 records of slot %d", from, len(reply.Records), s.ID())
	}
	records := reply.Records[0]
	if len(records) == 0 {
		return nil // a later write has replaced it
	}
	if err := diskset.BringPayload(space.Raise(ctx, space.Restore), lead, neighbor.Plain(records), false, t.neighbors.Extents(ctx, from, s.ID())); err != nil {
		return err
	}
	return t.writeAnewFrom(ctx, s, tn, mounts, it, false, func() (*volume.Store, []replica.Record, error) { return lead, records, nil })
}
