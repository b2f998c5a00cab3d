package tolerance

import (
	"maps"
	"slices"

	"github.com/ais/ais"
)

// Removal is a set of nodes and disks. The zero value is empty.
type Removal struct {
	Nodes []ais.NodeID
	Disks map[ais.NodeID][]ais.MountpathID
	// Temporary says that they will return, so that Impact.Lost may leave out sets that only a full count would show.
	Temporary bool
}

// Empty reports whether nothing is removed.
func (x Removal) Empty() bool { return len(x.Nodes) == 0 && len(x.Disks) == 0 }

func (x Removal) hasNode(id ais.NodeID) bool { return slices.Contains(x.Nodes, id) }

func (x Removal) hasDisk(node ais.NodeID, d Disk) bool {
	return x.hasNode(node) || slices.Contains(x.Disks[node], d.ID)
}

// involved returns the nodes that are removed, or lose a disk.
func (x Removal) involved() []ais.NodeID {
	return slices.AppendSeq(slices.Clone(x.Nodes), maps.Keys(x.Disks))
}

// widened adds the nodes that cannot be told from their removed disks: one that loses its last disk exits, and one that
// is silent has not said what each disk holds.
func (x Removal) widened(s Survey) Removal {
	wide := Removal{Nodes: slices.Clone(x.Nodes), Disks: x.Disks, Temporary: x.Temporary}
	for id := range x.Disks {
		if !x.leavesKnownDisk(s.report(id)) {
			wide.Nodes = append(wide.Nodes, id)
		}
	}
	return wide
}

// leavesKnownDisk reports whether a node keeps a disk in service whose contents are known. r is nil if the node is silent.
func (x Removal) leavesKnownDisk(r *Report) bool {
	if r == nil {
		return false
	}
	return slices.ContainsFunc(r.Disks, func(d Disk) bool { return !d.Offline && !x.hasDisk(r.Node, d) })
}

// unseen reports whether the survey does not show the contents of some part of a removal, which may then hold any shard.
// failed says that its slots count too, and implies unseen.
func (s Survey) unseen(x Removal) (unseen, failed bool) {
	for _, t := range s.Map.Targets() {
		silent := s.report(t.ID) == nil
		if !x.hasNode(t.ID) || !silent {
			continue
		}
		if !s.replaced(t) {
			return true, true
		}
		unseen = true // other nodes have its slots
	}
	for _, r := range s.Reports {
		for _, d := range r.Disks {
			if x.hasDisk(r.Node, d) && d.Offline && !d.Drained {
				return true, true
			}
		}
	}
	return unseen, false
}

// without returns the survey as it would be after a removal.
func (s Survey) without(x Removal) Survey {
	return s.edit(func(r *Report) *Report {
		if x.hasNode(r.Node) {
			return nil
		}
		if removed := x.Disks[r.Node]; len(removed) > 0 {
			return r.withoutDisks(removed)
		}
		return r
	})
}

// withoutDisks returns what a node would report after the loss of some disks.
func (r *Report) withoutDisks(removed []ais.MountpathID) *Report {
	next := *r
	next.Disks = nil
	var loss diskLoss
	for _, d := range r.Disks {
		if !slices.Contains(removed, d.ID) {
			loss.left.add(d)
			next.Disks = append(next.Disks, d)
			continue
		}
		loss.gone.add(d)
		if d.Damaged {
			next.Damaged--
		}
	}
	next.Replicas = nil
	for _, before := range r.Replicas {
		next.Replicas = append(next.Replicas, loss.split(before)...)
	}
	return &next
}
