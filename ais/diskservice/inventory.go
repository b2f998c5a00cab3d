package diskservice

import (
	"cmp"
	"context"
	"slices"

	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/feature"
	"github.com/ais/ais/mountpath"
)

// reportDisks has the control state know which disks this target has. A node that has joined does so once it is a member.
func (s *Service) reportDisks(ctx context.Context) {
	view := s.State.View()
	if me, ok := view.Map().Node(s.State.Self()); !ok || !me.Member() || view.Level() < feature.AutoPolicy {
		return
	}
	paths := slices.DeleteFunc(slices.Clone(s.Disks.Paths()), func(p *mountpath.Path) bool {
		return p.State() == mountpath.Detaching || p.State() == mountpath.Joining
	})
	slices.SortFunc(paths, func(a, b *mountpath.Path) int { return cmp.Compare(a.ID, b.ID) })
	known := view.Disks(s.State.Self())
	same := func(p *mountpath.Path, d control.Disk) bool {
		return d.ID == p.ID && d.Capacity == (p.Pool() == mountpath.Capacity)
	}
	if slices.EqualFunc(paths, known, same) {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, announceMax)
	defer cancel()
	found := make([]measuredDisk, len(paths))
	for i, usage := range s.Disks.Usage(ctx, paths) {
		p := paths[i]
		found[i] = measuredDisk{ID: p.ID, Capacity: p.Pool() == mountpath.Capacity, filesystem: p.Filesystem(), bytes: usage.Total, weight: p.Weight}
	}
	_, _, _ = s.State.Propose(ctx, control.NodeDisks{ID: s.State.Self(), Disks: inventory(found, known)}) // KeepShare repeats it
}

// measuredDisk is a mountpath as it is now.
type measuredDisk struct {
	control.Disk
	filesystem string // empty if it has been missing since the start
	bytes      int64  // 0 if it is out of service
	weight     uint32 // GiB
}

// inventory gives a size to one mountpath of each filesystem and pool. One that is out of service keeps the size that is
// known of it.
func inventory(found []measuredDisk, known []control.Disk) (disks []control.Disk) {
	for i, d := range found {
		shares := func(other measuredDisk) bool { return other.filesystem == d.filesystem && other.Capacity == d.Capacity }
		at := slices.IndexFunc(known, func(old control.Disk) bool { return old.ID == d.ID })
		switch {
		case d.filesystem != "" && slices.ContainsFunc(found[:i], shares):
		case d.bytes > 0:
			d.SizeMiB = usableMiB(d.bytes)
		case at >= 0:
			d.SizeMiB = known[at].SizeMiB
		default:
			d.SizeMiB = usableMiB(int64(d.weight) << 30)
		}
		disks = append(disks, d.Disk)
	}
	return disks
}

func usableMiB(bytes int64) uint32 {
	return capacityMiB(&mountpath.Size{Usable: bytes - defaultReserve(bytes)})
}
