package relink

import (
	"cmp"
	"context"
	"iter"
	"log/slog"
	"sync/atomic"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/volume"
)

// Host is the target to repair.
type Host[Disk any] struct {
	Self   ais.NodeID
	Map    func() *cmap.Map
	InSync func() ais.MapVersion // the newest map under which it needs no backfill
	Stores iter.Seq2[Disk, *volume.Store]
	Shards volume.Shards
	// Gone reports whether a set can never be read again.
	Gone func(context.Context, ais.SetID) bool
	// Freed reports whether the other targets have removed a set. It may be nil.
	Freed func(context.Context, ais.SetID) bool
	// Heal fetches the lost records of a slot from other replicas, and returns how many it got.
	Heal func(context.Context, Disk, ais.Slot) (int, error)
	// Changed is called when a store may have become complete, or Due false.
	Changed func()
	Log     *slog.Logger
}

// Relinker is the state of one target's repair. The zero value is ready.
type Relinker[Disk any] struct {
	repaired atomic.Uint64 // the map version under which the last repair after a return began
	revived  bool          // old records have come back into use, and are not checked yet
	warned   ais.MapVersion
}

// Due reports whether a target has been out, and may still point into freed sets. It may be called during Step.
func (r *Relinker[Disk]) Due(m *cmap.Map, self ais.NodeID) bool {
	n, ok := m.Node(self)
	return ok && ais.MapVersion(r.repaired.Load()) < n.Since && m.Returned(self)
}

// Step does what can be done now. One goroutine calls it repeatedly. revived says that the records of a restored or
// returned disk have come back into use.
func (r *Relinker[Disk]) Step(ctx context.Context, h Host[Disk], revived bool) {
	m := h.Map()
	// Once the target is in sync, its peers have a map in which it is not out, so no further set is freed without it.
	inSync, due := h.InSync() == m.Version(), r.Due(m, h.Self)
	complete := h.replay(ctx)
	if r.revived = r.revived || revived; !due && (!r.revived || !inSync || m.Settled() != m.Version()) {
		return
	}
	final, err := h.repair(ctx)
	switch {
	case !due:
		r.revived = err != nil
	case inSync && complete && final:
		r.revived = r.revived || err != nil
		r.repaired.Store(uint64(m.Version()))
		h.Changed()
	case inSync && err != nil && r.warned < m.Version():
		r.warned = m.Version()
		h.Log.Warn("the map cannot settle until this node has located its erasure-coded objects", "err", err)
	}
}

// replay completes recoveries that met unreadable shards. It reports whether there was none.
func (h Host[Disk]) replay(ctx context.Context) (complete bool) {
	complete = true
	for _, st := range h.Stores {
		if !st.Incomplete(func(ais.BucketID) bool { return true }) {
			continue
		}
		complete = false
		recorded := false
		err := st.ReplayDeferred(ctx, func(ctx context.Context, set ais.SetID) bool {
			m := h.Map()
			freed := h.Freed != nil && h.Freed(ctx, set)
			// A target's map can lag behind its lease, and does not show a return then.
			if n, ok := m.Node(h.Self); !ok || n.State != cmap.Alive || !freed && !h.Gone(ctx, set) || h.Map() != m {
				return false
			}
			if !freed && !m.Returned(h.Self) {
				h.Log.Error("discarding the keys of a lost coded set", "set", set)
				return true
			}
			// The keys may live on in another set, so the store must stop claiming to have all keys.
			if !recorded {
				if recorded = st.LoseKeys(set) == nil; recorded {
					h.Log.Info("the other nodes have removed coded sets that this node refers to: it copies their keys from the other replicas", "set", set)
				}
			}
			return recorded
		})
		if err != nil && ctx.Err() == nil {
			h.Log.Warn("cannot index the keys in coded sets", "err", err)
		}
		h.Changed()
	}
	return complete
}

// repair replaces the records in sets that cannot be confirmed. It does not wait until a set is known to be gone: that
// is never known while a node or a disk is away. final says that any records that are left are marked as damaged, and
// that no replica has supplied them.
func (h Host[Disk]) repair(ctx context.Context) (final bool, failed error) {
	type finding struct{ gone, doubted bool }
	found, hurt, again := map[ais.SetID]finding{}, map[*volume.Store]Disk{}, false
	for disk, st := range h.Stores { // all marks come first, because reads repair marked records by themselves
		if st.LossesAfter(0, &ais.SlotSet{}) != 0 { // a backfill brings no extents for the entries that are here
			hurt[st] = disk
		}
		for _, ref := range st.ShardRefs() {
			set, _ := ref.Volume.Shard()
			f, known := found[set]
			if !known && h.Shards.Hold(ctx, set) != nil {
				f = finding{h.Gone(ctx, set), true}
			}
			switch found[set] = f; {
			case f.gone:
				st.ShardLost(ref.Volume)
				hurt[st] = disk
			case f.doubted:
				defer st.DoubtShard(ref.Volume)()
				hurt[st], again = disk, true
			}
		}
	}
	for st, disk := range hurt {
		for _, held := range st.HeldSlots() {
			healed, err := h.Heal(ctx, disk, held.Slot)
			failed, again = cmp.Or(failed, err), again || healed > 0 || ais.IsKind(err, ais.Exhausted)
		}
	}
	return !again && ctx.Err() == nil, failed
}
