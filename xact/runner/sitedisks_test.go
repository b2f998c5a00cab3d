package runner

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/xact/convert"
	"github.com/ais/ais/xact/job"
	"github.com/ais/ais/xact/rebuild"
)

const (
	volumeLive = 100 << 20 // bytes that a vacuum moves
	shardSize  = 1 << 20
)

// disks simulates the volumes of all targets. Vacuuming a volume and encoding a set each take a second.
type disks struct {
	site *site

	mu        sync.Mutex
	garbage   map[ais.NodeID][]job.Garbage
	vacuum    func(ctx context.Context, node ais.NodeID, id ais.VolumeID) error // runs before each vacuum, if set
	unchecked map[ais.NodeID][]job.Inspection
	inspected []job.InspectRequest
	uncoded   map[ais.NodeID]int        // sets that each home has left
	encoders  map[ais.NodeID]ais.NodeID // by home: the node that encoded its last set
	room      int64                     // if not 0, a larger set is refused
	runs      []string                  // of the plans
	refused   []ais.SetID
	sets      uint64
	busy      int // vacuums and encodings under way
	mostBusy  int
	purge     time.Time // if not zero, tombstones wait until then
	finished  int       // sweeps
}

func newDisks(s *site) *disks {
	return &disks{site: s, garbage: map[ais.NodeID][]job.Garbage{}, unchecked: map[ais.NodeID][]job.Inspection{},
		uncoded: map[ais.NodeID]int{}, encoders: map[ais.NodeID]ais.NodeID{}}
}

func (d *disks) locked(do func()) {
	d.mu.Lock()
	defer d.mu.Unlock()
	do()
}

// litter gives a node volumes that are half dead, spread over some disks.
func (d *disks) litter(node ais.NodeID, volumes, disks int) {
	d.locked(func() {
		for i := range volumes {
			d.garbage[node] = append(d.garbage[node], job.Garbage{Mountpath: ais.MountpathID(1 + i%disks), Volume: ais.VolumeID(i + 1), Dead: 50, Live: volumeLive, Free: 1 << 40})
		}
	})
}

// left returns the volumes to vacuum and the sets to encode, on all nodes.
func (d *disks) left() (n int) {
	d.locked(func() {
		for _, all := range d.garbage {
			n += len(all)
		}
		for _, sets := range d.uncoded {
			n += sets
		}
	})
	return n
}

func (d *disks) work(ctx context.Context) error {
	d.locked(func() { d.busy++; d.mostBusy = max(d.mostBusy, d.busy) })
	defer d.locked(func() { d.busy-- })
	return flow.Sleep(ctx, time.Second)
}

// nodeDisks implements what vacuum, inspect and ec need of a target.
type nodeDisks struct {
	convert.Recoder // not called
	*disks
	id ais.NodeID
}

func (d nodeDisks) Garbage() (all []job.Garbage) {
	d.locked(func() { all = slices.Clone(d.garbage[d.id]) })
	return all
}

func (d nodeDisks) Vacuum(ctx context.Context, _ ais.MountpathID, id ais.VolumeID, walked func(int64)) error {
	var before func(context.Context, ais.NodeID, ais.VolumeID) error
	if d.locked(func() { before = d.vacuum }); before != nil {
		if err := before(ctx, d.id, id); err != nil {
			return err
		}
	}
	if err := d.work(ctx); err != nil {
		return err
	}
	walked(volumeLive)
	d.locked(func() {
		d.garbage[d.id] = slices.DeleteFunc(d.garbage[d.id], func(g job.Garbage) bool { return g.Volume == id })
	})
	return nil
}

func (d nodeDisks) Inspections() (all []job.Inspection) {
	d.locked(func() { all = slices.Clone(d.unchecked[d.id]) })
	return all
}

func (d nodeDisks) Inspect(ctx context.Context, r job.InspectRequest, p job.InspectProgress) error {
	d.locked(func() { d.inspected = append(d.inspected, r) })
	disk := d.Inspections()[r.Mountpath-1]
	for read := int64(0); read < disk.Bytes; read += r.Bandwidth() {
		if err := flow.Sleep(ctx, time.Second); err != nil {
			return err
		}
		p.Done(0, r.Bandwidth())
	}
	d.locked(func() { d.unchecked[d.id][r.Mountpath-1].Oldest = time.Now().UnixMilli() })
	return nil
}

func (d nodeDisks) Packable(ais.BucketID, time.Duration) (int, int64) { return 0, 0 }

func (d nodeDisks) Pack(_ context.Context, r job.PackRequest) (plan job.PackPlan, err error) {
	d.locked(func() {
		if d.uncoded[d.id] > 0 {
			plan = job.PackPlan{Size: shardSize, Records: 1, Bytes: shardSize}
		}
		if plan.Size > 0 && d.room != 0 {
			plan.Size, plan.Bytes, d.runs = r.Size, r.Size, append(d.runs, r.Run)
		}
	})
	return plan, nil
}

func (d nodeDisks) CommitPack(_ context.Context, set ais.SetID) (err error) {
	d.locked(func() {
		if slices.Contains(d.refused, set) {
			err = ais.Errorf(ais.Unavailable, "the set has no shards")
		} else {
			d.uncoded[d.id]--
		}
	})
	return err
}

// nodeSets implements the Sets of xact.Parts for one node.
type nodeSets struct {
	rebuild.Sets // not called
	*disks
	id ais.NodeID
}

func (s nodeSets) NewSet(data, parity int) (set ais.SetID) {
	s.locked(func() { s.sets++; set = ais.MakeSetID(s.sets, data, parity) })
	return set
}

func (s nodeSets) Encode(ctx context.Context, set ais.SetID, home ais.NodeID, size int64, progress func(int64)) (err error) {
	s.locked(func() {
		if s.room != 0 && size > s.room {
			s.refused, err = append(s.refused, set), ais.Errorf(ais.Exhausted, "no space for a shard")
		}
	})
	if err != nil {
		return err
	}
	if err := s.work(ctx); err != nil {
		return err
	}
	progress(size)
	s.locked(func() { s.encoders[home] = s.id })
	return nil
}

func (nodeSets) Lacking() (int, int) { return 0, 0 }

func (nodeSets) Measure(ais.MountpathID) {}

func (nodeSets) UninspectedBytes(ais.MountpathID, int64) int64 { return 0 }

func (nodeSets) InspectNext(context.Context, ais.MountpathID, int64, func() int64, func(int64)) (bool, error) {
	return false, nil
}
