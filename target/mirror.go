package target

import (
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/replica"
	"github.com/ais/ais/volume"
)

// When nodes are away and fewer are alive than a bucket has copies, each live replica also writes new records to the
// slot's next mountpaths. Such a mirror holds no older records, which the absent nodes still have. It is never read
// until the slot's first mountpath is lost, and it is dropped when the map settles.

// writeOn returns the mountpaths that get new records of a slot: the local copies, then the mirrors.
func (t *Target) writeOn(m *cmap.Map, slot ais.Slot, copies int) []*mount {
	return t.writeBy(t.ground.Load(), m, slot, copies)
}

func (t *Target) writeBy(g *ground, m *cmap.Map, slot ais.Slot, copies int) []*mount {
	order := g.order(slot)
	if len(order) == 1 {
		return order
	}
	return order[:max(len(t.localsOn(g, m, slot, copies)), min(len(order), 1+copies-m.FewestAlive(m.Version())))]
}

// keptBy is heldBy with the mirrors.
func (t *Target) keptBy(g *ground, m *cmap.Map, slot ais.Slot) []*mount {
	return t.writeBy(g, m, slot, max(1, int(t.classesKnown.Load())))
}

// mirrors reports whether this target writes any mirrors under a map.
func (t *Target) mirrors(m *cmap.Map) bool {
	return len(t.mountsOf(0)) > 1 && m.FewestAlive(m.Version()) < int(t.classesKnown.Load())
}

// Settleable returns the map version at which this target lets the primary settle the map or trim its history, or 0.
// That is WholeUnder, except while mirrors stand in for an absent node: after a disk failure the history must still
// name that node as the source of the older records.
func (t *Target) Settleable() ais.MapVersion {
	whole, m := t.WholeUnder(), t.cluster.Load()
	if t.mirrors(m) && slices.ContainsFunc(m.Members(), func(n *cmap.Node) bool { return n.State != cmap.Alive }) {
		return 0
	}
	return whole
}

// noteMirroring records since when the mirrors have missed no write. t.arranging is held.
func (t *Target) noteMirroring(ctx context.Context) error {
	if !t.mirrors(t.cluster.Load()) || t.opt.Disks.Arrangement().Mirrored != 0 {
		return nil
	}
	return t.opt.Disks.Mirroring(ctx, t.arrangedAt)
}

// runMirrors fills new mirrors after the mountpaths have changed while a node is away.
func (t *Target) runMirrors(ctx context.Context) {
	var filled *ground
	for ctx.Err() == nil {
		changed, m, g := t.news.next(), t.cluster.Load(), t.ground.Load()
		if !t.mirrors(m) {
			filled = nil
		} else if g != filled {
			t.arranging.Lock()
			err := t.noteMirroring(ctx)
			t.arranging.Unlock()
			if err == nil && t.fillMirrors(ctx, m, g) == nil {
				filled = g
			}
			t.pause(ctx, fillLater) // a resilver changes the ground many times a second
			continue
		}
		select {
		case <-changed:
		case <-ctx.Done():
		}
	}
}

// fillMirrors copies the committed records that were written while nodes were away to the mirrors that lack them.
func (t *Target) fillMirrors(ctx context.Context, m *cmap.Map, g *ground) error {
	for _, lead := range t.openStores() {
		for _, held := range lead.HeldSlots() {
			copies := int(held.Copies)
			mounts := t.writeBy(g, m, held.Slot, copies)
			chain := t.placement(m).Groups(held.Slot, copies)
			first := slices.IndexFunc(chain, func(x cmap.Group) bool { return m.FewestAlive(x.Version) < copies })
			if first < 0 || mounts[0].store.Load() != lead {
				continue
			}
			after := ais.MakeStamp(uint16(m.Generation()), uint64(chain[first].Version), 0, 0)
			for _, mirror := range mounts[len(t.localsOn(g, m, held.Slot, copies)):] {
				if err := t.fillMirror(ctx, lead, mirror, &held, after); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

func (t *Target) fillMirror(ctx context.Context, lead *volume.Store, mirror *mount, held *volume.HeldSlot, after ais.Stamp) error {
	to, err := mirror.serving()
	for more := true; more && err == nil; {
		var items []volume.Item
		if items, more, err = lead.Log(held.Slot, held.Copies, after, copyItems); len(items) == 0 {
			break
		}
		after = items[len(items)-1].Modified
		t.turning.Lock() // a settled map must not give up the mirror in between
		if err == nil && slices.Contains(t.writeOn(t.cluster.Load(), held.Slot, int(held.Copies)), mirror) {
			err = t.copyItemsTo(ctx, lead, to, items, false)
		}
		t.turning.Unlock()
	}
	return err
}

// mirroredWitness reports whether the slot's first mountpath was a mirror throughout replica set i of the history.
// It then holds all that the set acknowledged, although an earlier first mountpath is lost.
func (g *ground) mirroredWitness(st *replica.Standing, i int, c replica.Copy) bool {
	began := replica.MomentOf(st.Map.Generation(), st.Chain[i].Version)
	if i == 0 || began <= c.Since || st.Map.FewestAlive(st.Chain[i].Version) >= st.Copies {
		return false
	}
	for _, x := range slices.Concat(g.arrangement.Missed, g.arrangement.Forgotten) {
		if x.Slots.Has(st.Slot) && began <= replica.Moment(x.Since) && (x.Mirrored == 0 || began <= replica.Moment(x.Mirrored)) {
			return false
		}
	}
	return true
}
