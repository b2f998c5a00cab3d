package node

import (
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/api"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/volume"
)

// setGone implements target.Options.SetGone: too few shards exist, and no node or disk could bring more back.
func (n *node) setGone(ctx context.Context, set ais.SetID) bool {
	m := n.replica.View().Map()
	if n.leased() != nil || !n.coded.Short(ctx, set) {
		return false
	}
	reports := askTargets(ctx, m, peers{n}.Node)
	return !slices.ContainsFunc(m.Targets(), func(t *cmap.Node) bool {
		r := reports[t.ID]
		return r == nil || len(r.Mountpaths) == 0 || slices.ContainsFunc(r.Mountpaths, func(p api.Mountpath) bool { return p.State != api.StateEnabled })
	}) && n.coded.Short(ctx, set) // a disk may have returned in between
}

// mayRefer implements coded.Options.MayRefer. A target has entries only for slots in whose replica set it has been
// since the settled map, and none that were written after it left.
func (n *node) mayRefer(ctx context.Context, m *cmap.Map, away []ais.NodeID, set ais.SetID, size int64) (found bool, err error) {
	view := n.replica.View()
	copies := view.CopiesMost()
	for _, h := range view.CopyHistories() {
		for _, era := range h.Live(m.Settled()) {
			copies = max(copies, era.Copies)
		}
	}
	visit := func(slot ais.Slot, stamp ais.Stamp) bool {
		found = slices.ContainsFunc(away, func(id ais.NodeID) bool {
			if t, ok := m.Node(id); ok && t.State != cmap.Alive && ais.MapVersion(stamp.MapVersion()) >= t.Since {
				return false
			}
			return m.Cut() != m.Settled() || slices.ContainsFunc(m.Groups(slot, copies), func(g cmap.Group) bool { return slices.Contains(g.Nodes, id) })
		})
		return !found
	}
	data, _, _ := set.Shape()
	for i := 0; i < data && !found && err == nil; i++ {
		err = volume.WalkShard(packed{ctx, n.coded}, set.Volume(i), size, visit)
	}
	return found, err
}
