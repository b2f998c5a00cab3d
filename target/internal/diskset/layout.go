package diskset

import (
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/replica"
	"github.com/ais/ais/target/internal/holding"
)

// layout is an arrangement with its disks. It never changes.
type layout struct {
	arrangement *mountpath.Arrangement
	disks       []*Disk // all members
	live        []*Disk // those that are neither lost nor disabled
}

// newLayout takes those disks that are members. One that is given later replaces an earlier one of its mountpath.
func newLayout(a *mountpath.Arrangement, disks []*Disk, fresh *Disk) *layout {
	l := &layout{arrangement: a}
	for _, p := range a.Paths {
		d := fresh
		if d == nil || d.Path.ID != p.ID {
			d = find(disks, p.ID)
		}
		if l.disks = append(l.disks, d); p.State().Readable() {
			l.live = append(l.live, d)
		}
	}
	return l
}

func find(disks []*Disk, id ais.MountpathID) *Disk {
	if i := slices.IndexFunc(disks, func(d *Disk) bool { return d.Path.ID == id }); i >= 0 {
		return disks[i]
	}
	return nil
}

// awaited returns a disk that was lost with records of a slot and has not returned, or nil.
func (l *layout) awaited(slot ais.Slot) *Disk {
	for _, x := range l.arrangement.Missed {
		if x.Slots.Has(slot) && find(l.live, x.Mountpath) == nil {
			return find(l.disks, x.Mountpath)
		}
	}
	return nil
}

// losses returns the last map under which any disk was lost with records of a slot, and the last that a restore has undone on d.
func (l *layout) losses(slot ais.Slot, d *Disk) (lost, restored replica.Moment) {
	for _, x := range slices.Concat(l.arrangement.Missed, l.arrangement.Forgotten) {
		if x.Restored && (x.Mountpath == 0 || x.Mountpath == d.Path.ID) {
			restored = max(restored, replica.Moment(x.Since))
		} else if !x.Restored && x.Slots.Has(slot) {
			lost = max(lost, min(replica.Moment(x.Since), holding.Forever-1))
		}
	}
	return lost, restored
}
