package offline

import (
	"fmt"
	"maps"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/mountpath"
)

// Gaps is what the disks may lack.
type Gaps struct {
	Warnings []string
	// Places is where the copies of an object can be: the targets, or the disks of the only target.
	Places int
	// Lacking is how many places are absent, damaged or outdated.
	Lacking int
}

// MayHide reports whether an object with so many copies can have all of them in the gaps.
func (g *Gaps) MayHide(copies int) bool { return g.Lacking >= min(copies, g.Places) }

// absentDisk is a mountpath that may hold data, and was not found.
type absentDisk struct {
	mountpath.Listed
	target ais.TargetID
}

func (s *Sources) absent() (all []absentDisk) {
	for _, target := range slices.Sorted(maps.Keys(s.sets)) {
		for _, m := range s.sets[target].Listed {
			if !s.has(m.ID) && (m.State.Readable() || m.State == mountpath.Lost) {
				all = append(all, absentDisk{m, target})
			}
		}
	}
	return all
}

// Gaps compares the disks with those that the cluster has. Call it after the last Read, which may have found damage.
func (s *Sources) Gaps() (g Gaps) {
	lacking := map[ais.TargetID]int{}
	lacks := func(target ais.TargetID, format string, args ...any) {
		lacking[target]++
		g.Warnings = append(g.Warnings, "the disks may lack objects or newer data: "+fmt.Sprintf(format, args...))
	}
	for _, err := range s.unknown {
		lacks(s.Disks[0].Target, "%v", err)
	}
	absent := s.absent()
	for _, m := range absent {
		lacks(m.target, "mountpath %s (%s) of node %s was not given", m.Dir, m.State, m.target)
	}
	for _, d := range s.Disks {
		n, known := s.nodeOf(d)
		if err := d.damage(); err != nil {
			lacks(d.Target, "%s: %v", d.Dir, err)
		} else if pid := d.User(); pid != 0 {
			lacks(d.Target, "process %d is using %s", pid, d.Dir)
		} else if known && d.Identity != "" && d.Epoch < n.Epoch {
			lacks(d.Target, "%s is older than the last start of its node", d.Dir)
		}
		if !s.InService(d) {
			g.Warnings = append(g.Warnings, d.Dir+" was out of service, and may hold objects that were deleted since")
		}
	}
	targets := s.targets()
	for _, id := range targets {
		if _, given := s.sets[id.Target()]; !given {
			lacks(id.Target(), "no disk of node %s was given", id)
		}
	}
	g.Places, g.Lacking = max(len(targets), len(s.sets)), len(lacking)
	if g.Places == 1 {
		g.Places, g.Lacking = len(s.Disks)+len(absent), lacking[s.Disks[0].Target]
	}
	if s.View == nil {
		g.Warnings = append(g.Warnings, "no control state was found, so buckets have no names, and other nodes may have newer data: pass --export")
	}
	return g
}

// targets returns those that may have data which no other has.
func (s *Sources) targets() (ids []ais.NodeID) {
	if s.View == nil {
		return nil
	}
	m := s.View.Map()
	for _, n := range m.Targets() {
		if n.State != cmap.Out || !m.SettledWithout(n.ID) {
			ids = append(ids, n.ID)
		}
	}
	return ids
}

func (s *Sources) nodeOf(d *Disk) (*cmap.Node, bool) {
	if s.View == nil {
		return nil, false
	}
	return s.View.Map().Node(ais.NodeID(d.Target))
}

// InService reports false for a disk that is known to have missed writes, because it or its node was taken out.
func (s *Sources) InService(d *Disk) bool {
	if n, known := s.nodeOf(d); s.View != nil && (!known || n.State == cmap.Out) {
		return false
	}
	listed := s.sets[d.Target].Listed
	return listed == nil || slices.ContainsFunc(listed, func(m mountpath.Listed) bool { return m.ID == d.ID && m.State.Readable() })
}
