package target

import (
	"context"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/volume"
)

// shift is the move of a slot from the mountpaths on which it lies to those on which it is to lie.
//
// It is copied while it is read and written; then, for a moment, nobody writes it (slotState.shift): what is new is copied,
// the new places are marked, the set notes the move, readers are turned over, and the old places give the slot up. Each
// step is durable before the next. A crash leaves one place that the set names and that has everything; what lies elsewhere
// is given up at the next start.
type shift struct {
	m       *cmap.Map
	classes []int // the counts of copies that buckets have
	slot    ais.Slot
	s       *slotState
	from    []*mount // the local copies now, in their order
	to      []*mount // and then
	places  []int    // of each local copy among all copies of the slot
	lacks   []lack
	// back: mountpaths that are back hold something of the slot that nobody else here has. What they hold is brought
	// together with what came since.
	back   bool
	merged map[brought]merged // of back slots
	had    ais.MapVersion     // of back slots: since when the first new place had lost nothing, before anything was brought
}

// mostOf is the highest of some counts of copies, at least 1.
func mostOf(classes []int) int {
	if n := len(classes); n > 0 {
		return classes[n-1]
	}
	return 1
}

// lack is what a mountpath has yet to get: the slot for one count of copies.
type lack struct {
	to    *mount
	class int
}

// brought is one way of what is brought together: from where, to where, and for which count of copies.
type brought struct {
	from *volume.Store
	lack
}

// plan finds out what is to be done for a slot to lie where it is to lie; nil if it cannot move now: what is not whole here
// is filled first, and what this target holds for others is left alone until they are settled.
func (t *Target) plan(m *cmap.Map, g *ground, slot ais.Slot, classes []int) *shift {
	x := &shift{m: m, classes: classes, slot: slot, s: t.slots.at(slot)}
	most := mostOf(classes)
	now, aim := g.order(slot), g.aim.of(slot)
	n := 1
	for n < max(len(now), len(aim)) && t.placement(m).LocalPlace(slot, n) < most {
		n++
	}
	x.from, x.to, x.places = now[:min(n, len(now))], aim[:min(n, len(aim))], t.placesOf(m, slot, n)
	back, missing := 0, 0
	for _, missed := range g.back() {
		if missed.Slots.Has(slot) {
			back++
		}
	}
	for _, missed := range g.arrangement.Missed {
		if missed.Slots.Has(slot) {
			missing++
		}
	}
	if x.back = back > 0; x.back && missing > back {
		return nil // only together all of it is there
	}
	x.s.mu.Lock()
	t.refresh(x.s)
	index := t.index(x.s)
	whole := m.Settled() == m.Version()
	if index < most {
		// What it has held for others, since the settled map, it alone may know.
		whole = !t.lacks(x.s, classes) && (whole || index <= x.places[0])
	}
	x.s.mu.Unlock()
	if !x.back && !whole || t.incomplete(g.mounts, 0) {
		return nil
	}
	x.lacks = t.lacksOf(x)
	return x
}

// lacksOf finds what the new places of a slot have yet to get, by the counts of copies of which there is anything now.
func (t *Target) lacksOf(x *shift) (lacks []lack) {
	counts := t.heldCounts(x.slot)
	for j, to := range x.to {
		k := slices.Index(x.from, to)
		for class := x.places[j] + 1; class <= ais.CopiesMax; class++ {
			if counts&(1<<class) != 0 && (k < 0 || class <= x.places[k]) {
				lacks = append(lacks, lack{to, class})
			}
		}
	}
	return lacks
}

// there reports whether the new places hold what the old one does, and nothing else: mostly because there is nothing.
func (x *shift) there() bool {
	lead := x.from[0].store.Load()
	if lead == nil {
		return false
	}
	for _, to := range x.to {
		st := to.store.Load()
		if st == nil {
			return false
		}
		for class := 1; class <= ais.CopiesMax; class++ {
			if (lead.HeldCounts()|st.HeldCounts())&(1<<class) != 0 && !sameDigest(lead, st, x.slot, class) {
				return false
			}
		}
	}
	return true
}

// bringOver copies what the new places lack, while the slot is in use.
func (t *Target) bringOver(ctx context.Context, x *shift) error {
	if x.back {
		return t.bringTogether(ctx, x)
	}
	lead, err := x.from[0].serving()
	if err != nil {
		return err
	}
	for _, l := range x.lacks {
		st, err := l.to.serving()
		if err != nil {
			return err
		}
		if err := t.copySlot(ctx, lead, st, x.slot, l.class); err != nil {
			return err
		}
	}
	return nil
}

// cleanNewPlaces must precede the copying of a slot.
func (t *Target) cleanNewPlaces(ctx context.Context, x *shift) error {
	for _, to := range x.to {
		if !x.back && !slices.Contains(x.from, to) {
			if err := t.cleanFor(ctx, x, to); err != nil {
				return err
			}
		}
	}
	return nil
}

// cleanFor gives up what is left of a slot on a mountpath that is to get it, unless it is what is to come.
func (t *Target) cleanFor(ctx context.Context, x *shift, to *mount) error {
	lead, err := x.from[0].serving()
	if err != nil {
		return err
	}
	st, err := to.serving()
	if err != nil {
		return err
	}
	same := true
	for class := 1; class <= ais.CopiesMax; class++ {
		if st.HeldCounts()&(1<<class) != 0 && st.SlotDigest(x.slot, uint8(class)).Count > 0 && !sameDigest(lead, st, x.slot, class) {
			same = false
		}
	}
	if same {
		return nil
	}
	one := &ais.SlotSet{}
	one.Add(x.slot)
	return st.GiveUp(ctx, one, nil, t.clock.Moment())
}

// bringTogether joins what a mountpath that is back held of a slot with what has come since: on the newer of the two, put if
// newer. Where the slot is to lie on the one that is back, the little that is new goes there.
func (t *Target) bringTogether(ctx context.Context, x *shift) error {
	if x.merged == nil {
		first, err := x.to[0].serving()
		if err != nil {
			return err
		}
		x.merged, x.had = map[brought]merged{}, first.Since(x.slot)
	}
	for _, pair := range t.together(x) {
		for class := 1; class <= ais.CopiesMax; class++ {
			if pair.from.HeldCounts()&(1<<class) == 0 {
				continue
			}
			if err := t.merge(ctx, x, brought{pair.from, lack{pair.to, class}}); err != nil {
				return err
			}
		}
	}
	return nil
}

// joining is one step of bringing a slot together.
type joining struct {
	from *volume.Store
	to   *mount
}

// together says what goes where: from those on which the slot lies now to those on which it is to lie, and from all that are
// back and on which it is not.
func (t *Target) together(x *shift) (steps []joining) {
	sources := slices.Clone(x.from)
	for _, missed := range t.ground.Load().back() {
		if m := t.ground.Load().mountOf(missed.Mountpath); missed.Slots.Has(x.slot) && !slices.Contains(sources, m) {
			sources = append(sources, m)
		}
	}
	for _, to := range x.to {
		for _, from := range sources {
			if st := from.store.Load(); st != nil && from != to {
				steps = append(steps, joining{st, to})
			}
		}
	}
	return steps
}

// shiftPatience is how long writers may keep a slot where it is, once it is to change its mountpath.
const shiftPatience = 100 * time.Millisecond

// shiftTogether has slots change their mountpaths, and gives how many did. Of the others some are written to, or it is not
// known any more that all is there: they are tried again.
func (t *Target) shiftTogether(ctx context.Context, batch []*shift) int {
	if len(batch) == 0 || ctx.Err() != nil {
		return 0
	}
	t.arranging.Lock()
	defer t.arranging.Unlock()
	gate := make(chan struct{})
	defer close(gate)
	batch = t.holdStill(ctx, batch, gate)
	defer func() {
		for _, x := range batch {
			x.s.mu.Lock()
			x.s.shift = nil
			x.s.mu.Unlock()
		}
	}()
	t.turning.Lock()
	defer t.turning.Unlock()
	all, slots := []*shift(nil), &ais.SlotSet{}
	for _, x := range batch {
		if err := t.finish(ctx, x); err != nil {
			t.resilver.failed(x.slot, err)
			t.opt.Logger.Debug("cannot move a slot to its mountpath yet", "slot", x.slot, "err", err)
			continue
		}
		all = append(all, x)
		slots.Add(x.slot)
	}
	if len(all) == 0 {
		return 0
	}
	gains := t.gainsOf(all)
	err := t.markMoved(ctx, all)
	if err == nil {
		err = t.opt.Disks.Moved(context.WithoutCancel(ctx), t.ground.Load().arrangement, slots)
	}
	for _, missed := range t.ground.Load().back() {
		both := &ais.SlotSet{}
		for w := range both {
			both[w] = missed.Slots[w] & slots[w]
		}
		if err == nil && both.Count() > 0 {
			err = t.opt.Disks.Returned(context.WithoutCancel(ctx), missed.Mountpath, both)
		}
	}
	if err != nil {
		t.resilver.failed(all[0].slot, err)
		t.opt.Logger.Error("cannot switch copied slots to their new mountpath", "slots", len(all), "err", err)
		return 0
	}
	t.switching.Lock()
	t.rearrange(t.mounts())
	t.switching.Unlock()
	t.regained.add(gains)
	t.arrangedAt = t.clock.Moment()
	t.leaveOld(context.WithoutCancel(ctx), all)
	t.resilver.moved(slots)
	return len(all)
}

// holdStill keeps everybody from writing slots, and gives those at which nothing is under way.
func (t *Target) holdStill(ctx context.Context, batch []*shift, gate chan struct{}) (idle []*shift) {
	g := t.ground.Load()
	for _, x := range batch {
		x.s.mu.Lock()
		if x.s.shift == nil && slices.Equal(g.order(x.slot)[:len(x.from)], x.from) && slices.Equal(g.aim.of(x.slot)[:len(x.to)], x.to) {
			x.s.shift = gate
			idle = append(idle, x)
		}
		x.s.mu.Unlock()
	}
	end := time.Now().Add(shiftPatience)
	for _, x := range idle {
		for !t.rests(x) && time.Now().Before(end) && ctx.Err() == nil {
			t.pause(ctx, time.Millisecond)
		}
	}
	return slices.DeleteFunc(idle, func(x *shift) bool {
		if t.rests(x) {
			return false
		}
		x.s.mu.Lock()
		x.s.shift = nil
		x.s.mu.Unlock()
		return true
	})
}

// rests reports whether nothing is under way at a slot, and it is as it was when it was copied.
func (t *Target) rests(x *shift) bool {
	x.s.mu.Lock()
	defer x.s.mu.Unlock()
	t.refresh(x.s)
	home, _ := x.s.home()
	if x.s.m != x.m || home == t.opt.Self && !x.s.ready || x.s.staged > 0 || len(x.s.writes)+len(x.s.received)+x.s.anew > 0 || x.s.busy() {
		return false
	}
	return x.back || t.index(x.s) >= mostOf(x.classes) || !t.lacks(x.s, x.classes)
}

// finish copies what is new, now that nobody writes the slot, and makes sure that all is there.
func (t *Target) finish(ctx context.Context, x *shift) error {
	if x.back {
		return t.bringTogether(ctx, x)
	}
	lead, err := x.from[0].serving()
	if err != nil {
		return err
	}
	x.lacks = t.lacksOf(x) // the first object of a disk may have come since it was planned
	for _, l := range x.lacks {
		st, err := l.to.serving()
		if err != nil {
			return err
		}
		if err := t.copySlot(ctx, lead, st, x.slot, l.class); err != nil {
			return err
		}
		if !sameDigest(lead, st, x.slot, l.class) {
			return ais.Errorf(ais.Unavailable, "slot %d differs between mountpaths %s and %s", x.slot, l.to.path.Dir, x.from[0].path.Dir)
		}
	}
	for class := 1; class <= ais.CopiesMax; class++ {
		stable := lead.Stable(x.slot, uint8(class))
		x.s.mu.Lock()
		if v := t.stableAtHome(lead, x.slot, class); stable.Less(v) {
			stable = v
		}
		x.s.mu.Unlock()
		if !stable.IsZero() {
			t.setStable(x.to, x.slot, uint8(class), stable)
		}
	}
	return nil
}

// markMoved marks slots on their new places as they are marked on the old ones. A slot that was brought together is whole
// if nobody else was ever to hold it; else it is filled from the others, and lacks little.
func (t *Target) markMoved(ctx context.Context, all []*shift) error {
	type markOn struct {
		mount *mount
		mark  volume.Mark
	}
	sets := map[markOn]*ais.SlotSet{}
	for _, x := range all {
		lead, err := x.from[0].serving()
		if err != nil {
			return err
		}
		mark, ok := lead.Mark(x.slot)
		if x.back {
			mark, ok = t.markTogether(x)
		}
		if !ok {
			continue
		}
		for j, to := range x.to {
			k := markOn{to, volume.Mark{Version: mark.Version, Above: max(mark.Above, uint8(t.furtherPlace(x.m, x.slot, j))), Doubt: mark.Doubt}}
			if j == 0 {
				k.mark.Above = mark.Above
			}
			if st, err := to.serving(); err != nil {
				return err
			} else if old, has := st.Mark(x.slot); has && old == k.mark {
				continue
			}
			if sets[k] == nil {
				sets[k] = &ais.SlotSet{}
			}
			sets[k].Add(x.slot)
		}
	}
	for k, slots := range sets {
		st, err := k.mount.serving()
		if err == nil {
			err = st.SetMarks(context.WithoutCancel(ctx), k.mark, slots)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// markTogether is the mark of a slot that was brought together. One of its parts was whole once, and everything that was
// acknowledged since came to one of them: so together they are what that one would be now. But what was lost and is back may
// have what others have given up meanwhile.
func (t *Target) markTogether(x *shift) (mark volume.Mark, ok bool) {
	consider := func(st *volume.Store) {
		m, has := st.Mark(x.slot)
		if has && (!ok || m.Above < mark.Above || m.Above == mark.Above && mark.Version < m.Version) {
			mark, ok = m, true // the one that says most
		}
	}
	for _, step := range t.together(x) {
		consider(step.from)
	}
	for _, to := range x.to {
		if st := to.store.Load(); st != nil {
			consider(st)
		}
	}
	mark.Doubt = mark.Doubt || !t.nobodyElse(x)
	if since, forgotten := t.ground.Load().forgotten(x.slot); forgotten && mark.Version <= since {
		mark.Above = ais.CopiesMax // one part is gone for good; this also replaces the mark of a disk that has returned
	}
	return mark, ok
}

// nobodyElse reports whether no other target was ever to hold a slot.
func (t *Target) nobodyElse(x *shift) bool {
	x.s.mu.Lock()
	defer x.s.mu.Unlock()
	return !slices.ContainsFunc(x.s.ranks, func(c cmap.Group) bool {
		return c.Version == 0 && len(c.Nodes) > 1 || slices.ContainsFunc(c.Nodes, func(id ais.NodeID) bool { return id != t.opt.Self })
	})
}

// leaveOld gives slots up where they do not lie any more, and what a mountpath holds of them no more. Only then they are
// written again: nothing that was left behind can be taken for whole later.
func (t *Target) leaveOld(ctx context.Context, all []*shift) {
	whole := map[*mount]*ais.SlotSet{}
	type some struct {
		mount *mount
		place int
	}
	parts := map[some]*ais.SlotSet{}
	add := func(sets map[*mount]*ais.SlotSet, m *mount, slot ais.Slot) {
		if sets[m] == nil {
			sets[m] = &ais.SlotSet{}
		}
		sets[m].Add(slot)
	}
	back := t.ground.Load().mounts
	for _, x := range all {
		old := x.from
		if x.back {
			old = back // one that was back, and is not to hold the slot
		}
		for k, from := range old {
			j := slices.Index(x.to, from)
			if j < 0 {
				if from.store.Load() != nil {
					add(whole, from, x.slot)
				}
				continue
			}
			if x.back || x.places[j] <= x.places[k] {
				continue
			}
			gone := some{from, x.places[j]}
			if parts[gone] == nil {
				parts[gone] = &ais.SlotSet{}
			}
			parts[gone].Add(x.slot)
		}
		if x.back {
			x.s.mu.Lock()
			t.unready(x.s) // what is here may be more than others know
			x.s.mu.Unlock()
		}
	}
	fail := func(m *mount, err error) {
		// What it still says of the slots must never be believed.
		t.opt.Logger.Error("cannot drop moved slots from their old mountpath", "mountpath", m.path.Dir, "err", err)
		t.Fail(m.path.ID, err)
	}
	for m, slots := range whole {
		if err := t.clean(ctx, m, slots); err != nil {
			fail(m, err)
		}
	}
	for gone, slots := range parts {
		buckets := t.opt.bucketsUpTo(gone.place, t.cluster.Load().Settled(), ^ais.MapVersion(0))
		st, err := gone.mount.serving()
		if err == nil && len(buckets) > 0 {
			err = st.GiveUp(ctx, slots, buckets, t.clock.Moment())
		}
		if err != nil {
			fail(gone.mount, err)
		}
	}
	t.news.tell()
}
