package diskset

import (
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/target/internal/claims"
	"github.com/ais/ais/target/replica"
)

// layout is an arrangement with its disks. It never changes.
type layout struct {
	arrangement *mountpath.Arrangement
	disks       []*Disk            // all members, in the order of arrangement.Paths
	live        []*Disk            // those that are neither lost nor disabled. Invariant: includes arrangement.Returning
	lossRecords []mountpath.Missed // of members, of forgotten disks and of restores
}

// newLayout takes, for each member of an arrangement, the first candidate with its id.
func newLayout(a *mountpath.Arrangement, candidates []*Disk) *layout {
	l := &layout{arrangement: a, lossRecords: slices.Concat(a.Missed, a.Forgotten)}
	for _, p := range a.Paths {
		d := find(candidates, p.ID)
		l.disks = append(l.disks, d)
		if a.StateOf(p).Readable() {
			l.live = append(l.live, d)
		}
	}
	return l
}

func find(disks []*Disk, id ais.MountpathID) *Disk {
	for _, d := range disks {
		if d.Path.ID == id {
			return d
		}
	}
	return nil
}

func (l *layout) member(id ais.MountpathID) (*Disk, error) {
	d := find(l.disks, id)
	if d == nil {
		return nil, ais.Errorf(ais.NotFound, "there is no mountpath %s", id)
	}
	return d, nil
}

func (l *layout) anyInService() bool { return slices.ContainsFunc(l.live, (*Disk).inService) }

func (l *layout) otherInService(than *Disk) bool {
	return slices.ContainsFunc(l.live, func(d *Disk) bool { return d != than && d.inService() })
}

// lost returns the disks that were lost, and may come back by themselves.
func (l *layout) lost() []*Disk {
	var lost []*Disk
	for _, d := range l.disks {
		if d.Path.State() == mountpath.Lost {
			lost = append(lost, d)
		}
	}
	return lost
}

// returning reports whether a disk has missed writes, and its stored claims do not say so yet.
func (l *layout) returning(d *Disk) bool { return slices.Contains(l.arrangement.Returning, d.Path.ID) }

func (l *layout) anyReturning() bool { return len(l.arrangement.Returning) > 0 }

func (l *layout) hasLossRecords() bool { return len(l.lossRecords) > 0 }

// awaited returns a disk that was lost with records of a slot and has not returned, or nil.
func (l *layout) awaited(slot ais.Slot) *Disk {
	for _, loss := range l.arrangement.Missed {
		if loss.Slots.Has(slot) && find(l.live, loss.Mountpath) == nil {
			return find(l.disks, loss.Mountpath)
		}
	}
	return nil
}

// lastLoss returns the last map under which any disk was lost with records of a slot, or 0.
func (l *layout) lastLoss(slot ais.Slot) replica.Moment {
	var last replica.Moment
	for _, loss := range l.lossRecords {
		if !loss.Restored && loss.Slots.Has(slot) {
			last = max(last, replica.Moment(loss.Since))
		}
	}
	return min(last, claims.Forever-1) // a span begins after it
}

// lastRestore returns the last map whose writes a restore has undone on a disk, or 0.
func (l *layout) lastRestore(d *Disk) replica.Moment {
	var last replica.Moment
	for _, loss := range l.lossRecords {
		allDisks := loss.Mountpath == 0
		if loss.Restored && (allDisks || loss.Mountpath == d.Path.ID) {
			last = max(last, replica.Moment(loss.Since))
		}
	}
	return last
}
