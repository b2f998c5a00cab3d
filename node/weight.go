package node

import (
	"context"
	"math"
	"sync/atomic"
	"time"

	"github.com/ais/ais/control"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/volume"
)

// How the size of this node in the map follows its mountpaths. Each change moves slots between nodes, so a disk that is
// replaced within the hour changes nothing.
const (
	weighEvery  = time.Minute
	weighAfter  = time.Hour
	weighTenths = 1 // least difference that counts, in tenths of what the map has
	// capacityDrift is the part by which a capacity may differ from the map's. ZFS reports another size at every start.
	capacityDrift = 50
)

// weigher has the map know the size of this target.
type weigher struct {
	n    *node
	size atomic.Pointer[mountpath.Size] // what the map is to know
	told atomic.Uint32                  // the weight that replaces that of the start; 0: none
}

// defaultReserve ignores the settings, so that a change of them moves no data between nodes.
func defaultReserve(sizeBytes int64) int64 {
	c := volume.DefaultConfig()
	return c.Reserve(sizeBytes, 0)
}

func (w *weigher) measure(ctx context.Context) *mountpath.Size {
	return new(w.n.disks.Size(ctx, defaultReserve))
}

// spread evens out the mountpaths of a new target, before its stores are opened.
func (w *weigher) spread(ctx context.Context) error {
	if w.n.disks.Epoch() != 1 {
		return nil
	}
	joined, cancel := context.WithTimeout(ctx, rejoinAfter)
	defer cancel()
	_ = w.n.await(joined, func(v *control.View) bool { _, ok := v.Map().Node(w.n.record.Node); return ok }) // else the resilver does it
	e := mountpath.Evener{Set: w.n.disks, Self: w.n.record.Node, Reserve: defaultReserve}
	return e.Begin(ctx, w.n.replica.View().Map())
}

func capacityMiB(size *mountpath.Size) uint32 {
	return uint32(min(max(size.Usable>>20, 1), math.MaxUint32))
}

// tell has the map know a size at once.
func (w *weigher) tell(ctx context.Context, size *mountpath.Size) {
	exact := *size
	exact.Estimated = false
	w.size.Store(&exact)
	w.tellWeight(size.Weight)
	w.announce(ctx)
}

func (w *weigher) tellWeight(weight uint32) {
	if w.told.Swap(weight) != weight {
		w.n.replica.StandingChanged()
	}
}

// capacityDue reports whether the map, which has some capacity, is to get that of a size.
func capacityDue(known uint32, size *mountpath.Size) bool {
	now := capacityMiB(size)
	return known == 0 || !size.Estimated && max(now, known)-min(now, known) > known/capacityDrift
}

// announce brings the map up to date, and reports whether it has to be called again.
func (w *weigher) announce(ctx context.Context) (again bool) {
	v, size := w.n.replica.View(), w.size.Load()
	me, ok := v.Map().Node(w.n.record.Node)
	if !ok || !me.IsTarget() || v.Level() < control.CapacityLevel {
		return false
	}
	if size.Shared && v.Map().Exact() {
		w.tellWeight(size.Weight) // see node.start
	}
	if !capacityDue(me.Capacity, size) {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, rejoinMax)
	defer cancel()
	_, _, err := w.n.replica.Propose(ctx, control.NodeCapacity{ID: me.ID, Capacity: capacityMiB(size)})
	return err != nil
}

// run announces the size of the start as soon as the cluster can record it, and later one that has been another for long.
func (w *weigher) run(ctx context.Context) error {
	tick := time.NewTicker(weighEvery)
	defer tick.Stop()
	for s := (scales{}); ; {
		changed := w.n.replica.Changed()
		for w.announce(ctx) {
			if err := wait(ctx, time.Second); err != nil {
				return endOf(ctx, err)
			}
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return endOf(ctx, context.Cause(ctx))
		case now := <-tick.C:
			s.told = capacityMiB(w.size.Load())
			if size := w.measure(ctx); s.weigh(now, capacityMiB(size)) {
				w.tell(ctx, size)
			}
		}
	}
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
