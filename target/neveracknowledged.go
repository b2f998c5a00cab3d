package target

import (
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/internal/uncommitted"
	"github.com/ais/ais/target/replica"
	"github.com/ais/ais/target/restorecheck"
)

// A crash can leave a record on only some replicas. If it is damaged there, no takeover can copy it to the others.
// But an in-sync replica that lacks it shows that it was never acknowledged, so it can go.

// withoutUnacknowledged returns those of some unreadable items that are a loss. For any other the target gives up
// being in sync: the takeover then ignores it, and its backfill drops the record. Unlike a drop, that is safe while a
// write of the record is under way.
func (t *Target) withoutUnacknowledged(ctx context.Context, slot ais.Slot, items []volume.Item) (lost []volume.Item, _ error) {
	for _, it := range items {
		if t.committedOnAnyDisk(slot, &it) {
			lost = append(lost, it)
			continue
		}
		home, _ := t.Map().Home(slot)
		mirror := t.mirrorWithout(slot, &it)
		switch {
		case mirror != nil && home == t.opt.Self: // left to dropIfAMirrorLacks
		case !t.inSyncPeerLacks(ctx, slot, it):
			lost = append(lost, it)
		default:
			if err := t.leaveSync(ctx, slot, int(it.Copies)); err != nil {
				return items, err
			}
		}
	}
	return lost, nil
}

func (t *Target) committedOnAnyDisk(slot ais.Slot, it *volume.Item) bool {
	return slices.ContainsFunc(t.disks.Holders(slot), func(on *mount) bool {
		st := on.Store()
		return st != nil && !st.Stable(slot, it.Copies).Less(it.Modified)
	})
}

// fewestCopies returns the copy count for which a replica must be in sync to have all records of an item's key. During a
// conversion, that is not the item's own.
func (t *Target) fewestCopies(it *volume.Item) int {
	return min(int(it.Copies), t.opt.Copies(it.Bucket))
}

// leaveSync withdraws the claim to the present map, so that the slot is backfilled.
func (t *Target) leaveSync(ctx context.Context, slot ais.Slot, copies int) error {
	word, view := t.word(slot, copies)
	if !word.Whole {
		return nil
	}
	present := replica.MomentOf(view.Map.Generation(), view.Map.Version())
	return t.disks.Doubt(ctx, []restorecheck.Doubt{{Slot: slot, Copies: copies, Map: present}})
}

func (t *Target) inSyncPeerLacks(ctx context.Context, slot ais.Slot, it volume.Item) bool {
	m := t.cluster.Load()
	copies := t.fewestCopies(&it)
	for _, id := range m.Group(slot, copies) {
		if id == t.opt.Self {
			continue
		}
		held, err := t.lookLike(ctx, id, slot, copies, m.Version(), &it)
		if err == nil && held.Word.Whole && !uncommitted.HasAsNew(held.Items, &it) {
			return true
		}
	}
	return false
}

// mirrorWithout returns a local store that is in sync and lacks an item, or nil.
func (t *Target) mirrorWithout(slot ais.Slot, it *volume.Item) *volume.Store {
	copies := t.fewestCopies(it)
	view := t.disks.View(slot, int(it.Copies))
	if !view.InSync.Has(copies) || !view.InSync.Has(int(it.Copies)) {
		return nil
	}
	for _, mirror := range view.Readers(copies) {
		held, err := mirror.ItemsLike(*it)
		if err == nil && complete(mirror, it.Bucket) == nil && !uncommitted.HasAsNew(held, it) {
			return mirror
		}
	}
	return nil
}

// dropIfAMirrorLacks gives all of the home's disks the key of an unreadable item as an in-sync one without the item has it.
// A backfill cannot do that, because it only adds what another local disk has.
func (m *mending) dropIfAMirrorLacks(ctx context.Context, it *volume.Item) (dropped bool, _ error) {
	mirror := m.t.mirrorWithout(m.slot, it)
	if mirror == nil || !m.quiet || m.t.committedOnAnyDisk(m.slot, it) {
		return false, nil
	}
	held, err := mirror.NameItems(it.Bucket, it.Name)
	if err != nil {
		return true, err
	}
	others := slices.DeleteFunc(slices.Clone(m.mounts), func(on *mount) bool { return on.Store() == mirror })
	return true, m.t.neighbors.Replace(ctx, m.t.opt.Self, m.slot, others, held, func(store *volume.Store, records [][]byte) error {
		here, err := store.NameItems(it.Bucket, it.Name)
		if err != nil {
			return err
		}
		upTo := it.Modified
		for _, other := range here { // such as the record that closes the upload of a COMMIT
			if upTo.Less(other.Modified) {
				upTo = other.Modified
			}
		}
		if err := m.t.slots.At(m.slot).AssertMayDrop(upTo, m.tn.Standing().Map); err != nil {
			return err
		}
		return store.DropName(ctx, it.Bucket, it.Name, upTo, records)
	})
}
