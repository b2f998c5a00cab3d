package target

import (
	"context"
	"slices"
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/replica"
	"github.com/ais/ais/volume"
)

// marking gathers slots that have become whole.
type marking struct {
	t     *Target
	m     *cmap.Map
	mu    sync.Mutex
	slots ais.SlotSet
	since map[ais.Slot]ais.Stamp // of the home's: in which tenure it was filled
	above map[ais.Slot]int       // up to which count of copies nobody knows any more what it held; not there: all is known
	// ground is that of the fill's beginning: of a slot that others hold now nothing is known.
	ground *ground
	// lost is what stores had lost of the slots when the fill began, by slot and mountpath: of a slot of which more was
	// lost since, what was filled may be gone again.
	lost map[ais.Slot][]ais.MapVersion
	n    int
}

func newMarking(t *Target, m *cmap.Map, lacking *ais.SlotSet) *marking {
	k := &marking{t: t, m: m, since: map[ais.Slot]ais.Stamp{}, above: map[ais.Slot]int{}, ground: t.ground.Load(), lost: map[ais.Slot][]ais.MapVersion{}}
	for slot := range lacking.All() {
		k.lost[slot] = t.lostOf(slot)
	}
	return k
}

// lostOf is up to which map something may be lost of a slot, on each of its mountpaths.
func (t *Target) lostOf(slot ais.Slot) (lost []ais.MapVersion) {
	for _, mount := range t.heldOn(t.cluster.Load(), slot) {
		v := ^ais.MapVersion(0)
		if st := mount.store.Load(); st != nil {
			v = st.Since(slot)
		}
		lost = append(lost, v)
	}
	return lost
}

func (k *marking) add(ctx context.Context, slot ais.Slot, since ais.Stamp, above int) {
	k.mu.Lock()
	k.slots.Add(slot)
	if k.since[slot] = since; above > 0 {
		k.above[slot] = above
	}
	k.n++
	full := k.n%marksEvery == 0 && k.n < 4*marksEvery || k.n%(16*marksEvery) == 0
	k.mu.Unlock()
	if full {
		k.flush(ctx)
	}
}

// flush writes the marks. Whatever is marked is durable here, as of the map.
func (k *marking) flush(ctx context.Context) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.slots.Count() == 0 {
		return
	}
	t := k.t
	t.untaken.marking.Add(1)
	defer t.untaken.marking.Add(-1)
	k.write(ctx)
	t.fills.done(k.slots.Count())
	t.marks.Add(1)
	t.recovered(ctx, &k.slots)
	classes := t.classes()
	for slot := range k.slots.All() {
		t.advance(slot, classes, k.since[slot])
	}
	clear(k.since)
	clear(k.above)
	k.slots, k.n = ais.SlotSet{}, 0
}

// write marks the slots that are still where they were filled. No slot switches its mountpath meanwhile: the resilver would
// carry the mark to the new one without the last records, or leave it behind without any.
func (k *marking) write(ctx context.Context) {
	t := k.t
	t.turning.Lock()
	defer t.turning.Unlock()
	g, most := t.ground.Load(), t.copiesMost()
	if g.arrangement.Epoch != k.ground.arrangement.Epoch {
		return // a slot may have been filled on the disk that was lost, and be back where the pass found it
	}
	type markOn struct {
		mount *mount
		above int
	}
	sets := map[markOn]*ais.SlotSet{}
	for slot := range k.slots.All() {
		index := replica.PlaceOf(t.opt.Self)(cmap.Group{Nodes: k.m.Group(slot, ais.CopiesMax)})
		lost, locals := t.lostOf(slot), t.localsOn(g, k.m, slot, most)
		if !slices.Equal(t.localsOn(k.ground, k.m, slot, most), locals) {
			continue
		}
		for j, mount := range locals {
			if j >= len(lost) || j >= len(k.lost[slot]) || lost[j] != k.lost[slot][j] {
				continue
			}
			above := index
			if j > 0 {
				above = max(index, t.furtherPlace(k.m, slot, j))
			}
			if above = max(above, k.above[slot]); k.says(slot, j, mount, above) || k.awaitsMerge(slot, mount) {
				continue
			}
			key := markOn{mount, above}
			if sets[key] == nil {
				sets[key] = &ais.SlotSet{}
			}
			sets[key].Add(slot)
		}
	}
	moment := ais.MapVersion(replica.MomentOf(k.m.Generation(), k.m.Version()))
	for key, slots := range sets {
		st, err := key.mount.serving()
		if err == nil {
			err = st.SetMarks(context.WithoutCancel(ctx), volume.Mark{Version: moment, Above: uint8(key.above)}, slots)
		}
		if err != nil {
			t.opt.Logger.Warn("cannot mark slots as in sync", "mountpath", key.mount.path.Dir, "err", err)
		}
	}
}

// says reports whether the mark of local copy j says already that it is whole for counts of copies above one. It stays then: it may
// speak for smaller counts, too, and nobody but this target may know what a group of before had of those.
func (k *marking) says(slot ais.Slot, j int, on *mount, above int) bool {
	st := on.store.Load()
	return st != nil && k.t.mountReach(k.m, k.t.placement(k.m).Groups(slot, ais.CopiesMax), slot, j, on, st) <= above
}

// awaitsMerge reports whether a mountpath has returned with a mark for counts that this backfill could not fill. That mark
// must stay: after the merge it is the only proof that the target has those records.
func (k *marking) awaitsMerge(slot ais.Slot, on *mount) bool {
	st := on.store.Load()
	if st == nil {
		return false
	}
	mark, ok := st.Mark(slot)
	return ok && int(mark.Above) < k.above[slot] && k.ground.missedSince(on, slot, 0)
}
