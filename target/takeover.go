package target

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/invariant"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath/space"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/internal/claims"
	"github.com/ais/ais/target/internal/diskset"
	"github.com/ais/ais/target/internal/neighbor"
	"github.com/ais/ais/target/internal/slots"
	"github.com/ais/ais/target/internal/uncommitted"
	"github.com/ais/ais/target/replica"
)

// Rhythm of takeovers.
const (
	takeoverAgain = 50 * time.Millisecond // slots that could not be taken over are looked at again
	statesAtOnce  = 8192                  // slots of one question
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
	return wholeIn(t.disks.View(slot, mostOf(classes)), place, classes)
}

func wholeIn(view *diskset.View, place int, classes []int) bool {
	return view.InSync.HasAll(claims.Above(place).Intersect(countSet(classes)))
}

// runTakeover makes this target ready to serve the slots it is the home of.
func (t *Target) runTakeover(ctx context.Context) {
	for ctx.Err() == nil {
		changed := t.news.next()
		if t.takeOver(ctx) {
			flow.Wait(ctx, changed)
		} else {
			flow.Pause(ctx, takeoverAgain, changed)
		}
	}
}

// AllReady reports whether this target serves all the slots that it is the home of.
func (t *Target) AllReady() bool { return t.begun.Load() && t.slots.AllReady() }

// candidate is a slot to be taken over.
type candidate struct {
	s     *slots.Slot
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
	own func(*volume.Item) bool
}

// mayTakeOverUnder reports whether takeovers may begin. Until this target is quiesced, what began under older maps may yet
// change what is here; and others refuse what the process before this one has sent only once the map says that there is a new one.
func (t *Target) mayTakeOverUnder(m *cmap.Map) bool {
	me, ok := m.Node(t.opt.Self)
	if !ok || me.Epoch != t.clock.Epoch() {
		return false
	}
	return t.Sealed() >= m.Version()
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
				slots.Add(c.s.ID())
				bySlot[c.s.ID()] = c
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

// mendAndOpen makes a slot ready whose replicas differ, or parks it.
func (t *Target) mendAndOpen(ctx context.Context, c *candidate) {
	if err := t.mend(ctx, c); err != nil {
		t.park(c, err)
	} else if t.open(c) {
		invariant.Mark(t.opt.Logger, invariant.Event{Step: invariant.TakeoverRepaired})
	}
}

// park notes a failed takeover. Damage may need an operator, who is warned once under each map.
func (t *Target) park(c *candidate, err error) {
	t.opt.Logger.Debug("cannot take over a slot yet", "slot", c.s.ID(), "err", err)
	var damage damagedRecord
	if c.s.Park(c.m, errors.As(err, &damage)) {
		t.opt.Logger.Warn("cannot take over a slot: a record is damaged, and no intact replica is reachable",
			"slot", c.s.ID(), "holder", damage.node, "err", damage.cause)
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
		s := t.slots.At(slot)
		switch state := s.State(); {
		case state.Map != m:
		case !state.Ready:
			done[slot] = ais.Stamp{}
		default:
			c := &candidate{s: s, m: m, st: t.standingOf(m, slot, most), classes: classes}
			c.classes = slices.DeleteFunc(slices.Clone(classes), func(class int) bool { return class <= filled[slot] })
			l := looking{t: t, since: state.Since}
			c.own, c.since = l.ownTenure, state.Since
			all = append(all, c)
		}
	}
	t.askStates(ctx, m, all)
	for _, c := range all {
		if len(c.states) < len(c.st.Group())-1 {
			failed(fmt.Errorf("slot %d: not all of its replicas %v answer", c.s.ID(), c.st.Group()))
			continue
		}
		if !t.equalEverywhere(c) {
			if err := t.mend(ctx, c); err != nil {
				failed(fmt.Errorf("slot %d: reconcile its replicas: %w", c.s.ID(), err))
				continue
			}
		}
		done[c.s.ID()] = c.since
	}
	return done
}

// open makes a slot ready. All that it holds is on the whole group, and is said to be stable a little later: that takes a look
// into the index, for which clients need not wait.
func (t *Target) open(c *candidate) bool {
	return c.s.FinishTakeover(c.m, c.classes, c.oneClass && len(c.classes) == 1)
}

// equalEverywhere reports whether nothing need be brought to anybody: no whole copy holds anything that may not be
// on the whole group, or all copies are whole and hold the same.
func (t *Target) equalEverywhere(c *candidate) bool {
	for _, class := range c.classes {
		group := c.m.Group(c.s.ID(), class)
		if !slices.Contains(group, t.opt.Self) {
			continue
		}
		mounts := t.disks.Writers(c.s.ID(), class)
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
		all[i].Stable = t.disks.Committed(st, c.s.ID(), class)
		if all[i].Count > 0 {
			if all[i].Newest, err = st.Newest(c.s.ID(), uint8(class)); err != nil {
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
		d := st.SlotDigest(c.s.ID(), uint8(class))
		all = append(all, replica.SlotState{Sum: d.Sum, Count: d.Count, Stable: st.Stable(c.s.ID(), uint8(class))})
	}
	group := c.m.Group(c.s.ID(), class)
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
	tn, err := c.s.TenureUnder(c.m, class)
	if err != nil {
		return err
	}
	mounts := t.disks.Writers(c.s.ID(), class)
	have := map[itemKey]*volume.Item{}
	for _, mount := range mounts {
		st, err := mount.Serving()
		if err != nil {
			return err
		}
		if err := neighbor.LogAfter(st, c.s.ID(), class, t.disks.Committed(st, c.s.ID(), class), have); err != nil {
			return err
		}
	}
	from := map[itemKey]ais.NodeID{} // of the items that must be fetched
	for _, id := range slices.Sorted(maps.Keys(c.states)) {
		if !tn.Standing().Has(id) || !t.mayBeWhole(c, id) {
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
	var items []volume.Item
	for _, it := range have {
		if c.own == nil || !c.own(it) {
			items = append(items, *it)
		}
	}
	m := mending{t: t, slot: c.s.ID(), tn: tn, mounts: mounts, from: from, quiet: c.own == nil}
	for _, stage := range uncommitted.Stages(items) {
		if err := m.replicate(ctx, stage); err != nil {
			return err
		}
	}
	return nil
}

// uncommitted lists the records of a member above its commit watermark. It lists none if the member is not in sync:
// those are left to its backfill.
func (c *candidate) uncommitted(ctx context.Context, t *Target, from ais.NodeID, class int) ([]volume.Item, error) {
	pages, lacks := 0, false
	all, err := t.neighbors.ScanAll(ctx, from, c.m, c.s.ID(), class, neighbor.StateOf(c.states[from], class).Stable, func(w *replica.Word) bool {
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
func (t *Target) spread(ctx context.Context, slot ais.Slot, tn *tenure, mounts []*mount, it *volume.Item) error {
	return t.withRepair(ctx, slot, mounts, func() error { return t.spreadOnce(ctx, slot, tn, mounts, it) })
}

func (t *Target) spreadOnce(ctx context.Context, slot ais.Slot, tn *tenure, mounts []*mount, it *volume.Item) error {
	from, records, err := readRecords(ctx, mounts, it, false)
	if err != nil || len(records) == 0 {
		return err // none: something newer is here, and on its way or there
	}
	if t.opt.Histories()[it.Bucket] != nil {
		if tn, err = t.slots.At(slot).TenureBeside(tn, t.opt.copiesAt(it.Bucket, ais.MapVersion(it.Modified.MapVersion()))); err != nil {
			return err
		}
	}
	msg := &replica.Write{Slot: slot, Copies: uint8(tn.Copies()), Epoch: t.opt.epochFor(tn.Standing(), it.Bucket), Incarnation: t.clock.Epoch(), Records: records}
	for _, m := range t.disks.Writers(slot, tn.Copies()) {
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
	for _, id := range tn.Standing().Group() {
		if id == t.opt.Self {
			continue
		}
		err := t.deliver(ctx, id, msg)
		if ais.IsKind(err, ais.Precondition) && ais.NounOf(err) == ais.NounPayload {
			if err = t.givePayload(ctx, slot, tn, member{Node: id}, from, records); err == nil {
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
