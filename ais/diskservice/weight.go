package diskservice

import (
	"context"
	"math"
	"sync/atomic"
	"time"

	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/nodestate"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/mountpath/volume"
)

// How the size of this node in the map follows its mountpaths. Each change moves slots between nodes, so a disk that is
// replaced within the hour changes nothing, if its data fits on the other disks of the node.
const (
	weighEvery  = time.Minute
	weighAfter  = time.Hour
	weighTenths = 1 // least difference that counts, in tenths of what the map has
	// capacityDrift is the part by which a capacity may differ from the map's. ZFS reports another size at every start.
	capacityDrift = 50
)

// The longest waits for the map to list a new target, and for a new capacity to be committed.
const (
	joinedMax   = 2 * time.Second
	announceMax = 15 * time.Second
)

// Weigher has the map know the size of this target.
type Weigher struct {
	Disks   *mountpath.Set
	State   *nodestate.State // not needed by Begin and Size, like Changed
	Changed func()           // is called when Weight has another result

	size atomic.Pointer[mountpath.Size] // what the map is to know
	told atomic.Uint32
}

// Begin takes the size of the start. A node without disks has none.
func (w *Weigher) Begin(ctx context.Context) {
	if w.Disks != nil {
		w.size.Store(w.measure(ctx))
	}
}

// Size implements membership.Config.Size.
func (w *Weigher) Size() (weight, capacity uint32, shared bool) {
	if size := w.size.Load(); size != nil {
		return size.Weight, capacityMiB(size), size.Shared
	}
	return 0, 0, false
}

// Weight returns the weight that replaces that of the start, or 0.
func (w *Weigher) Weight() uint32 { return w.told.Load() }

// defaultReserve ignores the settings, so that a change of them moves no data between nodes.
func defaultReserve(sizeBytes int64) int64 {
	c := volume.DefaultConfig()
	return c.Reserve(sizeBytes, 0)
}

func (w *Weigher) measure(ctx context.Context) *mountpath.Size {
	return new(w.Disks.Size(ctx, defaultReserve))
}

// Spread evens out the mountpaths of a new target, before its stores are opened. Any other keeps its pins until
// RelieveCrowdedDisks has measured them.
func (w *Weigher) Spread(ctx context.Context) error {
	if w.Disks.Epoch() != 1 {
		w.Disks.SetShares(mountpath.Shares{Unknown: true})
		return nil
	}
	joined, cancel := context.WithTimeout(ctx, joinedMax)
	defer cancel()
	_ = w.State.Await(joined, func(v *control.View) bool { _, ok := v.Map().Node(w.State.Self()); return ok }) // else the resilver does it
	e := mountpath.Evener{Set: w.Disks, Self: w.State.Self(), Reserve: defaultReserve}
	m := w.State.Map()
	if next, err := m.SetStates([]cmap.StateChange{{ID: e.Self, State: cmap.Alive}}); err == nil {
		m = next // it has joined as out
		m.Prepare()
	}
	return e.Begin(ctx, m)
}

func capacityMiB(size *mountpath.Size) uint32 {
	return uint32(min(max(size.Usable>>20, 1), math.MaxUint32))
}

// tell has the map know a size at once.
func (w *Weigher) tell(ctx context.Context, size *mountpath.Size) {
	exact := *size
	exact.Estimated = false
	w.size.Store(&exact)
	w.tellWeight(size.Weight)
	w.announce(ctx)
}

func (w *Weigher) tellWeight(weight uint32) {
	if w.told.Swap(weight) != weight {
		w.Changed()
	}
}

// capacityDue reports whether the map, which has some capacity, is to get that of a size.
func capacityDue(known uint32, size *mountpath.Size) bool {
	now := capacityMiB(size)
	return known == 0 || !size.Estimated && max(now, known)-min(now, known) > known/capacityDrift
}

// announce brings the map up to date.
func (w *Weigher) announce(ctx context.Context) {
	v, size := w.State.View(), w.size.Load()
	me, ok := v.Map().Node(w.State.Self())
	if !ok || !me.IsTarget() {
		return
	}
	if size.Shared && v.Map().Exact() {
		w.tellWeight(size.Weight) // see membership.Member.Start
	}
	if !capacityDue(me.Capacity, size) {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, announceMax)
	defer cancel()
	_, _, _ = w.State.Propose(ctx, control.NodeCapacity{ID: me.ID, Capacity: capacityMiB(size)}) // KeepShare repeats it
}

// scales decides when a weight has been another for long enough.
type scales struct {
	told  uint32    // what the map has
	since time.Time // when it was found to be another; zero: it is not
}

// weigh reports whether the map is to know the weight of now, which is told then.
func (s *scales) weigh(now time.Time, weight uint32) bool {
	difference := max(weight, s.told) - min(weight, s.told)
	switch {
	case weight == 0 || 10*uint64(difference) < weighTenths*uint64(s.told):
		s.since = time.Time{}
	case s.since.IsZero():
		s.since = now
	case now.Sub(s.since) >= weighAfter:
		s.told, s.since = weight, time.Time{}
		return true
	}
	return false
}
