package reclaim

import (
	"context"
	"slices"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/mountpath/volume"
)

// Rules answers the questions of package erasure and of the stores from what one node knows.
type Rules struct {
	View func() *control.View
	// Lease returns nil while the node has one, so that View is current.
	Lease func() error
	Sets  Sets
	// Abandoned reports whether all other targets whose records count have said that they do not need a set.
	Abandoned func(context.Context, ais.SetID) bool
	// Disks asks the targets of a map for their mountpaths. One that does not answer, or has yet to open them, has none.
	Disks func(context.Context, *cmap.Map) map[ais.NodeID][]api.Mountpath
	// Walk calls visit for each record of a data shard whose body has that size, until visit returns false.
	Walk func(ctx context.Context, shard ais.VolumeID, size int64, visit func(ais.Slot, ais.Stamp) bool) error
	// References is Walk with the bucket of each record, and a reference to it.
	References func(ctx context.Context, shard ais.VolumeID, size int64, visit func(ais.BucketID, volume.Packed) bool) error
	// Ask returns the Answer of a target for each record, as a replica under a map.
	Ask func(ctx context.Context, id ais.NodeID, under ais.MapVersion, copies int, records []volume.Packed) ([]byte, error)
	// Stores returns the stores of this node. It fails until they are open and checked.
	Stores func() (Stores, error)
	// Merging reports whether this node is making a set out of others.
	Merging func(ais.SetID) bool
}

// Sets is the part of erasure.Sets that the rules ask.
type Sets interface {
	Short(ctx context.Context, set ais.SetID) bool
	Confirm(ctx context.Context, set ais.SetID, least int) error
}

// Stores says of each set whether the stores of a target need it.
type Stores interface {
	Refers(sets []ais.SetID) []bool
}

// Refers implements erasure.Home. Stores that are not open yet may need any set.
func (r *Rules) Refers(sets []ais.SetID) []bool {
	stores, err := r.Stores()
	if err != nil {
		return slices.Repeat([]bool{true}, len(sets))
	}
	needed := stores.Refers(sets)
	for i, set := range sets {
		needed[i] = needed[i] || r.Merging(set)
	}
	return needed
}

// Hold implements volume.Shards: enough shards to read the set will stay.
func (r *Rules) Hold(ctx context.Context, set ais.SetID) error {
	needed, _, ok := set.Shape()
	if !ok {
		return ais.Errorf(ais.Invalid, "invalid coded set id %s", set)
	}
	return r.Sets.Confirm(ctx, set, needed)
}

// MayRefer implements erasure.Options.MayRefer: one of the absent targets may have an entry for a record of the set,
// and others have not taken its place.
func (r *Rules) MayRefer(ctx context.Context, m *cmap.Map, away []ais.NodeID, set ais.SetID, size int64) (found bool, err error) {
	view := r.View()
	copies := mostCopies(view.CopiesMost(), view.CopyHistories(), m.Settled())
	visit := func(slot ais.Slot, stamp ais.Stamp) bool {
		found = slices.ContainsFunc(away, func(id ais.NodeID) bool { return mayHaveEntry(m, id, slot, stamp, copies) })
		return !found
	}
	data, _, _ := set.Shape()
	for i := 0; i < data && !found && err == nil; i++ {
		err = r.Walk(ctx, set.Volume(i), size, visit)
	}
	if !found || err != nil || !mayBeReplaced(m, away) {
		return found, err
	}
	c := &census{rules: r, view: view, m: m}
	replaced, err := c.run(ctx, set, size, func(slot ais.Slot) bool { return !visit(slot, ais.Stamp{}) })
	return !replaced, err
}

// mostCopies returns the size of the largest replica set since the settled map. wanted is that of the current policies.
func mostCopies(wanted int, histories map[ais.BucketID]*ais.CopyHistory, settled ais.MapVersion) int {
	most := wanted
	for _, h := range histories {
		for _, era := range h.Live(settled) {
			most = max(most, era.Copies)
		}
	}
	return most
}

// mayHaveEntry reports whether a target may have an entry for a record. It has entries only for slots in whose replica
// set it has been since the settled map, and none that were written after it left. A trimmed history excludes no slot.
func mayHaveEntry(m *cmap.Map, id ais.NodeID, slot ais.Slot, stamp ais.Stamp, copies int) bool {
	if t, ok := m.Node(id); ok && t.State != cmap.Alive && ais.MapVersion(stamp.MapVersion()) >= t.Since {
		return false
	}
	return m.Cut() != m.Settled() || slices.ContainsFunc(m.Groups(slot, copies), func(g cmap.Group) bool { return slices.Contains(g.Nodes, id) })
}

// Gone implements target.Options.SetGone: too few shards exist, and no node or disk could bring more back.
func (r *Rules) Gone(ctx context.Context, set ais.SetID) bool {
	m := r.View().Map()
	return r.goneFrom(ctx, m, m.Targets(), set, mayHaveShards)
}

// Freed implements target.Options.SetFreed: too few shards exist because the cluster has removed them. Unlike Gone it
// does not wait for targets that were out when the map settled. Each entry had a replica on a second target then, which
// would still need the set if those targets had only taken its shards with them. Likewise it does not wait for a disabled
// disk whose slots are in sync on other disks.
func (r *Rules) Freed(ctx context.Context, set ais.SetID) bool {
	m := r.View().Map()
	present := slices.DeleteFunc(m.Targets(), func(t *cmap.Node) bool { return t.State == cmap.Out })
	return len(m.Groups(0, 2)[0].Nodes) == 2 && r.goneFrom(ctx, m, present, set, mayHaveEntries) && r.Abandoned(ctx, set) && r.View().Map() == m
}

// goneFrom reports whether too few shards of a set exist, and no disk of some targets must be awaited.
func (r *Rules) goneFrom(ctx context.Context, m *cmap.Map, targets []*cmap.Node, set ais.SetID, awaited func(api.Mountpath) bool) bool {
	if r.Lease() != nil || !r.Sets.Short(ctx, set) {
		return false
	}
	return allDisksServe(targets, r.Disks(ctx, m), awaited) && r.Sets.Short(ctx, set) // a disk may have returned in between
}

// allDisksServe reports whether every target has answered, has opened its disks, and has none that is awaited.
func allDisksServe(targets []*cmap.Node, disks map[ais.NodeID][]api.Mountpath, awaited func(api.Mountpath) bool) bool {
	for _, t := range targets {
		if len(disks[t.ID]) == 0 || slices.ContainsFunc(disks[t.ID], awaited) {
			return false
		}
	}
	return true
}

// mayHaveShards reports whether a disk could bring shards back. A disabled one has some if it was forced out.
func mayHaveShards(p api.Mountpath) bool { return p.State != api.StateEnabled }

// mayHaveEntries reports whether a disk could bring back entries that its target lacks.
func mayHaveEntries(p api.Mountpath) bool {
	if p.State == "disabled" {
		return p.Missed > 0
	}
	return mayHaveShards(p)
}

// Hot implements target.Options.Hot: the bucket's policy has no erasure coding, so its records are to leave the set.
// During a conversion the job decides when, set by set, and so does the set's owner under the policy auto. Without a
// lease the policy may be outdated, and they stay.
func (r *Rules) Hot(id ais.BucketID, _ ais.SetID) bool {
	if err := r.Lease(); err != nil {
		return false
	}
	view := r.View()
	b, ok := view.BucketByID(id)
	if !ok {
		return false
	}
	policy := view.Policy(b)
	return policy.Data == 0 && !policy.Auto && !view.Converting(b)
}
