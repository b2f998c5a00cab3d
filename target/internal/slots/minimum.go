package slots

import (
	"maps"
	"slices"
	"sync/atomic"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/plural"
)

// A write needs ais.Bucket.WriteMinimum disks, or as many as the cluster has if that is fewer. What the cluster has does
// not depend on any failure: a target counts until it is decommissioned or forgotten, and a disk until it is detached or
// forgotten. With two copies:
//
//	two targets with one disk each, one is down or out   refused
//	two targets with two disks each, one is down         the other writes to both of its disks
//	one target with two disks, one has failed            refused
//	one target with one disk                             acknowledged

// CheckMinimum says why a write that is on so many disks must not be acknowledged. Its replica set may have shrunk
// since BeginWrite.
func (w *Write) CheckMinimum(b *ais.Bucket, disks int) error {
	return w.s.checkMinimum(w.m, b, w.tn.Copies(), disks)
}

func (s *Slot) checkMinimum(m *cmap.Map, b *ais.Bucket, copies, disks int) error {
	want := b.WriteMinimum(copies)
	if disks >= want {
		return nil
	}
	// The disks of other nodes are unknown, and a target's share of the copies does not grow with its own.
	possible := s.t.newcomers.targets(m)
	cause := "a node is away"
	if possible <= 1 {
		possible = s.t.opt.Disks.Expected(s.id, copies)
		cause = "a disk is away, or its resilver has not ended"
	}
	want = min(want, possible)
	if disks >= want {
		return nil
	}
	return ais.NounErrorf(ais.Unavailable, ais.NounCopies, "bucket %s needs %d disks for a write, and has only %s in service: %s; 'ais show cluster' has the next step",
		b.Name, want, plural.Of(disks, "disk"), cause)
}

// newcomers are the targets that have joined as out, and have not been members yet. Once such a map has settled, it
// looks as if they had failed, so a process that has not seen them join counts them.
type newcomers struct {
	since atomic.Pointer[map[ais.NodeID]ais.MapVersion] // cmap.Node.Since of each
}

// Newcomers returns the targets that do not count yet towards the disks that a write needs.
func (t *Table) Newcomers() []ais.NodeID {
	since := t.newcomers.since.Load()
	if since == nil {
		return nil
	}
	return slices.Sorted(maps.Keys(*since))
}

// note follows a new map. Calls must not overlap.
func (c *newcomers) note(m *cmap.Map) {
	since := map[ais.NodeID]ais.MapVersion{}
	for _, n := range m.Targets() {
		joined := n.State == cmap.Out && n.Since > m.Settled() && !m.WasMember(n.ID)
		if joined || c.has(n) {
			since[n.ID] = n.Since
		}
	}
	c.since.Store(&since)
}

func (c *newcomers) has(n *cmap.Node) bool {
	since := c.since.Load()
	return since != nil && (*since)[n.ID] == n.Since
}

// targets counts those that are neither newcomers nor decommissioned.
func (c *newcomers) targets(m *cmap.Map) (count int) {
	nodes := m.Nodes()
	for i := range nodes {
		n := &nodes[i]
		if n.IsTarget() && n.State != cmap.Decommission && !c.has(n) {
			count++
		}
	}
	return count
}
