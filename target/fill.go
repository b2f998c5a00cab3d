package target

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/program/flow"
	"github.com/ais/ais/replica"
	"github.com/ais/ais/target/internal/diskset"
	"github.com/ais/ais/target/internal/holding"
	"github.com/ais/ais/target/internal/neighbor"
	"github.com/ais/ais/target/internal/pacing"
	"github.com/ais/ais/volume"
)

// Rhythm of fills.
const (
	fillAgain   = 200 * time.Millisecond // what could not be filled is tried again
	fillLater   = time.Second            // it is looked again whether fills are allowed
	fillMarks   = 2048                   // slots that need nothing and are claimed together
	fillBatch   = 512                    // slots filled one by one before the next bulk comparison
	fillWorkers = 4                      // slots filled side by side, for each unit of rebalance.multiplier
)

// runFill fills what this target lacks, whenever there is something.
func (t *Target) runFill(ctx context.Context) {
	var m *cmap.Map
	for ctx.Err() == nil {
		if m != t.cluster.Load() {
			t.pacer.YieldToTakeover(ctx)
		}
		changed := t.news.next()
		wait := time.Duration(0)
		m = t.cluster.Load()
		t.disks.ExpireProgress()
		lacking, due, outdated := t.lackingSlots(ctx, m)
		t.disks.MarkJudgement()
		if lacking > 0 {
			t.fills.setWhole(0)
		}
		if lacking >= 0 && due.Count()+len(outdated) == 0 {
			t.fills.caughtUp.Store(uint64(m.Version()))
		} else {
			t.fills.caughtUp.Store(0)
		}
		checked := len(outdated) > 0 && t.checkOutdated(ctx, m, outdated)
		postponed := t.disks.Postpone(due)
		how := t.opt.Filling()
		switch {
		case lacking < 0 && m != t.cluster.Load():
			continue
		case lacking < 0 || checked:
			wait = fillAgain // the map is changing, or the slots are
		case lacking == 0:
			t.fills.complete(m.Version(), t.opt.Now())
			if t.Sealed() < m.Version() || t.fills.whole() == m.Version() {
				break
			}
			if t.disks.Report(ctx, m) != nil {
				wait = fillAgain
			} else if t.fills.setWhole(m.Version()) {
				t.news.tell()
			}
		case due.Count() == 0 && postponed:
			wait = fillLater
		case due.Count() == 0 && len(outdated) > 0:
		case due.Count() == 0:
			t.fills.complete(m.Version(), t.opt.Now()) // the rest waits for who is down
		case how.Enabled || trivial(m):
			t.fillAll(ctx, m, due)
			if _, left, _ := t.lackingSlots(ctx, m); left.Count() == 0 && !t.disks.Resilvering() {
				continue
			}
			wait = fillAgain
		default:
			t.fills.stopped(m.Version(), how, t.opt.Now())
			wait = fillLater
		}
		if len(outdated) > 0 && !checked {
			wait = fillLater // a witness may answer next time
		}
		if wait == 0 {
			flow.Wait(ctx, changed)
			if !t.disks.Resilvering() {
				continue
			}
			wait = fillAgain // slots move all the time: they are looked through once for many
		}
		_ = flow.Sleep(ctx, wait)
	}
}

// trivial reports whether there is nobody from whom anything could be filled: a first target.
func trivial(m *cmap.Map) bool { return len(m.Targets()) <= 1 }

// WholeUnder is the newest map under which everything that this target is to hold is here; 0 if there is none.
func (t *Target) WholeUnder() ais.MapVersion { return t.fills.whole() }

// CaughtUp returns the current map version if this target serves its slots and has nothing left to backfill under it,
// and 0 otherwise. Unlike WholeUnder it ignores the slots for which it only stands in for a node that is away.
func (t *Target) CaughtUp() ais.MapVersion {
	if v := ais.MapVersion(t.fills.caughtUp.Load()); v == t.cluster.Load().Version() && t.AllReady() && !t.disks.Unborn(t.cluster.Load()) {
		return v
	}
	return 0
}

// lackingSlots counts the slots that are not whole here as far as this target is to hold them; less than 0 if the
// map changes meanwhile. due are those of them that are to be filled: what this target holds only as long as
// another is down is not, for that one comes back, or is put out.
func (t *Target) lackingSlots(ctx context.Context, m *cmap.Map) (lacking int, due *ais.SlotSet, outdated []ais.Slot) {
	due = &ais.SlotSet{}
	classes := t.classes()
	most, inUse, pass := mostOf(classes), countSet(classes), t.pacer.SlotPass()
	for _, slot := range t.scope {
		pass.Next(ctx)
		if s := t.slots[slot].Load(); s != nil {
			t.lock(s).mu.Unlock() // refreshes it, or it keeps an old map in memory
		}
		v := t.disks.View(slot, most)
		if v.Map != m {
			return -1, due, nil
		}
		if v.Outdated&inUse != 0 {
			outdated = append(outdated, slot)
		}
		if lacks := v.Lacks(inUse); lacks != 0 {
			lacking++
			if v.Outdated&inUse == 0 && v.Position.Rank < most && lacks&holding.Above(v.Unfilled(inUse)) != 0 {
				due.Add(slot)
			}
		}
	}
	return lacking, due, outdated
}

// fillAll fills slots under one map: those that need nothing first, then side by side.
func (t *Target) fillAll(ctx context.Context, m *cmap.Map, lacking *ais.SlotSet) {
	ctx, cancel := context.WithCancel(t.withSources(pacing.InBackground(ctx)))
	var watch sync.WaitGroup
	defer watch.Wait()
	defer cancel()
	life := t.clock.Epoch()
	watch.Go(func() { // a newer map ends the fill, and the loss of a mountpath
		defer cancel()
		for changed := t.news.next(); ctx.Err() == nil && t.Map().Version() == m.Version() && t.Map().Generation() == m.Generation() && t.clock.Epoch() == life; changed = t.news.next() {
			flow.Wait(ctx, changed)
		}
	})
	t.fills.begin(m.Version(), lacking.Count(), t.opt.Now())
	t.fills.reads.backfilling.Store(true)
	defer t.fills.reads.backfilling.Store(false)
	marks := &marking{t: t, filled: map[ais.Slot]int{}, m: m, pass: t.disks.Backfill(ctx, m, lacking), restart: cancel}
	defer marks.flush(ctx, 1)
	pass := &fillPass{t: t, m: m, marks: marks, cancel: cancel}
	pass.run(ctx, lacking)
}

// compare finds the slots for which there is nothing to fetch: nobody else held them, or a whole copy holds the
// same. The others it gives back.
func (t *Target) compare(ctx context.Context, m *cmap.Map, lacking *ais.SlotSet, marks *marking) (rest []ais.Slot) {
	most, classes := mostOf(t.classes()), t.classes()
	byNode := map[ais.NodeID]*ais.SlotSet{}
	same := &ais.SlotSet{}
	pass := t.pacer.SlotPass()
	for slot := range lacking.All() {
		pass.Next(ctx)
		if !slices.ContainsFunc(classes, func(c int) bool { return !t.knowsAll(m, slot, c, true) }) {
			same.Add(slot)
			continue
		}
		st := t.standingOf(m, slot, most)
		for _, id := range st.Group() {
			if id != t.opt.Self && (st.Home() == t.opt.Self || st.Home() == id) { // who is not the home asks the home alone
				addTo(byNode, id, slot)
			}
		}
	}
	for id, slots := range byNode {
		t.compareWith(ctx, m, id, slots, same)
	}
	empty, rest := t.sift(ctx, m, slices.DeleteFunc(slices.Collect(lacking.All()), same.Has))
	marks.flush(ctx, 1)
	for part := range slices.Chunk(slices.AppendSeq(empty, same.All()), fillMarks) {
		pass.Step(ctx)
		for _, slot := range part {
			marks.add(slot, 0)
		}
		rest = append(rest, marks.flush(ctx, 1)...)
	}
	slices.Sort(rest)
	return rest
}

// knowsAll reports whether nobody need be asked about a slot, for a count of copies: the disks here have all there was.
// With agree they must also hold the same.
func (t *Target) knowsAll(m *cmap.Map, slot ais.Slot, class int, agree bool) bool {
	v, st := t.disks.View(slot, class), t.standingOf(m, slot, class)
	if !st.Has(t.opt.Self) {
		return true
	}
	lead, q := v.LeadDisk(class).Store(), neighbor.NewInquiry(v, st, t.opt.Self)
	// The home decides on what was never acknowledged, and the backfill assigns new stamps.
	if st.Home() != t.opt.Self || lead == nil || q.Next(nil) != 0 || !q.Final() || t.needsNewStamps(lead, slot, class) {
		return false
	}
	return !agree || !slices.ContainsFunc(v.Readers(class), func(st *volume.Store) bool { return !diskset.Alike(lead, st, slot, class) }) &&
		!slices.ContainsFunc(t.disks.Replicas(slot, class), func(m *mount) bool { return !diskset.Alike(lead, m.Store(), slot, class) })
}

// compareWith adds to same the slots of which another copy is whole and holds the same.
func (t *Target) compareWith(ctx context.Context, m *cmap.Map, id ais.NodeID, slots, same *ais.SlotSet) {
	classes := t.classes()
	pass := t.pacer.SlotPass()
	for part := range slices.Chunk(slices.Collect(slots.All()), neighbor.BulkSlots) {
		pass.Step(ctx)
		call, cancel := context.WithTimeout(ctx, neighbor.StateTimeout)
		reply, err := neighbor.Ask(call, t.opt.Peers.States, id, &replica.States{Map: m.Version(), Slots: neighbor.SetOf(part)})
		cancel()
		if err != nil || reply.Map != m.Version() {
			return
		}
		theirs := map[ais.Slot][]replica.SlotState{}
		for _, st := range reply.States {
			theirs[st.Slot] = append(theirs[st.Slot], st)
		}
		for _, slot := range part {
			if !reply.Lacking.Has(slot) && t.holdsSame(m, slot, classes, id, theirs[slot]) {
				same.Add(slot)
				t.adoptWatermarks(m, slot, id, theirs[slot])
			}
		}
	}
}

// holdsSame reports whether each local copy holds of a slot what another does, for the counts of copies that it is
// to hold.
func (t *Target) holdsSame(m *cmap.Map, slot ais.Slot, classes []int, id ais.NodeID, theirs []replica.SlotState) bool {
	for _, class := range classes {
		if !t.standingOf(m, slot, class).Has(t.opt.Self) {
			continue
		}
		if !slices.Contains(m.Group(slot, class), id) {
			return false // it holds nothing for this count, and is whole all the same
		}
		for _, mount := range t.disks.Replicas(slot, class) {
			if st := mount.Store(); st == nil {
				return false
			} else if d := st.SlotDigest(slot, uint8(class)); d.Sum != neighbor.StateOf(theirs, class).Sum || d.Count != neighbor.StateOf(theirs, class).Count {
				return false
			}
		}
	}
	return true
}

// fillSlot brings here all of a slot that this target is to hold and lacks, for the counts of copies above the one that
// it gives: of that and those below nobody knows any more what there was.
func (t *Target) fillSlot(ctx context.Context, m *cmap.Map, slot ais.Slot, bulk firstPages) (above int, err error) {
	classes := t.classes()
	s := t.lockSlot(slot)
	fresh := s.m == m
	index := t.index(s)
	above = t.disks.View(slot, 1).Unfilled(countSet(classes))
	s.mu.Unlock()
	if !fresh {
		return 0, ais.Errorf(ais.StaleMap, "a newer cluster map exists")
	}
	fillOf := func(class int) *slotFill {
		s.mu.Lock()
		defer s.mu.Unlock()
		tn := s.tenure(class)
		return &slotFill{t: t, s: s, m: m, tn: tn, st: tn.standing(), class: class, mounts: t.disks.Replicas(slot, class), bulk: bulk}
	}
	var failed error
	var filled []int
	classes = slices.DeleteFunc(classes, func(c int) bool { return c <= max(index, above) })
	for _, class := range classes { // the disks here come first: all of them, for a home fills several counts at once
		if err := t.disks.Level(ctx, slot, class); err != nil {
			return above, err
		}
	}
	for _, class := range classes {
		f := fillOf(class)
		var err error
		switch {
		case t.disks.InSync(slot, class) || slices.Contains(filled, class) || len(t.withMixed(class)) == 1 && t.knowsAll(m, slot, class, false):
		case f.st.Home() == t.opt.Self:
			h := homeFill{}
			for _, c := range t.withMixed(class) {
				h.fills, filled = append(h.fills, fillOf(c)), append(filled, c)
			}
			err = h.run(ctx)
		default:
			err = f.fromHome(ctx)
		}
		failed = cmp.Or(failed, err) // buckets with other counts are still replicated
	}
	return above, failed
}

// Settleable returns the map version at which this target lets the primary settle the map or trim its history, or 0.
// That is WholeUnder, except while disks stand in for an absent node: after a disk failure the history must still
// name that node as the source of the older records.
func (t *Target) Settleable() ais.MapVersion {
	whole, m, v := t.WholeUnder(), t.cluster.Load(), t.disks.View(0, 1)
	if len(v.Disks) > 1 && m.FewestAlive(m.Version()) < v.Most && slices.ContainsFunc(m.Members(), func(n *cmap.Node) bool { return n.State != cmap.Alive }) ||
		t.opt.SetGone != nil && t.relinker.Due(m) { // the replicas that took its place must keep their entries
		return 0
	}
	return whole
}
