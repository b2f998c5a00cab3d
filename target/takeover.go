package target

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/program/flow"
	"github.com/ais/ais/internal/redundancy/safety"
	"github.com/ais/ais/internal/storage/space"
	"github.com/ais/ais/replica"
	"github.com/ais/ais/target/internal/diskset"
	"github.com/ais/ais/target/internal/holding"
	"github.com/ais/ais/target/internal/neighbor"
	"github.com/ais/ais/target/internal/uncommitted"
	"github.com/ais/ais/volume"
)

// Rhythm of takeovers.
const (
	takeoverAgain = 50 * time.Millisecond // slots that could not be taken over are looked at again
	statesAtOnce  = 8192                  // slots of one question
	mendAtOnce    = 16                    // slots that differ among copies, mended side by side
)

// mostOf is the highest of some counts of copies, at least 1.
func mostOf(classes []int) int {
	if n := len(classes); n > 0 {
		return classes[n-1]
	}
	return 1
}

// wholeFor reports whether the copy here is whole for those of some counts of copies that include a place.
func (t *Target) wholeFor(slot ais.Slot, place int, classes []int) bool {
	return holding.Above(place)&countSet(classes)&^t.disks.View(slot, mostOf(classes)).InSync == 0
}

// runTakeover makes this target ready to serve the slots it is the home of.
func (t *Target) runTakeover(ctx context.Context) {
	for ctx.Err() == nil {
		changed := t.news.next()
		if t.takeOver(ctx) > 0 {
			flow.Pause(ctx, takeoverAgain, changed)
		} else {
			flow.Wait(ctx, changed)
		}
	}
}

// untaken are the slots that this target is the home of, under one map, and does not serve.
type untaken struct {
	mu    sync.Mutex
	m     *cmap.Map
	slots ais.SlotSet
	count int

	interruptions atomic.Uint64 // counts the calls of unready
}

// under gives the slots under a map. When there is a newer one, or the word of more time is needed, all are looked at.
func (u *untaken) under(t *Target, m *cmap.Map) []ais.Slot {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.m != m {
		u.m, u.slots, u.count = m, ais.SlotSet{}, 0
		for _, slot := range t.scope {
			if home, ok := m.Home(slot); ok && home == t.opt.Self {
				u.slots.Add(slot)
				u.count++
			}
		}
	}
	return slices.Collect(u.slots.All())
}

func (u *untaken) done(m *cmap.Map, slot ais.Slot) {
	u.mu.Lock()
	defer u.mu.Unlock()
	if u.m == m && u.slots.Has(slot) {
		u.count--
		u.slots.Remove(slot)
	}
}

// AllReady reports whether this target serves all the slots that it is the home of.
func (t *Target) AllReady() bool {
	t.untaken.mu.Lock()
	defer t.untaken.mu.Unlock()
	return t.begun.Load() && t.untaken.m == t.cluster.Load() && t.untaken.count == 0
}

// unready has a slot taken over anew. s.mu is held.
func (t *Target) unready(s *slotState) {
	s.ready, s.looked = false, nil
	t.untaken.mu.Lock()
	defer t.untaken.mu.Unlock()
	if s.home() == t.opt.Self && !t.untaken.slots.Has(s.slot) {
		t.untaken.slots.Add(s.slot)
		t.untaken.count++
	}
	t.homedNow.Store(nil)
	t.untaken.interruptions.Add(1)
}

// candidate is a slot to be taken over.
type candidate struct {
	s     *slotState
	m     *cmap.Map
	st    *replica.Standing // for the highest count of copies
	since ais.Stamp         // when this process last began to serve the slot
	// classes are the counts of copies that are brought in line: those for which the copy here is whole, or about to be.
	classes []int
	// states are what the other members have said; whole are those whose copies are whole for all that they hold.
	states map[ais.NodeID][]replica.SlotState
	whole  []ais.NodeID
	// oneClass is set if all buckets had the same copy count when the members had answered.
	oneClass bool
	// own reports what this home has stamped in its tenure, which it serves already: that is on its way by itself.
	own func(*replica.Item) bool
}

// takeOver takes over what can be taken over now, and returns how many slots are left.
func (t *Target) takeOver(ctx context.Context) (left int) {
	m := t.cluster.Load()
	most, classes := mostOf(t.classes()), t.classes()
	if me, ok := m.Node(t.opt.Self); !ok || me.Epoch != t.clock.Epoch() || t.Sealed() < m.Version() {
		// What began under older maps may yet change what is here; and others refuse what the process before this
		// one has sent only once the map says that there is a new one.
		return 1
	}
	var all []*candidate
	for _, slot := range t.untaken.under(t, m) {
		s := t.lockSlot(slot)
		if s.m != m {
			s.mu.Unlock()
			return 1 // there is a newer one
		}
		if home := s.home(); s.ready || home != t.opt.Self {
			t.untaken.done(m, slot)
		} else {
			left++
			// What is under way from the time before ends first.
			if c := (&candidate{s: s, m: m, st: t.standingOf(m, s.slot, most)}); len(s.writes)+len(s.received)+s.anew == 0 && s.shift == nil && t.mayTakeOver(c.st) {
				s.parked = false
				c.classes = countList(uint32(t.disks.View(slot, most).InSync & countSet(classes)))
				if len(c.classes) == 0 && len(classes) > 0 {
					t.makeReady(c) // it asks others before it answers
					safety.Mark(t.opt.Logger, safety.Event{Step: safety.Takeover, Map: m, Slot: slot})
					left--
				} else {
					all = append(all, c)
				}
			}
		}
		s.mu.Unlock()
	}
	if len(all) == 0 {
		return left
	}
	t.askStates(ctx, m, all)
	return left - t.settleCandidates(ctx, all)
}

// makeReady opens a slot. s.mu is held, and the slot fresh.
func (t *Target) makeReady(c *candidate) bool {
	if c.s.m != c.m {
		return false
	}
	c.s.ready, c.s.since, c.s.looked = true, t.clock.Stamp(), nil
	t.untaken.done(c.m, c.s.slot)
	return true
}

// askStates asks the other members how the slots stand with them.
func (t *Target) askStates(ctx context.Context, m *cmap.Map, all []*candidate) {
	byNode := map[ais.NodeID][]*candidate{}
	for _, c := range all {
		c.states = map[ais.NodeID][]replica.SlotState{}
		for _, id := range c.st.Group() {
			if id != t.opt.Self {
				byNode[id] = append(byNode[id], c)
			}
		}
	}
	var mu sync.Mutex
	flow.Entries(byNode, func(id ais.NodeID, cs []*candidate) {
		for part := range slices.Chunk(cs, statesAtOnce) {
			slots := &ais.SlotSet{}
			bySlot := make(map[ais.Slot]*candidate, len(part))
			for _, c := range part {
				slots.Add(c.s.slot)
				bySlot[c.s.slot] = c
			}
			call, cancel := context.WithTimeout(ctx, neighbor.StateTimeout)
			reply, err := t.opt.Peers.States(call, id, &replica.States{Map: m.Version(), Slots: slots})
			cancel()
			if err != nil || reply.Map != m.Version() {
				return
			}
			mu.Lock()
			for slot, c := range bySlot {
				c.states[id] = []replica.SlotState{}
				if !reply.Lacking.Has(slot) {
					c.whole = append(c.whole, id)
				}
			}
			for _, st := range reply.States {
				if c := bySlot[st.Slot]; c != nil {
					c.states[id] = append(c.states[id], st)
				}
			}
			mu.Unlock()
		}
	})
	oneClass := len(t.classes()) <= 1
	for _, c := range all {
		c.oneClass = oneClass
	}
}

// settleCandidates makes those slots ready of which all has been said, and returns how many.
func (t *Target) settleCandidates(ctx context.Context, all []*candidate) int {
	var opened atomic.Int64
	var differing []*candidate
	for _, c := range all {
		switch {
		case len(c.states) < len(c.st.Group())-1: // somebody has not answered
		case !t.equalEverywhere(c):
			differing = append(differing, c)
		case t.open(c):
			opened.Add(1)
		}
	}
	flow.All(mendAtOnce, differing, func(_ int, c *candidate) {
		if err := t.mend(ctx, c); err != nil {
			t.park(c, err)
		} else if t.open(c) {
			safety.Mark(t.opt.Logger, safety.Event{Step: safety.TakeoverRepaired})
			opened.Add(1)
		}
	})
	return int(opened.Load())
}

// park notes a failed takeover. Damage may need an operator, who is warned once under each map.
func (t *Target) park(c *candidate, err error) {
	t.opt.Logger.Debug("cannot take over a slot yet", "slot", c.s.slot, "err", err)
	c.s.mu.Lock()
	defer c.s.mu.Unlock()
	c.s.parked = true
	var damage damagedRecord
	if errors.As(err, &damage) && c.s.warnedUnder != c.m.Version() {
		c.s.warnedUnder = c.m.Version()
		t.opt.Logger.Warn("cannot take over a slot: a record is damaged, and no intact replica is reachable",
			"slot", c.s.slot, "holder", damage.node, "err", damage.cause)
	}
}

// alike brings slots that this target has just filled, as their home, in line with all other copies: what another whole
// copy holds and is not known to be on every one comes here, and goes to all. It gives the slots of which that is done,
// with the tenures in which it was: of what is not served yet, none, for then the takeover does it. Each slot
// was filled only for the counts of copies above its number.
func (t *Target) alike(ctx context.Context, m *cmap.Map, filled map[ais.Slot]int, failed func(error)) map[ais.Slot]ais.Stamp {
	done := map[ais.Slot]ais.Stamp{}
	most, classes := mostOf(t.classes()), t.classes()
	var all []*candidate
	for _, slot := range slices.Sorted(maps.Keys(filled)) {
		s := t.lockSlot(slot)
		switch home := s.home(); {
		case s.m != m:
		case home != t.opt.Self, !s.ready:
			done[slot] = ais.Stamp{}
		default:
			c := &candidate{s: s, m: m, st: t.standingOf(m, slot, most), classes: classes}
			c.classes = slices.DeleteFunc(slices.Clone(classes), func(class int) bool { return class <= filled[slot] })
			l := looking{t: t, since: s.since}
			c.own, c.since = l.ownTenure, s.since
			all = append(all, c)
		}
		s.mu.Unlock()
	}
	t.askStates(ctx, m, all)
	for _, c := range all {
		if len(c.states) < len(c.st.Group())-1 {
			failed(fmt.Errorf("slot %d: not all of its replicas %v answer", c.s.slot, c.st.Group()))
			continue
		}
		if !t.equalEverywhere(c) {
			if err := t.mend(ctx, c); err != nil {
				failed(fmt.Errorf("slot %d: reconcile its replicas: %w", c.s.slot, err))
				continue
			}
		}
		done[c.s.slot] = c.since
	}
	return done
}

// open makes a slot ready. All that it holds is on the whole group, and is said to be stable a little later: that takes a look
// into the index, for which clients need not wait.
func (t *Target) open(c *candidate) bool {
	t.lock(c.s)
	defer c.s.mu.Unlock()
	if !t.makeReady(c) {
		return false
	}
	safety.Mark(t.opt.Logger, safety.Event{Step: safety.Takeover, Map: c.m, Slot: c.s.slot, InSync: c.oneClass && len(c.classes) == 1})
	t.steady.taken(taking{c.s, c.s.since, c.classes})
	return true
}

// equalEverywhere reports whether nothing need be brought to anybody: no whole copy holds anything that may not be
// on the whole group, or all copies are whole and hold the same.
func (t *Target) equalEverywhere(c *candidate) bool {
	for _, class := range c.classes {
		group := c.m.Group(c.s.slot, class)
		if !slices.Contains(group, t.opt.Self) {
			continue
		}
		mounts := t.disks.Writers(c.s.slot, class)
		all, err := t.statesOf(c, class, mounts)
		if err != nil {
			return false
		}
		filling := slices.ContainsFunc(group, func(id ais.NodeID) bool { return id != t.opt.Self && !slices.Contains(c.whole, id) })
		if !filling && !slices.ContainsFunc(all, func(s replica.SlotState) bool { return s.Sum != all[0].Sum || s.Count != all[0].Count }) {
			continue
		}
		if stable, err := t.allStable(c, class, mounts, all); err != nil || !stable {
			return false
		}
	}
	return true
}

// allStable reports whether no whole copy holds anything that may not be on the whole group. all is what statesOf gave: the
// local copies come first. For them the index is asked, which is why this is found out last.
func (t *Target) allStable(c *candidate, class int, mounts []*mount, all []replica.SlotState) (bool, error) {
	for i, mount := range mounts {
		st, err := mount.Serving()
		if err != nil {
			return false, err
		}
		all[i].Stable = t.disks.Committed(st, c.s.slot, class)
		if all[i].Count > 0 {
			if all[i].Newest, err = st.Newest(c.s.slot, uint8(class)); err != nil {
				return false, err
			}
		}
	}
	return !slices.ContainsFunc(all, func(s replica.SlotState) bool { return s.Stable.Less(s.Newest) }), nil
}

// statesOf is how a slot stands on each local copy, those on mounts, without the newest stamp, and on the other copies that are whole.
func (t *Target) statesOf(c *candidate, class int, mounts []*mount) (all []replica.SlotState, err error) {
	for _, mount := range mounts {
		st, err := mount.Serving()
		if err != nil {
			return nil, err
		}
		d := st.SlotDigest(c.s.slot, uint8(class))
		all = append(all, replica.SlotState{Sum: d.Sum, Count: d.Count, Stable: st.Stable(c.s.slot, uint8(class))})
	}
	group := c.m.Group(c.s.slot, class)
	for id := range c.states {
		if slices.Contains(group, id) && t.mayBeWhole(c, id) {
			all = append(all, neighbor.StateOf(c.states[id], class))
		}
	}
	return all, nil
}

// mayBeWhole reports whether a member may be whole for some count of copies, as it says itself or as it is asked: one
// that lacks the slot for one count may have all for another.
func (t *Target) mayBeWhole(c *candidate, id ais.NodeID) bool {
	return slices.Contains(c.whole, id) || !c.oneClass
}

// mend puts all that a whole copy holds above what is stable there on all copies of the group.
func (t *Target) mend(ctx context.Context, c *candidate) error {
	for _, class := range c.classes {
		if err := t.mendClass(space.Raise(ctx, space.Reclaim), c, class); err != nil {
			return err
		}
	}
	return nil
}

func (t *Target) mendClass(ctx context.Context, c *candidate, class int) error {
	t.lock(c.s)
	fresh := c.s.m == c.m
	tn := c.s.tenure(class)
	c.s.mu.Unlock()
	if !fresh {
		return ais.Errorf(ais.StaleMap, "a newer cluster map exists")
	}
	mounts := t.disks.Writers(c.s.slot, class)
	have := map[itemKey]*replica.Item{}
	for _, mount := range mounts {
		st, err := mount.Serving()
		if err != nil {
			return err
		}
		if err := neighbor.LogAfter(st, c.s.slot, class, t.disks.Committed(st, c.s.slot, class), have); err != nil {
			return err
		}
	}
	from := map[itemKey]ais.NodeID{} // of the items that must be fetched
	for _, id := range slices.Sorted(maps.Keys(c.states)) {
		if !tn.standing().Has(id) || !t.mayBeWhole(c, id) {
			continue
		}
		items, err := c.uncommitted(ctx, t, id, class)
		if err != nil {
			return err
		}
		for i := range items {
			k := neighbor.KeyOf(&items[i])
			if c.own != nil && c.own(&items[i]) {
				continue
			}
			if old, ok := have[k]; !ok || old.Modified.Less(items[i].Modified) {
				have[k] = &items[i]
				from[k] = id
			}
		}
	}
	var items []replica.Item
	for _, it := range have {
		if c.own == nil || !c.own(it) {
			items = append(items, *it)
		}
	}
	m := mending{t: t, slot: c.s.slot, tn: tn, mounts: mounts, from: from, quiet: c.own == nil}
	for _, stage := range uncommitted.Stages(items) {
		if err := m.replicate(ctx, stage); err != nil {
			return err
		}
	}
	return nil
}

// uncommitted lists the records of a member above its commit watermark. It lists none if the member is not in sync:
// those are left to its backfill.
func (c *candidate) uncommitted(ctx context.Context, t *Target, from ais.NodeID, class int) ([]replica.Item, error) {
	pages, lacks := 0, false
	all, err := t.neighbors.ScanAll(ctx, from, c.m, c.s.slot, class, neighbor.StateOf(c.states[from], class).Stable, func(w *replica.Word) bool {
		pages++
		lacks = !w.Whole && pages == 1 && !slices.Contains(c.whole, from)
		return w.Whole
	})
	if lacks {
		return nil, nil
	}
	return all, err
}

// spread puts an item that is held here on every other copy of the group. If it is damaged here, it is first repaired.
func (t *Target) spread(ctx context.Context, slot ais.Slot, tn *tenure, mounts []*mount, it *replica.Item) error {
	return t.withRepair(ctx, slot, mounts, func() error { return t.spreadOnce(ctx, slot, tn, mounts, it) })
}

func (t *Target) spreadOnce(ctx context.Context, slot ais.Slot, tn *tenure, mounts []*mount, it *replica.Item) error {
	from, records, err := readRecords(ctx, mounts, it, false)
	if err != nil || len(records) == 0 {
		return err // none: something newer is here, and on its way or there
	}
	if t.opt.histories()[it.Bucket] != nil {
		if tn, err = t.tenureBeside(t.slots.at(slot), tn, t.opt.copiesAt(it.Bucket, ais.MapVersion(it.Modified.MapVersion()))); err != nil {
			return err
		}
	}
	msg := &replica.Write{Slot: slot, Copies: uint8(tn.copies()), Epoch: t.epochFor(tn.standing(), it.Bucket), Incarnation: t.clock.Epoch(), Records: records}
	for _, m := range t.disks.Writers(slot, tn.copies()) {
		st, err := m.Serving()
		if err != nil {
			return err
		}
		if st == from {
			continue
		}
		if err := copyAcross(ctx, from, st, records); err != nil {
			return err
		}
	}
	for _, id := range tn.standing().Group() {
		if id == t.opt.Self {
			continue
		}
		err := t.deliver(ctx, id, msg)
		if ais.IsKind(err, ais.Precondition) && ais.NounOf(err) == ais.NounPayload {
			if err = t.givePayload(ctx, slot, tn, member{node: id}, from, records); err == nil {
				err = t.deliver(ctx, id, msg)
			}
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// copyAcross has another mountpath of this target take records, and first what they refer to. Requests wait for
// that, so it may use the space reserve.
func copyAcross(ctx context.Context, from, to *volume.Store, records []replica.Record) error {
	ctx = space.Raise(ctx, space.Reclaim)
	var in diskset.Intake
	read := func(w ais.WriteID, seq uint32) ([]byte, error) { return from.ReadExtent(ctx, w, seq, true) }
	in.Add(ctx, to, 0, neighbor.Plain(records), diskset.IntakeMode{Cold: true}, read)
	return in.Wait(ctx)
}
