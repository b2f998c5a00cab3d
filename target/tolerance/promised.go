package tolerance

import (
	"slices"

	"github.com/ais/ais"
)

// hardware is what a cluster has when nothing is broken. Nodes and disks count until they are removed, so that a loss
// lowers a bucket's tolerance but not its promise.
type hardware struct {
	zones []int // the targets in each
	disks []int // of each target, the fewest first
}

func (s Survey) hardware() hardware {
	targets := s.Map.Targets()
	reported := map[ais.NodeID]int{}
	for _, r := range s.Reports {
		reported[r.Node] = len(r.filesystems())
		for _, d := range r.Disks {
			if d.Offline && len(targets) > 1 { // a single machine promises what its disks in service can give
				reported[r.Node]++
			}
		}
	}
	h := hardware{zones: zoneSizes(targets)}
	for _, t := range targets {
		disks, known := reported[t.ID]
		if !known {
			disks = ais.CopiesMax
		}
		h.disks = append(h.disks, disks)
	}
	slices.Sort(h.disks)
	return h
}

// promise returns the failures that a policy survives on this hardware.
func (h hardware) promise(p ais.Policy) Failures {
	if len(h.disks) > 1 && Achievable(p, len(h.disks)) == 0 { // too few targets for coded sets: the objects stay replicated
		p = ais.Policy{Copies: p.Copies}
	}
	return Failures{
		Nodes: Achievable(p, len(h.disks)),
		Disks: min(Promise(p), max(h.copiesKept(p.Copies)-1, 0)),
		Zones: AchievableZones(p, h.zones),
	}
}

// disksOfSets returns the disk failures that coded sets survive at best. Shards share a disk if mountpaths share a
// filesystem, or after disks were removed. A single target's failed disks are not counted, so they lower nothing here.
func (h hardware) disksOfSets(p ais.Policy) int {
	usable := 0
	for _, disks := range h.disks {
		usable += min(disks, p.Parity)
	}
	if usable == 0 || len(h.disks) == 1 {
		return Promise(p)
	}
	return survivesDealt(p, usable)
}

// copiesKept returns how many copies every slot gets. They are dealt to the targets in turn, and each needs a disk.
func (h hardware) copiesKept(copies int) (kept int) {
	for dealt := range copies {
		if targets := len(h.disks); targets > 0 && h.disks[dealt%targets] > dealt/targets {
			kept++
		}
	}
	return kept
}
