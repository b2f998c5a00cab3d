package target

import (
	"context"
	"errors"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/replica"
	"github.com/ais/ais/volume"
)

// narrowMarks limits the in-sync marks of further local replicas to the copy counts that they hold under m. When the
// history is shortened, such a replica stops getting the records of the counts that other nodes have taken over. The map
// cannot tell that later, and the loss of the first disk would make the old mark that of the whole target.
// It must precede the use of m. t.turning is held.
func (t *Target) narrowMarks(ctx context.Context, m *cmap.Map) error {
	g := t.ground.Load()
	var errs []error
	for _, on := range g.mounts {
		st := on.store.Load()
		if st == nil || len(g.mounts) == 1 {
			continue
		}
		for mark, slots := range t.tooWide(g, m, on, st) {
			errs = append(errs, st.SetMarks(ctx, mark, slots))
			t.marks.Add(1)
		}
	}
	return errors.Join(errs...)
}

// furtherPlace is the place for a new mark of local replica j, of work that began under m. The history may have been shortened since.
func (t *Target) furtherPlace(m *cmap.Map, slot ais.Slot, j int) int {
	place := t.placement(m).LocalPlace(slot, j)
	if last := t.placedBy.Load(); last != nil && last != m {
		place = max(place, last.LocalPlace(slot, t.opt.Self, j))
	}
	return place
}

// tooWide returns the slots whose marks on a mountpath claim too much, by the mark that they should have.
func (t *Target) tooWide(g *ground, m *cmap.Map, on *mount, st *volume.Store) map[volume.Mark]*ais.SlotSet {
	wide := map[volume.Mark]*ais.SlotSet{}
	dropping := m.Settled() > 0 && st.LastSettled() < ais.MapVersion(replica.MomentOf(m.Generation(), m.Settled()))
	for _, slot := range t.scope {
		j := slices.Index(g.order(slot), on)
		if j <= 0 {
			continue
		}
		mark, ok := st.Mark(slot)
		if !ok || g.missedSince(on, slot, 0) {
			continue // the mark of a disk that has returned describes the time before its loss
		}
		place := min(m.LocalPlace(slot, t.opt.Self, j), ais.CopiesMax)
		if dropping {
			place = max(place, t.settledPlace(m, slot, on))
		}
		if int(mark.Above) >= place {
			continue
		}
		if mark.Above = uint8(place); wide[mark] == nil {
			wide[mark] = &ais.SlotSet{}
		}
		wide[mark].Add(slot)
	}
	return wide
}

// widenMarks extends the marks of the disks that have just replaced a lost first one to the copy counts that no bucket has.
// Such a disk lacks no record of those counts, and gets all from now on. Otherwise a later bucket could find no witness.
func (t *Target) widenMarks(ctx context.Context, m *cmap.Map, before *ground, classes []int) {
	t.turning.Lock()
	defer t.turning.Unlock()
	type markOn struct {
		store *volume.Store
		mark  volume.Mark
	}
	g, wider := t.ground.Load(), map[markOn]*ais.SlotSet{}
	for _, slot := range t.scope {
		first := g.order(slot)[0]
		st := first.store.Load()
		if st == nil || first == before.order(slot)[0] {
			continue
		}
		mark, ok := st.Mark(slot)
		marked := replica.Moment(mark.Version).Version()
		if !ok || marked > m.Version() || g.outdated(first, slot, mark) {
			continue
		}
		above := 0
		if marked == m.Version() { // other nodes may have records of a bucket that is new under this map
			above = replica.PlaceOf(t.opt.Self)(cmap.Group{Nodes: m.Group(slot, ais.CopiesMax)})
		}
		for _, c := range classes {
			if c <= int(mark.Above) {
				above = max(above, c)
			}
		}
		if above >= int(mark.Above) {
			continue
		}
		mark.Above = uint8(above)
		key := markOn{st, mark}
		if wider[key] == nil {
			wider[key] = &ais.SlotSet{}
		}
		wider[key].Add(slot)
	}
	for key, slots := range wider {
		if err := key.store.SetMarks(ctx, key.mark, slots); err != nil {
			t.opt.Logger.Warn("cannot mark slots as in sync", "err", err)
		}
		t.marks.Add(1)
	}
}
