package target

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/invariant"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath/volume"
)

// Rhythm of purges. What is purged was stable at least one round before: a message that was under way then has
// arrived, or its connection is gone.
const purgeEvery = 60 * time.Second

// idleMost is how long payload of which no record has come is kept. It is far longer than any write waits for copies.
const idleMost = 24 * time.Hour

// abandonedAfter takes its place if the sender has ended.
const abandonedAfter = 2 * time.Minute

// advanceRounds is for how many rounds after a new tombstone or map a home advances its watermarks. Some tombstones are
// still not covered then, because the stamps of other homes can be higher. Going on would only keep the disks busy.
const advanceRounds = 3

// runPurge lets tombstones go. They are needed by nobody once every copy is whole and has them, and nobody else
// holds anything of the slot: see purgeable.
func (t *Target) runPurge(ctx context.Context) {
	tick := time.NewTicker(purgeEvery)
	defer tick.Stop()
	var last watermarks
	for flow.Wait(ctx, tick.C) {
		for _, st := range t.disks.Stores() {
			st.DropIdleWrites(idleMost.Milliseconds())
			volume.NewSweep(st).With(writers{t}).DropAbandoned(abandonedAfter)
		}
		t.packer.DropAbandoned(t.opt.Now())
		last = t.purgeRound(ctx, last)
	}
}

// watermarks is how far the purgeable slots were stable at the end of a round.
type watermarks struct {
	under  ais.MapVersion
	stamps map[slotClass]ais.Stamp

	added  uint64 // the tombstones that the stores had got
	rounds int    // since that count or the map has changed
}

// purgeRound purges up to the watermarks of the last round, and returns those for the next. Without tombstones it visits
// no slot and asks no other target.
func (t *Target) purgeRound(ctx context.Context, last watermarks) watermarks {
	if !slices.ContainsFunc(t.disks.Stores(), func(st *volume.Store) bool { return st.Tombstones() > 0 }) {
		return watermarks{}
	}
	m := t.cluster.Load()
	allowed := t.purgeable(ctx, m)
	if allowed.Count() == 0 || t.opt.Lease() != nil || t.cluster.Load() != m {
		return watermarks{}
	}
	maps.DeleteFunc(last.stamps, func(k slotClass, _ ais.Stamp) bool { return !allowed.Has(k.slot) })
	if last.under == m.Version() {
		t.purge(ctx, m, last.stamps)
	}
	next := watermarks{under: m.Version()}
	for _, st := range t.disks.Stores() {
		next.added += st.TombstonesAdded()
	}
	if next.under == last.under && next.added == last.added {
		next.rounds = last.rounds + 1
	}
	if next.rounds < advanceRounds {
		t.stableNow(m)
	}
	stamps := map[slotClass]ais.Stamp{}
	for _, st := range t.disks.Stores() {
		for _, h := range st.HeldSlots() {
			k := slotClass{h.Slot, int(h.Copies)}
			v := st.Stable(h.Slot, h.Copies)
			if allowed.Has(h.Slot) && (stamps[k].IsZero() || v.Less(stamps[k])) {
				stamps[k] = v
			}
		}
	}
	next.stamps = stamps
	return next
}

// purgeable returns the slots in which no disk can hold a record without also holding its committed tombstone. That
// is so if the replica set has not changed since the settled map, which emptied all other nodes, and all its members
// are in sync. While a bucket's copy count changes, nodes outside its new replica sets keep outdated records.
func (t *Target) purgeable(ctx context.Context, m *cmap.Map) *ais.SlotSet {
	allowed := &ais.SlotSet{}
	if m.Cut() != m.Settled() || len(t.mixedClasses()) > 0 {
		return allowed
	}
	if len(t.disks.Paused()) > 0 {
		return allowed // the disk would differ from its mirror when it returns, and be copied again
	}
	settled, classes := m.Settled() == m.Version() && t.WholeUnder() == m.Version(), t.classes()
	var unchanged []*candidate
	for _, slot := range t.scope {
		if settled {
			allowed.Add(slot)
			continue
		}
		s, st := t.slots.At(slot), t.standingOf(m, slot, mostOf(classes))
		_, view := s.Inspect(st.Copies)
		if len(st.Chain) == 1 && len(st.Group()) == st.Copies && st.Has(t.opt.Self) && view.Lacks(countSet(classes)) == 0 {
			unchanged = append(unchanged, &candidate{s: s, m: m, st: st})
		}
	}
	t.askStates(ctx, m, unchanged)
	for _, c := range unchanged {
		if len(c.whole) == c.st.Copies-1 {
			allowed.Add(c.s.ID())
		}
	}
	return allowed
}

// stableNow makes the slots of this home at which nothing is under way stable up to this moment: whatever they get
// is stamped later. Tombstones leave a volume together, so what was not written to for long must not hold them up.
func (t *Target) stableNow(m *cmap.Map) {
	for _, st := range t.disks.Stores() {
		if st.Tombstones() == 0 {
			continue
		}
		for _, h := range st.HeldSlots() {
			if home, ok := m.Home(h.Slot); !ok || home != t.opt.Self {
				continue
			}
			t.slots.At(h.Slot).CommitNow(m, int(h.Copies))
		}
	}
}

func (t *Target) purge(ctx context.Context, m *cmap.Map, upTo map[slotClass]ais.Stamp) {
	least := map[ais.Slot]ais.Stamp{} // of all counts of copies
	for k, v := range upTo {
		if old, ok := least[k.slot]; !ok || v.Less(old) {
			least[k.slot] = v
		}
	}
	var list []volume.SlotStamp
	for slot, v := range least {
		if v.IsZero() {
			continue
		}
		if invariant.Assert(t.opt.Logger, keptItsHome(m, slot), "tombstones are purged only in a slot that has not moved since the settled map", "slot", slot) != nil {
			return
		}
		list = append(list, volume.SlotStamp{Slot: slot, UpTo: v})
	}
	for disk, st := range t.disks.Serving() {
		if len(list) == 0 || st.Tombstones() == 0 {
			continue
		}
		// A disk's purges are evidence that all replicas had its records, which does not hold for outdated ones.
		current := slices.DeleteFunc(slices.Clone(list), func(x volume.SlotStamp) bool { return t.disks.OutdatedOn(disk, x.Slot) })
		err := st.Purge(ctx, current)
		if err == nil {
			invariant.Mark(t.opt.Logger, invariant.Event{Step: invariant.PurgeAgreed, Mountpath: disk.Path.ID, Map: m, UpTo: least})
		} else if ctx.Err() == nil && st.Err() == nil {
			t.opt.Logger.Error("cannot purge tombstones", "err", err)
		}
	}
}

// keptItsHome reports whether the placement history reaches back to the settled map, and has one home for a slot.
func keptItsHome(m *cmap.Map, slot ais.Slot) bool {
	return m.Cut() == m.Settled() && len(m.Groups(slot, 1)) == 1
}
