package target

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/replica"
	"github.com/ais/ais/volume"
)

// Rhythm of fills.
const (
	fillAgain   = 200 * time.Millisecond // what could not be filled is tried again
	fillLater   = time.Second            // it is looked again whether fills are allowed
	marksEvery  = 256                    // slots that are marked whole by one record
	fillStates  = 512                    // slots that one question compares
	fillBatch   = 512                    // slots filled one by one before the next bulk comparison
	fillWorkers = 4                      // slots filled side by side, for each unit of rebalance.multiplier
)

// runFill fills what this target lacks, whenever there is something.
func (t *Target) runFill(ctx context.Context) {
	var m *cmap.Map
	for ctx.Err() == nil {
		if m != t.cluster.Load() {
			t.yieldToTakeover(ctx)
		}
		changed := t.news.next()
		wait := time.Duration(0)
		m = t.cluster.Load()
		lacking, due := t.lackingSlots(ctx, m)
		if lacking > 0 {
			t.fills.lose()
		}
		if lacking >= 0 && due.Count() == 0 {
			t.fills.caughtUp.Store(uint64(m.Version()))
		} else {
			t.fills.caughtUp.Store(0)
		}
		how := t.opt.Filling()
		switch {
		case lacking < 0:
			wait = fillAgain // the map is changing
		case lacking == 0:
			t.fills.complete(m.Version(), t.opt.Now())
			if t.Sealed() >= m.Version() && t.fills.setWhole(m.Version()) {
				t.news.tell()
			}
		case due.Count() == 0:
			t.fills.complete(m.Version(), t.opt.Now()) // the rest waits for who is down
		case how.Enabled || t.trivial(m):
			t.fillAll(ctx, m, due)
			if _, left := t.lackingSlots(ctx, m); left.Count() == 0 && !t.resilver.runs() {
				continue
			}
			wait = fillAgain
		default:
			t.fills.stopped(m.Version(), how, t.opt.Now())
			wait = fillLater
		}
		if wait == 0 {
			select {
			case <-changed:
			case <-ctx.Done():
			}
			if !t.resilver.runs() {
				continue
			}
			wait = fillAgain // slots move all the time: they are looked through once for many
		}
		t.pause(ctx, wait)
	}
}

// trivial reports whether there is nobody from whom anything could be filled: a first target.
func (t *Target) trivial(m *cmap.Map) bool { return len(m.Targets()) <= 1 }

// WholeUnder is the newest map under which everything that this target is to hold is here; 0 if there is none.
func (t *Target) WholeUnder() ais.MapVersion { return t.fills.whole() }

// CaughtUp returns the current map version if this target serves its slots and has nothing left to backfill under it,
// and 0 otherwise. Unlike WholeUnder it ignores the slots for which it only stands in for a node that is away.
func (t *Target) CaughtUp() ais.MapVersion {
	if v := ais.MapVersion(t.fills.caughtUp.Load()); v == t.cluster.Load().Version() && t.AllReady() && !t.unborn.Load() {
		return v
	}
	return 0
}

// lackingSlots counts the slots that are not whole here as far as this target is to hold them; less than 0 if the
// map changes meanwhile. due are those of them that are to be filled: what this target holds only as long as
// another is down is not, for that one comes back, or is put out.
func (t *Target) lackingSlots(ctx context.Context, m *cmap.Map) (lacking int, due *ais.SlotSet) {
	due = &ais.SlotSet{}
	classes := t.classes()
	most := 1
	if n := len(classes); n > 0 {
		most = classes[n-1]
	}
	pass := slotPass{t: t}
	for _, slot := range t.scope {
		pass.next(ctx)
		s := t.slots.at(slot)
		s.mu.Lock()
		t.refresh(s)
		if s.m != m {
			s.mu.Unlock()
			return -1, due
		}
		if t.lacks(s, classes) {
			lacking++
			if t.rankOf(m, s.slot) < most && t.fillable(s, classes) {
				due.Add(s.slot)
			}
		}
		s.mu.Unlock()
	}
	return lacking, due
}

// lacks reports whether anything of a slot is missing that this target is to hold: what has once been there for
// some count of copies stays marked. s.mu is held, and the slot fresh.
func (t *Target) lacks(s *slotState, classes []int) bool {
	index := t.index(s)
	most := 1
	if n := len(classes); n > 0 {
		most = classes[n-1]
	}
	if index >= most {
		return false
	}
	if !t.marked(s, index+1) && !t.needsNoMark(s) { // of counts that no bucket has, too: the mark is for all above
		return true
	}
	if len(t.mountsOf(s.slot)) == 1 {
		return false
	}
	for j, m := range t.locals(s.m, s.slot, most) {
		if st := m.store.Load(); st != nil && t.mountReach(s.m, s.ranks, s.slot, j, m, st) > t.placeOn(s, j) {
			return true
		}
	}
	return false
}

// widowed is the highest of some counts of copies for which nobody can say any more what a slot held: a mountpath was
// lost with it, and no other target was ever to hold it. 0 if there is none. s.mu is held, and the slot fresh.
func (t *Target) widowed(s *slotState, classes []int) int {
	if _, missed := t.ground.Load().missed(s.slot); !missed {
		return 0
	}
	for _, c := range slices.Backward(classes) {
		others := slices.ContainsFunc(s.ranks, func(g cmap.Group) bool {
			return slices.ContainsFunc(g.Nodes[:min(c, len(g.Nodes))], func(id ais.NodeID) bool { return id != t.opt.Self })
		})
		if !others && !t.marked(s, c) {
			return c
		}
	}
	return 0
}

// fillable reports whether there is anything of a slot that lacks and that somebody knows. s.mu is held, and the slot
// fresh.
func (t *Target) fillable(s *slotState, classes []int) bool {
	gone := t.unfilled(s, classes)
	if gone == 0 {
		return true
	}
	for j, m := range t.heldOn(s.m, s.slot) {
		if st := m.store.Load(); st != nil && t.mountReach(s.m, s.ranks, s.slot, j, m, st) > max(t.placeOn(s, j), gone) {
			return true
		}
	}
	return false
}

func (t *Target) mountReach(m *cmap.Map, ranks []cmap.Group, slot ais.Slot, j int, on *mount, st *volume.Store) int {
	return replica.Reach(m, ranks, t.copyOn(on, st, slot), t.placeOf(ranks, j))
}

// placeOn is the place of local copy j among the copies of a slot now. s.mu is held.
func (t *Target) placeOn(s *slotState, j int) int {
	if j == 0 {
		return t.index(s)
	}
	return max(t.index(s), t.placement(s.m).LocalPlace(s.slot, j))
}

// rankOf is the place of this target among all members for a slot, alive or not; CopiesMax if it is none.
func (t *Target) rankOf(m *cmap.Map, slot ais.Slot) int {
	if i := slices.Index(m.Ranks(slot), t.opt.Self); i >= 0 {
		return i
	}
	return ais.CopiesMax
}

// fillAll fills slots under one map: those that need nothing first, then side by side.
func (t *Target) fillAll(ctx context.Context, m *cmap.Map, lacking *ais.SlotSet) {
	ctx, cancel := context.WithCancel(t.withSources(inBackground(ctx)))
	defer cancel()
	var watch sync.WaitGroup
	defer watch.Wait()
	done := make(chan struct{})
	defer close(done)
	ground := t.ground.Load()
	watch.Go(func() { // a newer map ends the fill, and the loss of a mountpath
		for {
			changed := t.news.next()
			if now := t.cluster.Load(); now.Version() != m.Version() || now.Generation() != m.Generation() || t.ground.Load().arrangement.Epoch != ground.arrangement.Epoch {
				cancel()
				return
			}
			select {
			case <-changed:
			case <-done:
				return
			}
		}
	})
	t.fills.begin(m.Version(), lacking.Count(), t.opt.Now())
	t.fills.reads.backfilling.Store(true)
	defer t.fills.reads.backfilling.Store(false)
	marks := newMarking(t, m, lacking)
	defer marks.flush(ctx)
	rest := t.compare(ctx, m, lacking, marks)
	marks.flush(ctx)
	filled := filledSlots{t: t, m: m, marks: marks}
	defer filled.settle(ctx, 0)
	fillOne := func(ctx context.Context, slot ais.Slot, bulk firstPages) {
		if f := t.opt.Filling(); !f.Enabled && !t.trivial(m) {
			cancel()
			return
		}
		above, err := t.fillSlot(ctx, m, slot, bulk)
		if err != nil {
			if ctx.Err() == nil {
				t.fills.failed(err)
				t.opt.Logger.Debug("slot backfill is incomplete", "slot", slot, "map", m.Version(), "err", err)
			}
			return // the others go on
		}
		filled.add(slot, above)
		filled.settle(ctx, filledAtOnce)
	}
	throttle := t.newThrottle()
	rest = t.fillInBulk(ctx, m, throttle, rest, fillOne)
	for batch := range slices.Chunk(rest, fillBatch) {
		if ctx.Err() != nil {
			return
		}
		if len(rest) > fillBatch {
			// The first comparison leaves every slot over if a peer was slow or the takeover was not done.
			again := &ais.SlotSet{}
			for _, slot := range batch {
				again.Add(slot)
			}
			batch = t.compare(ctx, m, again, marks)
		}
		sideBySide(ctx, fillWorkers*max(1, t.opt.Filling().Multiplier), batch, func(ctx context.Context, slot ais.Slot) error {
			ctx, s := throttle.stepper(ctx)
			defer s.rest(ctx)
			fillOne(ctx, slot, firstPages{})
			return nil
		})
	}
}

// filledAtOnce is how many filled slots are brought in line with the other copies at once: that takes a question to each of
// those, however many slots it is about.
const filledAtOnce = 256

// filledSlots are slots that were filled and are yet to be brought in line with the other copies.
type filledSlots struct {
	t     *Target
	m     *cmap.Map
	marks *marking

	mu    sync.Mutex
	slots []ais.Slot
	above []int // of each slot, as fillSlot gave it
}

func (f *filledSlots) add(slot ais.Slot, above int) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.slots, f.above = append(f.slots, slot), append(f.above, above)
}

// settle brings slots in line with the other copies, and marks them, if there are at least so many.
func (f *filledSlots) settle(ctx context.Context, least int) {
	f.mu.Lock()
	slots, above := f.slots, f.above
	if len(slots) < least {
		f.mu.Unlock()
		return
	}
	f.slots, f.above = nil, nil
	f.mu.Unlock()
	done := f.t.alike(ctx, f.m, slots, above)
	for i, slot := range slots {
		if since, ok := done[slot]; ok {
			f.marks.add(ctx, slot, since, above[i])
		}
	}
}

// compare finds the slots for which there is nothing to fetch: nobody else held them, or a whole copy holds the
// same. The others it gives back.
func (t *Target) compare(ctx context.Context, m *cmap.Map, lacking *ais.SlotSet, marks *marking) (rest []ais.Slot) {
	most, classes := t.copiesMost(), t.classes()
	byNode := map[ais.NodeID]*ais.SlotSet{}
	var same []ais.Slot
	pass := slotPass{t: t}
	for slot := range lacking.All() {
		pass.next(ctx)
		if t.trivial(m) && t.untouched(m, slot, classes) || t.knowsAll(m, slot, classes) {
			same = append(same, slot)
			continue
		}
		st := t.standingOf(m, slot, most)
		asked := false
		for _, id := range st.Group() {
			if id == t.opt.Self || st.Home() != t.opt.Self && st.Home() != id {
				continue // who is not the home asks the home alone
			}
			if byNode[id] == nil {
				byNode[id] = &ais.SlotSet{}
			}
			byNode[id].Add(slot)
			asked = true
		}
		if !asked {
			rest = append(rest, slot)
		}
	}
	for id, slots := range byNode {
		equal := t.compareWith(ctx, m, id, slots)
		for slot := range slots.All() {
			if equal.Has(slot) && lacking.Has(slot) {
				same = append(same, slot)
				lacking.Remove(slot)
			}
		}
	}
	for _, slots := range byNode {
		for slot := range slots.All() {
			if lacking.Has(slot) {
				rest = append(rest, slot)
				lacking.Remove(slot)
			}
		}
	}
	empty, rest := t.sift(ctx, m, rest)
	same = append(same, empty...)
	for part := range slices.Chunk(same, statesAtOnce) {
		done := t.alike(ctx, m, part, nil)
		for _, slot := range part {
			if since, ok := done[slot]; ok {
				marks.add(ctx, slot, since, 0)
			} else {
				rest = append(rest, slot)
			}
		}
	}
	slices.Sort(rest)
	return rest
}

// untouched reports whether a slot of a target that is alone was never marked, nor lost: so it is as new here as the
// target is, and what was written since is on all its mountpaths, if they agree.
func (t *Target) untouched(m *cmap.Map, slot ais.Slot, classes []int) bool {
	if _, missed := t.ground.Load().missed(slot); missed {
		return false
	}
	for _, mount := range t.heldOn(m, slot) {
		st := mount.store.Load()
		if st == nil || st.Since(slot) != 0 {
			return false
		}
		if _, marked := st.Mark(slot); marked {
			return false
		}
	}
	for _, class := range classes {
		var own volume.Digest
		for j, mount := range t.locals(m, slot, class) {
			d := mount.store.Load().SlotDigest(slot, uint8(class))
			if j > 0 && (d.Sum != own.Sum || d.Count != own.Count) {
				return false
			}
			own = d
		}
	}
	return true
}

// knowsAll reports whether nobody need be asked about a slot: the copies here had all there was, and agree.
func (t *Target) knowsAll(m *cmap.Map, slot ais.Slot, classes []int) bool {
	index := replica.PlaceOf(t.opt.Self)(cmap.Group{Nodes: m.Group(slot, ais.CopiesMax)})
	for _, class := range classes {
		if class <= index {
			continue
		}
		st := t.standingOf(m, slot, class)
		mounts := t.locals(m, slot, class)
		q := replica.NewInquiry(st)
		q.Answer(t.opt.Self, t.ownWords(st, mounts))
		lead, err := t.leadOf(m, slot, class)
		if err != nil || !q.Final() {
			return false
		}
		if st.Home() != t.opt.Self {
			return false // what was never acknowledged the home decides on
		}
		if t.needsNewStamps(lead, slot, class) {
			return false // the backfill assigns them
		}
		own := lead.SlotDigest(slot, uint8(class))
		for _, mount := range mounts {
			store := mount.store.Load()
			if store == nil {
				return false
			}
			if d := store.SlotDigest(slot, uint8(class)); d.Sum != own.Sum || d.Count != own.Count {
				return false
			}
		}
	}
	return true
}

// compareWith gives the slots of which another copy is whole and holds the same.
func (t *Target) compareWith(ctx context.Context, m *cmap.Map, id ais.NodeID, slots *ais.SlotSet) *ais.SlotSet {
	same := &ais.SlotSet{}
	classes := t.classes()
	var list []ais.Slot
	for slot := range slots.All() {
		list = append(list, slot)
	}
	for part := range slices.Chunk(list, fillStates) {
		t.yieldToClients(ctx)
		asked := &ais.SlotSet{}
		for _, slot := range part {
			asked.Add(slot)
		}
		call, cancel := context.WithTimeout(ctx, statePatience)
		reply, err := askSource(call, t.opt.Peers.States, id, &replica.States{Map: m.Version(), Slots: asked})
		cancel()
		if err != nil || reply.Map != m.Version() {
			return same
		}
		theirs := map[ais.Slot]map[int]replica.SlotState{}
		for _, st := range reply.States {
			if theirs[st.Slot] == nil {
				theirs[st.Slot] = map[int]replica.SlotState{}
			}
			theirs[st.Slot][int(st.Copies)] = st
		}
		for _, slot := range part {
			if !reply.Lacking.Has(slot) && t.holdsSame(m, slot, classes, id, theirs[slot]) {
				same.Add(slot)
				t.adoptWatermarks(m, slot, id, theirs[slot])
			}
		}
	}
	return same
}

// holdsSame reports whether each local copy holds of a slot what another does, for the counts of copies that it is
// to hold.
func (t *Target) holdsSame(m *cmap.Map, slot ais.Slot, classes []int, id ais.NodeID, theirs map[int]replica.SlotState) bool {
	s := t.slots.at(slot)
	s.mu.Lock()
	t.refresh(s)
	index := t.index(s)
	s.mu.Unlock()
	for _, class := range classes {
		if class <= index {
			continue
		}
		if !slices.Contains(m.Group(slot, class), id) {
			return false // it holds nothing for this count, and is whole all the same
		}
		for _, mount := range t.locals(m, slot, class) {
			st := mount.store.Load()
			if st == nil {
				return false
			}
			if d := st.SlotDigest(slot, uint8(class)); d.Sum != theirs[class].Sum || d.Count != theirs[class].Count {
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
	s := t.slots.at(slot)
	s.mu.Lock()
	t.refresh(s)
	fresh := s.m == m
	index := t.index(s)
	above = t.unfilled(s, classes)
	s.mu.Unlock()
	if !fresh {
		return 0, ais.Errorf(ais.StaleMap, "a newer cluster map exists")
	}
	fillOf := func(class int) *slotFill {
		s.mu.Lock()
		defer s.mu.Unlock()
		tn := s.tenure(class)
		return &slotFill{t: t, s: s, m: m, tn: tn, st: tn.standing(), class: class, mounts: t.locals(m, slot, class), bulk: bulk}
	}
	var failed error
	var filled []int
	for _, class := range classes {
		if class <= max(index, above) {
			continue
		}
		s.mu.Lock()
		whole := t.whole(s, class)
		s.mu.Unlock()
		f := fillOf(class)
		var err error
		switch {
		case whole || slices.Contains(filled, class):
		case f.st.Home() == t.opt.Self:
			h := homeFill{}
			for _, c := range t.withMixed(class) {
				h.fills, filled = append(h.fills, fillOf(c)), append(filled, c)
			}
			err = h.run(ctx)
		default:
			err = f.fromHome(ctx)
		}
		if err == nil {
			err = f.acrossMounts(ctx)
		}
		failed = cmp.Or(failed, err) // buckets with other counts are still replicated
	}
	return above, failed
}

// unfilled returns the highest count of copies that is not backfilled here, or 0: its records are lost, or this target
// only stands in for a node that is away. s.mu is held, and the slot fresh.
func (t *Target) unfilled(s *slotState, classes []int) int {
	above := t.widowed(s, classes)
	if s.m.Everyone() != nil {
		return above
	}
	index, rank := t.index(s), t.rankOf(s.m, s.slot)
	for _, c := range classes {
		if index < c && c <= rank && !t.whole(s, c) {
			above = max(above, c)
		}
	}
	return above
}
