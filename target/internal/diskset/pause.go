package diskset

import (
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/target/internal/claims"
)

// reclaimPatience bounds how long a backfill waits for the resilver to give a slot back to a disk that has paused.
const reclaimPatience = 10 * time.Minute

// pauses knows which lost disks are expected back, so that their contents are not rebuilt. Claims and loss records do not
// depend on it. It ends with the process: a disk that the next start does not find is rebuilt at once, and one that it
// finds keeps only the slots that still need it.
type pauses struct {
	mu     sync.Mutex
	byDisk map[ais.MountpathID]pause
}

// pause lasts from the hang of a disk until it has its slots again.
type pause struct {
	state    mountpath.State // before it
	slots    *ais.SlotSet    // in which the disk had a role; never changed in place
	recorded bool            // the loss is, so slots is complete
	unseen   bool            // this process had never opened its store, so it may have outdated records
	returned time.Time       // zero until its store is open again
	bypass   *bypass         // nil unless the disk was paused for being slow, and is not to get its slots back yet
}

func (p pause) away() bool { return p.returned.IsZero() }

// Pause is Fail for a disk that hangs and is expected back. Enable ends the pause, and so do Fail, Retire and Forget,
// after which the disk's contents are rebuilt.
func (s *Set) Pause(id ais.MountpathID, reason error) { s.pause(id, reason, nil) }

func (s *Set) pause(id ais.MountpathID, reason error, b *bypass) {
	p := s.opt.Paths.Arrangement().Path(id)
	if p == nil || p.Err() != nil {
		return
	}
	s.pauses.begin(id, p.State(), b)
	s.takeOut(p, reason)
	if !errors.Is(p.Err(), reason) { // it has failed meanwhile
		s.giveUp(id)
	}
}

// Paused returns the disks that are expected back. While there is one, the target must keep its tombstones and all coded
// sets, because that disk will keep its records.
func (s *Set) Paused() []ais.MountpathID {
	s.pauses.mu.Lock()
	defer s.pauses.mu.Unlock()
	var away []ais.MountpathID
	for id, p := range s.pauses.byDisk {
		if p.away() {
			away = append(away, id)
		}
	}
	return away
}

// Hanging reports whether the store of a disk that is out of service is still in use. One that makes progress in
// opening is not.
func (s *Set) Hanging() bool {
	return slices.ContainsFunc(s.Disks(), func(d *Disk) bool {
		advances := d.absence.opens.Load() && !d.absence.stalled.Load()
		return !d.inService() && !d.hasEnded() && !advances
	})
}

// Postpone removes the slots whose backfill waits for a paused disk, and reports whether there were any. After its
// return they wait for the resilver, or the backfill would still fill the disks that stand in.
func (s *Set) Postpone(due *ais.SlotSet) bool {
	before := due.Count()
	for _, p := range s.pauses.current(s.opt.Now()) {
		if !p.recorded {
			*due = ais.SlotSet{}
		}
		st := s.views.current()
		astray := st.arrangement.Astray()
		plans := planner{}
		for slot := range p.slots.All() {
			if due.Has(slot) && (p.away() || astray.Has(slot) && plans.move(st, slot) != nil) {
				due.Remove(slot)
			}
		}
	}
	return due.Count() < before
}

// restoreWatermarks gives a disk that returns from a pause the commit watermarks that its last store could not save.
// Without them, its newest records would be sent to all replicas again. The disk is not in the layout yet.
func (s *Set) restoreWatermarks(d *Disk) {
	if !slices.Contains(s.Paused(), d.Path.ID) {
		return
	}
	earlier := find(s.Disks(), d.Path.ID)
	before := earlier.lastOpen.Load()
	store := d.Store()
	if before == nil || store == nil || earlier.absence.rebuilt.Load() { // a rebuild may have missed records
		return
	}
	for _, held := range store.HeldSlots() {
		store.SetStable(held.Slot, held.Copies, before.Stable(held.Slot, held.Copies))
	}
}

// giveUp ends the pause of a disk that has not returned.
func (s *Set) giveUp(id ais.MountpathID) {
	s.pauses.remove(id)
	if d := find(s.Disks(), id); d != nil {
		d.stopOpening()
	}
	s.opt.Signal.Notify()
}

func (ps *pauses) remove(id ais.MountpathID) {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	delete(ps.byDisk, id)
}

// begin keeps the slots of an earlier pause, which the disk may not have got back yet.
func (ps *pauses) begin(id ais.MountpathID, state mountpath.State, b *bypass) {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	p := pause{state: state, slots: &ais.SlotSet{}, bypass: b}
	if earlier, ok := ps.byDisk[id]; ok {
		p.slots = earlier.slots
		p.unseen = earlier.unseen
		if earlier.away() {
			p.state = earlier.state
		}
	}
	ps.byDisk[id] = p
}

// resume is a pause that ends at once, for a disk that a start has found again. The backfill then leaves to it the slots
// that still need it, instead of copying them to the other disks.
func (ps *pauses) resume(loss *mountpath.Missed, now time.Time) {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	ps.byDisk[loss.Mountpath] = pause{slots: loss.Slots, recorded: true, returned: now}
}

// record notes the slots of a disk whose loss is being recorded, if it has paused.
func (ps *pauses) record(st *state, d *Disk, scope []ais.Slot) {
	slots := &ais.SlotSet{}
	neverOpened := d.lastOpen.Load() == nil
	missed := st.arrangement.MissedOf(d.Path.ID)
	for _, slot := range scope {
		v := st.view(slot)
		disk := st.index(d)
		if v.hasRole(disk) && v.Disks[disk].Outdated() == claims.None { // outdated records may point into freed sets
			slots.Add(slot)
		}
		if neverOpened && missed != nil && missed.Slots.Has(slot) && v.stored[disk].aim == 0 { // a restart has ended its last pause
			slots.Add(slot)
		}
	}
	ps.mu.Lock()
	defer ps.mu.Unlock()
	p, ok := ps.byDisk[d.Path.ID]
	if !ok || p.recorded {
		delete(ps.byDisk, d.Path.ID) // this loss is a failure, during or after the return
		return
	}
	unseen := p.unseen || neverOpened && p.slots.Count() == 0
	addAll(slots, p.slots)
	ps.byDisk[d.Path.ID] = pause{state: p.state, slots: slots, recorded: true, unseen: unseen, bypass: p.bypass}
}

// end notes that a disk serves again, and returns the state that it should have. If it was expected until now, it keeps
// the records of its slots.
func (ps *pauses) end(d *Disk, now time.Time) mountpath.State {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	p, ok := ps.byDisk[d.Path.ID]
	if !ok || !p.recorded || !p.away() {
		return mountpath.Enabled
	}
	if !p.unseen {
		d.kept.add(slices.Collect(p.slots.All())...)
	}
	p.unseen = false
	p.returned = now
	ps.byDisk[d.Path.ID] = p
	return p.state
}

// returning reports whether a disk is in a layout again, and end has yet to say which records it keeps.
func (ps *pauses) returning(l *layout) bool {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	for id, p := range ps.byDisk {
		if p.away() && find(l.live, id) != nil {
			return true
		}
	}
	return false
}

// current returns all pauses, after forgetting those that are over.
func (ps *pauses) current(now time.Time) []pause {
	ps.mu.Lock()
	defer ps.mu.Unlock()
	var all []pause
	for id, p := range ps.byDisk {
		if p.away() || p.bypass != nil || now.Sub(p.returned) < reclaimPatience {
			all = append(all, p)
		} else {
			delete(ps.byDisk, id)
		}
	}
	return all
}

// catchesUp reports, only once, that a move need not drop any records: all outdated ones are on destinations that have only
// paused. No coded set was freed meanwhile, and the switch compares the digests. If they differ, the next attempt drops.
func (m *move) catchesUp() bool {
	for i := range m.view.Disks {
		outdated := m.view.Disks[i].Outdated()
		compared := claims.None
		for _, t := range m.transfers {
			if t.To == i && t.Exact {
				compared = compared.Union(t.Counts)
			}
		}
		if outdated == claims.None && !m.view.Disks[i].Held.Overlaps(compared) {
			continue
		}
		kept := &m.view.disk(i).kept
		if !kept.has(m.slot) || !compared.HasAll(outdated) {
			return false
		}
		kept.remove(m.slot)
	}
	return true
}
