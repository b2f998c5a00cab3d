package target

import (
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/replica"
)

// The mountpaths of a target come and go while it serves. One change at a time: t.arranging is held.

// rearrange makes what the set says the ground to go by. t.arranging is held.
func (t *Target) rearrange(mounts []*mount) {
	t.ground.Store(newGround(t.opt.Disks.Arrangement(), mounts, t.ground.Load()))
	t.marks.Add(1)
	t.homedNow.Store(nil)
	t.news.tell()
}

// Attach takes a new directory into use. Slots move there in the background.
func (t *Target) Attach(ctx context.Context, dir string) (ais.MountpathID, error) {
	t.arranging.Lock()
	defer t.arranging.Unlock()
	p, err := t.opt.Disks.Attach(ctx, dir)
	if err != nil {
		return 0, err
	}
	if err := t.admit(ctx, p); err != nil {
		return p.ID, err
	}
	return p.ID, t.welcome(ctx, t.ground.Load().mountOf(p.ID))
}

// admit opens the store of a mountpath that the set has taken in, and runs it. One that cannot be opened is lost again.
// t.arranging is held.
func (t *Target) admit(ctx context.Context, p *mountpath.Path) error {
	m := &mount{path: p, ended: make(chan struct{})}
	_, err := t.openStore(ctx, m, false)
	if err != nil {
		p.Disable(err)
		close(m.ended)
	} else {
		t.launch(m)
	}
	mounts := slices.Clone(t.mounts())
	if i := slices.IndexFunc(mounts, func(o *mount) bool { return o.path.ID == p.ID }); i >= 0 {
		mounts[i] = m
	} else {
		mounts = append(mounts, m)
	}
	t.rearrange(mounts)
	return err
}

// Retire empties a mountpath, and then takes it out of service: for as long as it is disabled, or for good. What would be
// lost with it is refused, unless it is to go by force: then it goes at once, as if its disk had died.
func (t *Target) Retire(ctx context.Context, id ais.MountpathID, detach, force bool) error {
	t.arranging.Lock()
	defer t.arranging.Unlock()
	g := t.ground.Load()
	m := g.mountOf(id)
	switch {
	case m == nil:
		return ais.Errorf(ais.NotFound, "there is no mountpath %s", id)
	case !m.path.State().Readable() && detach:
		for _, missed := range g.arrangement.Missed {
			if missed.Mountpath == id && !force {
				return ais.Errorf(ais.Precondition, "mountpath %s is %s and may hold this node's only copy of data in %d slots: enable it, or forget it", m.path.Dir, m.path.State(), missed.Slots.Count())
			}
		}
		return t.forget(ctx, id)
	case !m.path.State().Readable(): // a lost one must not come back by itself
		return t.opt.Disks.Decline(ctx, id)
	case force && !slices.ContainsFunc(g.mounts, func(o *mount) bool { return o != m && o.path.State().Readable() && o.path.Err() == nil }):
		return ais.Errorf(ais.Precondition, "%s is the last mountpath in service", m.path.Dir)
	case force:
		m.path.Disable(ais.Errorf(ais.Unavailable, "forcibly removed from service by an operator"))
		t.news.tell()
		if err := t.lose(ctx); err != nil {
			return err
		}
		if err := t.opt.Disks.Decline(ctx, id); err != nil || !detach {
			return err
		}
		if slices.ContainsFunc(t.ground.Load().arrangement.Missed, func(missed mountpath.Missed) bool { return missed.Mountpath == id }) {
			return nil // it stays on the list until others have what it alone held here
		}
		return t.forget(ctx, id)
	}
	if err := t.opt.Disks.Retire(ctx, id, detach); err != nil {
		return err
	}
	t.rearrange(t.mounts())
	return nil
}

// Enable takes a mountpath into service again: at dir, if that is not "".
func (t *Target) Enable(ctx context.Context, id ais.MountpathID, dir string) error {
	t.arranging.Lock()
	defer t.arranging.Unlock()
	return t.enable(ctx, id, dir)
}

func (t *Target) enable(ctx context.Context, id ais.MountpathID, dir string) error {
	old := t.ground.Load().mountOf(id)
	if old == nil {
		return ais.Errorf(ais.NotFound, "there is no mountpath %s", id)
	}
	if s := old.path.State(); !s.Readable() {
		select {
		case <-old.ended:
		default:
			return ais.Errorf(ais.Unavailable, "mountpath %s still has unfinished operations: its disk is not responding", old.path.Dir)
		}
	}
	p, err := t.opt.Disks.Enable(ctx, id, dir)
	if err != nil {
		return err
	}
	if p == old.path {
		t.rearrange(t.mounts())
		return nil
	}
	if err := t.admit(ctx, p); err != nil {
		return err
	}
	return t.welcome(ctx, t.ground.Load().mountOf(id))
}

// takeBack enables lost mountpaths that are there again. t.arranging is held.
func (t *Target) takeBack(ctx context.Context, lost []*mount) {
	for _, m := range lost {
		if err := t.enable(ctx, m.path.ID, ""); err != nil {
			t.opt.Logger.Warn("cannot re-enable a lost mountpath", "mountpath", m.path.Dir, "err", err)
			continue
		}
		t.opt.Logger.Info("lost mountpath is back in service", "mountpath", m.path.Dir)
	}
}

// welcome gives up what a mountpath that is back holds, but for what was missed since: only that may count.
func (t *Target) welcome(ctx context.Context, m *mount) error {
	st, err := m.serving()
	if err != nil {
		return err
	}
	cluster := t.cluster.Load()
	settled := ais.MapVersion(replica.MomentOf(cluster.Generation(), cluster.Settled()))
	dead := st.Occupied()
	for _, missed := range t.ground.Load().arrangement.Missed {
		switch {
		case missed.Mountpath != m.path.ID:
		case cluster.Settled() > 0 && settled > missed.Since:
			// All was whole somewhere since: what it holds may have been deleted, and forgotten.
			if err := t.opt.Disks.Returned(ctx, m.path.ID, missed.Slots); err != nil {
				return err
			}
			t.rearrange(t.mounts())
		default:
			for w := range dead {
				dead[w] &^= missed.Slots[w]
			}
		}
	}
	if dead.Count() > 0 {
		if err := st.GiveUp(ctx, dead, nil, t.clock.Moment()); err != nil {
			return err
		}
	}
	return st.SetSettled(ctx, settled)
}

// Forget is an operator's word that what a mountpath held is lost, if nobody else has it.
func (t *Target) Forget(ctx context.Context, id ais.MountpathID) error {
	t.arranging.Lock()
	defer t.arranging.Unlock()
	return t.forget(ctx, id)
}

func (t *Target) forget(ctx context.Context, id ais.MountpathID) error {
	if err := t.opt.Disks.Forget(ctx, id); err != nil {
		return err
	}
	t.rearrange(slices.DeleteFunc(slices.Clone(t.mounts()), func(m *mount) bool { return m.path.ID == id }))
	return nil
}

// Fail takes a mountpath out of service at once: its disk does not do what it should. Whoever waits for it is told, also
// where the disk never answers.
func (t *Target) Fail(id ais.MountpathID, reason error) {
	m := t.ground.Load().mountOf(id)
	if m == nil || m.path.Err() != nil {
		return
	}
	m.path.Disable(reason)
	if m.abandon() {
		t.opt.Logger.Error("mountpath is out of service", "mountpath", m.path.Dir, "err", reason)
	}
	t.marks.Add(1)
	t.news.tell()
}

// abandon has nobody wait any more for the disk of a mountpath that is out of service. It reports whether anybody could.
func (m *mount) abandon() bool {
	st := m.store.Swap(nil)
	if st != nil {
		st.Abandon(m.path.Err())
	}
	return st != nil
}

// runLosses deals with mountpaths that do not serve any more: their slots go to the others.
func (t *Target) runLosses(ctx context.Context) {
	for ctx.Err() == nil {
		changed := t.news.next()
		wait := false
		if t.begun.Load() && len(t.fallen()) > 0 {
			for _, l := range t.fallen() { // who holds t.arranging may be waiting for it
				l.abandon()
			}
			t.arranging.Lock()
			err := t.lose(ctx)
			t.arranging.Unlock()
			if wait = err != nil; wait && ctx.Err() == nil {
				t.opt.Logger.Error("cannot reassign slots from failed disk", "err", err)
				if !t.serves() {
					t.opt.Bereft(err)
				}
			}
		}
		if err := t.clearLosses(ctx); err != nil && ctx.Err() == nil {
			t.opt.Logger.Error("cannot record that lost mountpaths are no longer needed", "err", err)
			wait = true
		}
		if wait {
			t.pause(ctx, fillLater)
			continue
		}
		select {
		case <-changed:
		case <-ctx.Done():
		}
	}
}

// serves reports whether any mountpath does.
func (t *Target) serves() bool {
	return slices.ContainsFunc(t.mounts(), func(m *mount) bool { return m.path.State().Readable() && m.path.Err() == nil })
}

// fallen are the mountpaths on which slots lie and that do not serve.
func (t *Target) fallen() (lost []*mount) {
	for _, m := range t.mounts() {
		if m.path.State().Readable() && m.path.Err() != nil {
			lost = append(lost, m)
		}
	}
	return lost
}

// away are the mountpaths that were lost, and may come back by themselves.
func (t *Target) away() (lost []*mount) {
	for _, m := range t.mounts() {
		if m.path.State() == mountpath.Lost {
			lost = append(lost, m)
		}
	}
	return lost
}

// lose takes the mountpaths that do not serve out of the order of every slot. What they held, and no other one here has
// whole, is noted with them, durably, before anything goes elsewhere; and so that others know that what they were told
// before may be gone, the target begins a new life. t.arranging is held.
func (t *Target) lose(ctx context.Context) error {
	lost := t.fallen()
	if len(lost) == 0 {
		return nil
	}
	for _, l := range lost { // the set may have found out that it takes no changes
		l.abandon()
	}
	if !t.serves() {
		return ais.Errorf(ais.Unavailable, "no mountpath is left in service")
	}
	m, before := t.cluster.Load(), t.ground.Load()
	held := map[ais.MountpathID]*ais.SlotSet{}
	classes := t.classes()
	for _, l := range lost {
		held[l.path.ID] = t.heldAlone(m, l, lost, classes)
	}
	if err := t.noteMirroring(ctx); err != nil {
		return err
	}
	t.unborn.Store(true) // nobody writes anything here before others know
	epoch, err := t.opt.Disks.Lose(ctx, held, t.clock.Moment(), true)
	if err != nil {
		t.unborn.Store(false)
		return err
	}
	t.clock.Renew(epoch)
	t.unborn.Store(true) // a map applied meanwhile still had the old life
	t.fills.lose()
	// Clean first: once the new order is in use, backfills write to the same mountpaths.
	err = t.enterClean(ctx, m, before, newGround(t.opt.Disks.Arrangement(), t.mounts(), before))
	t.rearrange(t.mounts())
	if t.arrangedAt = t.clock.Moment(); err != nil {
		return err
	}
	for slot := range ais.Slots {
		s := t.slots[slot].Load()
		if s == nil {
			continue
		}
		if !slices.Equal(t.heldBy(before, m, ais.Slot(slot)), t.heldOn(m, ais.Slot(slot))) {
			s.mu.Lock()
			t.unready(s)
			s.mu.Unlock()
		}
	}
	for _, l := range lost {
		t.opt.Logger.Error("mountpath lost", "mountpath", l.path.Dir, "id", l.path.ID, "missed", held[l.path.ID].Count(), "life", epoch, "err", l.path.Err())
	}
	t.news.tell()
	t.opt.Reborn(epoch)
	for _, l := range t.fallen() { // one that hung while the loss was recorded; a backfill that waits for it holds t.turning
		l.abandon()
	}
	t.widenMarks(ctx, m, before, classes)
	return nil
}

// heldAlone are the slots of which a mountpath held what no other one here, but for those that are lost too, has whole.
func (t *Target) heldAlone(m *cmap.Map, on *mount, lost []*mount, classes []int) *ais.SlotSet {
	alone := &ais.SlotSet{}
	for _, slot := range t.scope {
		mounts := t.heldOn(m, slot)
		j := slices.Index(mounts, on)
		if j < 0 {
			continue
		}
		place := t.placement(m).LocalPlace(slot, j) // since the settled map: others may have to ask for what it held then
		ranks := t.placement(m).Groups(slot, ais.CopiesMax)
		for _, c := range classes {
			if c <= place {
				continue
			}
			whole := false
			for k, other := range mounts {
				st := other.store.Load()
				whole = whole || !slices.Contains(lost, other) && st != nil && t.mountReach(m, ranks, slot, k, other, st) < c
			}
			if !whole {
				alone.Add(slot)
				break
			}
		}
	}
	return alone
}

// enterClean gives up whatever mountpaths hold of slots that they did not hold before, in whatever way it came there: it
// is of a time that is over.
func (t *Target) enterClean(ctx context.Context, m *cmap.Map, before, after *ground) error {
	entered := map[*mount]*ais.SlotSet{}
	for _, slot := range t.scope {
		was := t.keptBy(before, m, slot)
		for _, mount := range t.keptBy(after, m, slot) {
			if !slices.Contains(was, mount) {
				if entered[mount] == nil {
					entered[mount] = &ais.SlotSet{}
				}
				entered[mount].Add(slot)
			}
		}
	}
	for mount, slots := range entered {
		for _, missed := range after.arrangement.Missed {
			if missed.Mountpath == mount.path.ID { // it was back, and has what may lie nowhere else
				for w := range slots {
					slots[w] &^= missed.Slots[w]
				}
			}
		}
		if err := t.clean(ctx, mount, slots); err != nil {
			return err
		}
	}
	return nil
}

// clean gives up what a mountpath holds of slots.
func (t *Target) clean(ctx context.Context, m *mount, slots *ais.SlotSet) error {
	st, err := m.serving()
	if err != nil {
		return err
	}
	there := st.Occupied()
	for w := range there {
		there[w] &= slots[w]
	}
	if there.Count() == 0 {
		return nil
	}
	return st.GiveUp(ctx, there, nil, t.clock.Moment())
}

// sweep gives up what mountpaths hold of slots that they are not to hold: what a move has left behind, or was brought by
// one that a crash cut off. What is missed elsewhere stays on those that had it.
func (t *Target) sweep(ctx context.Context, m *cmap.Map) error {
	g := t.ground.Load()
	if len(g.mounts) == 1 {
		return nil
	}
	t.turning.Lock() // what is being turned over lies where it is to lie in a moment
	defer t.turning.Unlock()
	g = t.ground.Load()
	for _, mount := range g.mounts {
		st := mount.store.Load()
		if st == nil {
			continue
		}
		stray := st.Occupied()
		for slot := range stray.All() {
			if slices.Contains(t.keptBy(g, m, slot), mount) {
				stray.Remove(slot)
			}
		}
		for _, missed := range g.arrangement.Missed {
			if missed.Mountpath == mount.path.ID {
				for w := range stray {
					stray[w] &^= missed.Slots[w]
				}
			}
		}
		if stray.Count() == 0 {
			continue
		}
		if err := st.GiveUp(ctx, stray, nil, t.clock.Moment()); err != nil {
			return err
		}
	}
	return nil
}

// recovered notes that slots are whole here, if a mountpath was lost with something of them.
func (t *Target) recovered(ctx context.Context, slots *ais.SlotSet) {
	g := t.ground.Load() // from before it is found out what is whole
	found := &ais.SlotSet{}
	classes := t.classes()
	for _, missed := range g.arrangement.Missed {
		for slot := range missed.Slots.All() {
			if !slots.Has(slot) || found.Has(slot) {
				continue
			}
			s := t.slots.at(slot)
			s.mu.Lock()
			t.refresh(s)
			least := t.placement(s.m).LocalPlace(slot, 0) // of others that it held, others may have to know still
			whole := !slices.ContainsFunc(classes, func(c int) bool { return c > least && !t.marked(s, c) })
			s.mu.Unlock()
			if whole {
				found.Add(slot)
			}
		}
	}
	if found.Count() == 0 {
		return
	}
	t.arranging.Lock()
	defer t.arranging.Unlock()
	if err := t.opt.Disks.Recovered(context.WithoutCancel(ctx), g.arrangement, found); err != nil {
		t.opt.Logger.Error("cannot record that slots of a lost mountpath are in sync again", "err", err)
		return
	}
	t.rearrange(t.mounts())
}
