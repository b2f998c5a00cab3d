package target

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/internal/neighbor"
	"github.com/ais/ais/target/internal/slots"
)

// mending copies the uncommitted items of a slot, for one copy count, to all of its replicas.
type mending struct {
	t      *Target
	slot   ais.Slot
	tn     *tenure
	mounts []*mount
	from   map[itemKey]ais.NodeID // a member that has listed the item; none if it is here
	quiet  bool                   // the slot is not served yet, so no write is under way
}

// replicate fetches those of the items that are not here, and then sends all of them to the other replicas.
func (m *mending) replicate(ctx context.Context, items []volume.Item) error {
	if !m.quiet {
		return m.replicateBetweenWrites(ctx, items)
	}
	remote := map[ais.NodeID][]volume.Item{}
	for i := range items {
		if id, ok := m.from[neighbor.KeyOf(&items[i])]; ok {
			remote[id] = append(remote[id], items[i])
		}
	}
	for id, listed := range remote {
		if err := m.pull(ctx, id, listed); err != nil {
			return err
		}
	}
	for i := range items {
		if err := m.spread(ctx, &items[i]); err != nil {
			return err
		}
	}
	return nil
}

// replicateBetweenWrites is replicate for a slot that is being served. No request for a key runs between the arrival
// of its item here and that on the last replica.
func (m *mending) replicateBetweenWrites(ctx context.Context, items []volume.Item) error {
	for i := range items {
		if err := m.replicateServed(ctx, items[i]); err != nil {
			return err
		}
	}
	return nil
}

func (m *mending) replicateServed(ctx context.Context, it volume.Item) error {
	from, remote := m.from[neighbor.KeyOf(&it)]
	if !remote {
		return m.spread(ctx, &it)
	}
	return m.t.slots.At(m.slot).BetweenWrites(ctx, slots.Key{Bucket: it.Bucket, Name: it.Name}, func() error {
		if err := m.pullIntact(ctx, from, []volume.Item{it}); err != nil {
			return err
		}
		return m.spread(ctx, &it)
	})
}

// pull fetches the items that a member has listed: all at once, and one by one if it cannot read them all.
func (m *mending) pull(ctx context.Context, from ais.NodeID, items []volume.Item) error {
	if _, err := m.t.neighbors.Pull(ctx, from, m.slot, items, m.mounts, false); !lacking(err) {
		return err
	}
	for i := range items {
		if err := m.pullIntact(ctx, from, items[i:i+1]); err != nil {
			return err
		}
	}
	return nil
}

// pullIntact fetches one item from the member that has listed it or, if it is damaged there, from any other. A member
// lists nothing below its commit watermark, so all are asked, this one too.
func (m *mending) pullIntact(ctx context.Context, from ais.NodeID, item []volume.Item) error {
	_, damage := m.t.neighbors.Pull(ctx, from, m.slot, item, m.mounts, false)
	if !lacking(damage) {
		return damage
	}
	for _, id := range m.tn.Standing().Group() {
		if id == from {
			continue
		}
		gain, err := m.t.neighbors.Pull(ctx, id, m.slot, item, m.mounts, false)
		if err == nil && gain.RecordBytes > 0 { // a member without the item sends nothing
			return nil
		}
		damage = errors.Join(damage, err)
	}
	return damagedRecord{node: from, cause: damage}
}

// spread sends an item to the other replicas. If it is damaged beyond repair, it may be dropped instead.
func (m *mending) spread(ctx context.Context, it *volume.Item) error {
	err := m.t.spread(ctx, m.slot, m.tn, m.mounts, it)
	if !lacking(err) {
		return err
	}
	if dropped, err := m.dropIfAMirrorLacks(ctx, it); dropped {
		return cmp.Or(err, errItemDropped)
	}
	return damagedRecord{node: m.t.opt.Self, cause: err}
}

// errItemDropped ends an attempt whose list of items is outdated.
var errItemDropped = errors.New("a damaged record that was never acknowledged has been dropped")

// damagedRecord is the error for a record that a node cannot read, and that no reachable node has supplied.
type damagedRecord struct {
	node  ais.NodeID
	cause error
}

func (e damagedRecord) Error() string { return fmt.Sprintf("node %s: %v", e.node, e.cause) }
func (e damagedRecord) Unwrap() error { return e.cause }
