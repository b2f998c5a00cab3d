package target

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/invariant"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/internal/neighbor"
	"github.com/ais/ais/target/internal/uncommitted"
	"github.com/ais/ais/target/replica"
)

// healPatience bounds how long a reader waits until what is damaged here has come from another copy.
const healPatience = 10 * time.Second

// healRounds is how often each holder is asked before an item counts as lost. A repair replaces only known damage, and
// the repair of an extent may be the first to find that the record which names it is damaged too.
const healRounds = 2

// hurtsMax bounds the slots that wait to be healed because a read has met damage. Of more the next read, or an inspection, sees
// to it.
const hurtsMax = 64

// hurt is a name of which a mountpath cannot read all.
type hurt struct {
	on   *mount
	slot ais.Slot
}

// healLater hands a slot to runHeal, unless hurtsMax wait already.
func (t *Target) healLater(on *mount, slot ais.Slot) {
	select {
	case t.hurts <- hurt{on, slot}:
	default:
	}
}

// healForHome has a slot healed in which another node has met damage, if that is its home, whose takeover may wait for it.
// Any other node could be healing itself, and the two would keep each other busy.
func (t *Target) healForHome(from ais.NodeID, slot ais.Slot, err error) {
	home, _ := t.Map().Home(slot)
	if from != home || from == t.opt.Self || !ais.IsKind(err, ais.Corrupt) {
		return
	}
	for _, on := range t.disks.Holders(slot) {
		t.healLater(on, slot)
	}
}

// runHeal heals what reads have found damaged.
func (t *Target) runHeal(ctx context.Context) {
	for {
		select {
		case h := <-t.hurts:
			if _, err := t.healRead(ctx, h.on, h.slot); err != nil && ctx.Err() == nil {
				t.opt.Logger.Warn("cannot repair damaged data from another replica yet", "mountpath", h.on.Path.Dir, "slot", h.slot, "err", err)
			}
		case <-ctx.Done():
			return
		}
	}
}

// healed reports whether an operation that found damage may be tried again: what was damaged may have come from another copy.
func (t *Target) healed(ctx context.Context, o *operation, err error) bool {
	if !ais.IsKind(err, ais.Corrupt) {
		return false
	}
	on := t.mountOf(o.lead)
	if on == nil {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, healPatience)
	defer cancel()
	_, _ = t.healRead(ctx, on, o.s.ID()) // the next attempt tells: runHeal or another reader may have been faster
	return ctx.Err() == nil
}

// mountOf returns the mountpath of a store, or nil if that is out of service.
func (t *Target) mountOf(st *volume.Store) *mount {
	for _, m := range t.disks.Disks() {
		if m.Store() == st {
			return m
		}
	}
	return nil
}

// withRepair calls send, which reads records of a slot for other replicas. While that meets damage that can be repaired
// soon, it repairs the disks and calls send again.
func (t *Target) withRepair(ctx context.Context, slot ais.Slot, mounts []*mount, send func() error) error {
	err := send()
	if !lacking(err) {
		return err
	}
	healing, cancel := context.WithTimeout(ctx, neighbor.StateTimeout) // takeovers wait, and a holder may be down
	defer cancel()
	for again := true; again && lacking(err); {
		again = t.healAll(healing, slot, mounts)
		err = send() // also if nothing was repaired, because runHeal may have been faster
	}
	return err
}

// healAll reports whether it has repaired something before ctx ended. After that, runHeal continues.
func (t *Target) healAll(ctx context.Context, slot ais.Slot, mounts []*mount) bool {
	total := 0
	for _, on := range mounts {
		healed, _ := t.healRead(ctx, on, slot) // the caller's next attempt tells
		total += healed
		if ctx.Err() != nil {
			t.healLater(on, slot)
		}
	}
	return total > 0 && ctx.Err() == nil
}

// healRead is heal because of a read, not of an inspection.
func (t *Target) healRead(ctx context.Context, on *mount, slot ais.Slot) (healed int, err error) {
	healed, _, err = t.heal(ctx, on, slot)
	t.inspected.of(on.Path.ID, func(x *inspectedMount) {
		x.found, x.repaired = x.found+int64(healed), x.repaired+int64(healed)
	})
	return healed, err
}

// heal puts in the place of what a mountpath holds of a slot, and cannot read, what another copy has: another mountpath of this
// target, or whoever was in a group of the slot since the settled map. left is what nobody has. The error says who could not be
// asked: then it is not known what is left.
func (t *Target) heal(ctx context.Context, on *mount, slot ais.Slot) (healed int, left []volume.Item, err error) {
	st, err := on.Serving()
	if err != nil {
		return 0, nil, err
	}
	left, err = st.LostItems(slot)
	if err != nil || len(left) == 0 {
		return 0, nil, err
	}
	defer st.FlushSoon() // after a crash, damage that the index has not recorded counts as a loss of unknown records
	lost := len(left)
	stillLost := stillLostOf(st, slot, left)
	var silent error
	for round := 0; round < healRounds && silent == nil; round++ {
		for _, from := range t.holders(slot, left) {
			if err := t.healBy(ctx, from, slot, on, left); err != nil {
				silent = errors.Join(silent, err)
			}
			if left, err = stillLost(); err != nil {
				return lost, nil, err
			}
			if len(left) == 0 {
				invariant.Mark(t.opt.Logger, invariant.Event{Step: invariant.RecordRepaired})
				return lost, nil, nil
			}
		}
	}
	for i := range left {
		switch left[i].Kind {
		case volume.ItemMarker, volume.ItemTombstone, volume.ItemClosed:
			if silent != nil {
				continue
			}
			if err := st.Restate(ctx, left[i]); err != nil {
				return lost - len(left), left, err
			}
		default: // also after an error: a record in a freed set is unavailable for ever
			t.pullNewer(ctx, slot, on, &left[i])
			if silent == nil {
				t.healRestamped(ctx, slot, on, left[i])
			}
		}
	}
	left, err = stillLost()
	healed = lost - len(left)
	if err == nil {
		left, err = t.withoutUnacknowledged(ctx, slot, left)
	}
	if err == nil && len(left) > 0 {
		err = silent
	}
	return healed, left, err
}

// stillLostOf returns a function that lists which of some items cannot be read yet. It leaves out the damage that readers
// find meanwhile: no replica was asked for that, so it must not be reported as beyond repair.
func stillLostOf(st *volume.Store, slot ais.Slot, items []volume.Item) func() ([]volume.Item, error) {
	key := func(it volume.Item) itemKey { return neighbor.KeyOf(&it) }
	asked := map[itemKey]bool{}
	for _, it := range items {
		asked[key(it)] = true
	}
	return func() ([]volume.Item, error) {
		now, err := st.LostItems(slot)
		return slices.DeleteFunc(now, func(it volume.Item) bool { return !asked[key(it)] }), err
	}
}

// pullNewer fetches what in-sync replicas have in place of a record that none of them could supply. It leaves out
// uncommitted records, which a home may serve only after it has sent them to all replicas.
func (t *Target) pullNewer(ctx context.Context, slot ais.Slot, on *mount, it *volume.Item) {
	m, copies := t.cluster.Load(), t.opt.Copies(it.Bucket)
	for _, id := range slices.DeleteFunc(slices.Clone(m.Group(slot, copies)), func(id ais.NodeID) bool { return id == t.opt.Self }) {
		if held, err := t.lookLike(ctx, id, slot, copies, m.Version(), it); err == nil && held.Word.Whole {
			newer := slices.DeleteFunc(held.Items, func(x volume.Item) bool { return !it.Modified.Less(x.Modified) || held.Word.Stable.Less(x.Modified) })
			for _, stage := range uncommitted.Stages(newer) {
				if _, err := t.neighbors.Pull(ctx, id, slot, stage, []*mount{on}, true); err != nil {
					break // the caller looks at what is left
				}
			}
		}
	}
}

// healRestamped restores an entry from a copy with another version stamp, if its own head proves that they are equal.
func (t *Target) healRestamped(ctx context.Context, slot ais.Slot, on *mount, it volume.Item) {
	st := on.Store()
	if st == nil || it.Kind != volume.ItemEntry {
		return
	}
	for _, from := range t.holders(slot, []volume.Item{it}) {
		other, err := t.fetchRestamped(ctx, from, slot, it)
		if err != nil || !st.WasRecord(it, other.asLocal) {
			continue
		}
		if t.neighbors.RepairExtents(ctx, from, slot, it, []replica.Record{other.asLocal}, on) == nil {
			return // otherwise the caller looks at what is left
		}
	}
}

// holders are the targets that may have what a mountpath has lost of a slot: first this one, with its other mountpaths.
func (t *Target) holders(slot ais.Slot, lost []volume.Item) (nodes []ais.NodeID) {
	if len(t.disks.Holders(slot)) > 1 {
		nodes = append(nodes, t.opt.Self)
	}
	copies := 1
	for i := range lost {
		copies = max(copies, int(lost[i].Copies))
	}
	m := t.cluster.Load()
	for _, g := range slices.Backward(t.standingOf(m, slot, copies).Chain) {
		for _, id := range g.Nodes {
			if _, member := m.Node(id); member && id != t.opt.Self && !slices.Contains(nodes, id) {
				nodes = append(nodes, id)
			}
		}
	}
	return nodes
}

// healBy brings what a target has of some lost items.
func (t *Target) healBy(ctx context.Context, id ais.NodeID, slot ais.Slot, on *mount, items []volume.Item) error {
	st, err := on.Serving()
	if err != nil {
		return err
	}
	intact, err := st.WithIntactRecords(items) // first, so that no repaired record is read again
	if err != nil {
		return err
	}
	if err := t.healRecordsBy(ctx, id, slot, on, items); err != nil {
		return err
	}
	return t.healExtentsBy(ctx, id, slot, on, intact)
}

// healRecordsBy brings items with their extents: all at once, and one by one if the target cannot give them all.
func (t *Target) healRecordsBy(ctx context.Context, id ais.NodeID, slot ais.Slot, on *mount, items []volume.Item) error {
	if err := t.neighbors.Repair(ctx, id, slot, items, on); err == nil || ctx.Err() != nil {
		return err
	}
	var silent error
	for i := range items {
		if err := t.neighbors.Repair(ctx, id, slot, items[i:i+1], on); err != nil && !lacking(err) {
			silent = ais.Errorf(ais.KindOf(err), "node %s: %w", id, err)
		}
	}
	return silent
}

// healExtentsBy brings the lost extents of items whose records are intact here. Extents belong to a write, so a
// target has them even if its record has another version stamp.
func (t *Target) healExtentsBy(ctx context.Context, id ais.NodeID, slot ais.Slot, on *mount, items []volume.Item) error {
	for _, it := range items {
		_, records, err := readRecords(ctx, []*mount{on}, &it, false)
		if err != nil || len(records) == 0 {
			continue
		}
		err = t.neighbors.RepairExtents(ctx, id, slot, it, records, on)
		if err != nil && !lacking(err) {
			return ais.Errorf(ais.KindOf(err), "node %s: %w", id, err)
		}
	}
	return nil
}

// lacking reports whether an error says that a copy has not what it was asked for, or has it damaged.
func lacking(err error) bool { return ais.IsKind(err, ais.Corrupt) || ais.IsKind(err, ais.NotFound) }
