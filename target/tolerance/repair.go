package tolerance

import (
	"math/bits"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/target/erasure/spread"
)

// Repair is the work that the targets have left. It leaves out what waits for a node that is down or in maintenance.
type Repair struct {
	Backfill   int // replicas of slots that are not in sync
	Resilver   int // slots that have to move between the disks of a node
	Rebuild    int // shards that have to be computed from others
	Blocked    int // of those, the shards for which no disk has room
	Move       int // shards that have to move
	Draining   int // disks that are being emptied
	Departures int // nodes and disks that wait for narrower sets; the caller of Survey.Repair adds them
	Bytes      int64
	// The parts of Bytes that a resilver moves, and that a rebuild computes. The rest is the work of a rebalance.
	ResilverBytes, RebuildBytes int64
	// Estimated says that the figures for shards are from a sample. Whether there is any work is known nevertheless.
	Estimated bool
	shifts    bool // some shard may move that Move leaves out

	Unrecoverable int               // missing shards of sets that have too few for a rebuild
	Silent        []ais.NodeID      // targets that should have answered, and whose work is unknown
	Drained       []ais.MountpathID // disks out of service that are known to be empty
	// Due names, for each target, some sets with work left of which it holds a shard.
	Due map[ais.NodeID][]ais.SetID
}

// dueMax bounds each list in Repair.Due.
const dueMax = 256

// Pending reports whether some work is known to be left.
func (r Repair) Pending() bool {
	return r.Backfill+r.Resilver+r.Rebuild+r.Move+r.Draining+r.Departures > 0
}

// Done reports whether no work is left.
func (r Repair) Done() bool { return !r.Pending() && len(r.Silent) == 0 }

// Repair returns what remains to repair or move.
func (s Survey) Repair() Repair {
	repair := Repair{Due: map[ais.NodeID][]ais.SetID{}}
	sizes := indexSizes(s.Sizes)
	for _, r := range s.Reports {
		repair.addSlots(r, sizes)
	}
	repair.addSets(s, sizes)
	if s.Rest != nil {
		repair.addRest(s)
	}
	for _, id := range s.silent() {
		awaited := s.inState(id, cmap.Decommission) && repair.Unrecoverable > 0 // it may have those shards
		if awaited || s.inState(id, cmap.Alive) {
			repair.Silent = append(repair.Silent, id)
		}
	}
	return repair
}

func (r *Repair) addSlots(report *Report, sizes sizeIndex) {
	for _, d := range report.Disks {
		if d.Draining {
			r.Draining++
		}
		if d.Drained {
			r.Drained = append(r.Drained, d.ID)
		}
	}
	var backfill, resilver ais.SlotSet
	for _, b := range report.Backlogs {
		fetch := readSlots(b.Fetch)
		mirror := readSlots(b.Mirror)
		move := readSlots(b.Move)
		r.Bytes += sizes.lacking(report.Node, b.Copies, fetch)
		r.Bytes += sizes.largest.sum(b.Copies, mirror)
		moving := sizes.largest.sum(b.Copies, move)
		r.Bytes += moving
		r.ResilverBytes += moving
		for i := range backfill {
			backfill[i] |= fetch[i] | mirror[i]
			resilver[i] |= move[i]
		}
	}
	r.Backfill += backfill.Count()
	r.Resilver += resilver.Count()
}

func (r *Repair) addSets(s Survey, sizes sizeIndex) {
	files := s.shardFiles()
	nodes := s.emptyLayout()
	for _, set := range s.sets() {
		if !s.inPlace(set, files[set]) {
			s.layOut(nodes, files[set], sizes.shards[set])
			r.addSet(s, set, nodes, files[set], sizes.shards[set])
		}
	}
}

// shardFile is one copy of a shard. report and disk are positions in a Survey.
type shardFile struct{ shard, report, disk int }

func (s Survey) shardFiles() map[ais.SetID][]shardFile {
	files := map[ais.SetID][]shardFile{}
	for i, r := range s.Reports {
		for k, d := range r.Disks {
			for _, v := range d.Shards {
				set, shard := v.Shard()
				files[set] = append(files[set], shardFile{shard, i, k})
			}
		}
	}
	return files
}

// inPlace recognizes the usual set cheaply: each shard is where the map says, on a filesystem of its own that stays.
func (s Survey) inPlace(set ais.SetID, files []shardFile) bool {
	holders := s.Map.Holders(set)
	if len(files) != len(holders) {
		return false
	}
	for i, f := range files {
		r := s.Reports[f.report]
		if f.shard >= len(holders) || r.Node != holders[f.shard] || r.Disks[f.disk].Draining || r.Disks[f.disk].Closed {
			return false
		}
		for _, other := range files[:i] {
			crowded := other.report == f.report && r.Disks[other.disk].Filesystem == r.Disks[f.disk].Filesystem
			if crowded || other.shard == f.shard {
				return false
			}
		}
	}
	return true
}

// addSet counts the shards that are not where shard maintenance wants them. It uses the same plan.
func (r *Repair) addSet(s Survey, set ais.SetID, nodes []spread.Node, files []shardFile, shardBytes int64) {
	plan := spread.PlaceBy(s.Auto, s.Map, set, nodes)
	present, misplaced := 0, 0
	var missing uint32 // a bit for each shard
	for shard, holder := range plan.Holders {
		exists := slices.ContainsFunc(files, func(f shardFile) bool { return f.shard == shard })
		stays := slices.ContainsFunc(files, func(f shardFile) bool { return f.shard == shard && !s.leaving(f) })
		if exists {
			present++
		}
		switch {
		case exists && !stays:
			misplaced++
		case !s.inState(holder, cmap.Alive):
			r.shifts = r.shifts || holds(nodes, holder, shard) && willMove(plan, nodes, shard, shardBytes)
		case !exists:
			missing |= 1 << shard
		case willMove(plan, nodes, shard, shardBytes):
			misplaced++
		}
	}
	r.shifts = r.shifts || len(files) > present && !allDelivered(s.Map.Holders(set), nodes, files)
	weight := s.Rest.weight(set)
	if data, _, _ := set.Shape(); present < data {
		r.Unrecoverable += weight * bits.OnesCount32(missing)
		missing = 0
	}
	rebuild := bits.OnesCount32(missing)
	if rebuild+misplaced == 0 {
		return
	}
	r.Rebuild += weight * rebuild
	r.Blocked += weight * bits.OnesCount32(missing&plan.Full)
	r.Move += weight * misplaced
	r.Bytes += int64(weight*(rebuild+misplaced)) * shardBytes
	r.RebuildBytes += int64(weight*rebuild) * shardBytes
	for _, f := range files {
		if id := s.Reports[f.report].Node; len(r.Due[id]) < dueMax {
			r.Due[id] = append(r.Due[id], set)
		}
	}
}

// allDelivered reports whether each shard that exists is where the map wants it. Otherwise the removal of a second
// copy can let a move begin.
func allDelivered(holders []ais.NodeID, nodes []spread.Node, files []shardFile) bool {
	return !slices.ContainsFunc(files, func(f shardFile) bool {
		return f.shard < len(holders) && !holds(nodes, holders[f.shard], f.shard)
	})
}

func holds(nodes []spread.Node, id ais.NodeID, shard int) bool {
	i := slices.IndexFunc(nodes, func(n spread.Node) bool { return n.ID == id })
	return i >= 0 && shardsOn(nodes[i].Disks)>>shard&1 != 0
}

func shardsOn(disks []spread.Disk) (all uint32) {
	for _, d := range disks {
		all |= d.Shards
	}
	return all
}

func (s Survey) leaving(f shardFile) bool {
	r := s.Reports[f.report]
	return r.Disks[f.disk].Draining || s.inState(r.Node, cmap.Decommission)
}

// willMove reports whether there is a better place for a shard, and room in it.
func willMove(plan spread.Plan, nodes []spread.Node, shard int, shardBytes int64) bool {
	holder := slices.IndexFunc(nodes, func(n spread.Node) bool { return n.ID == plan.Holders[shard] })
	if holder < 0 {
		return false
	}
	bit := uint32(1) << shard
	disks := nodes[holder].Disks
	if best := spread.Keep(disks, shard, shardBytes); best >= 0 {
		return disks[best].Shards&bit == 0
	}
	return plan.Ready != 0 && plan.Full&bit == 0 // it is ready, or follows one that is
}

func (s Survey) emptyLayout() []spread.Node {
	nodes := make([]spread.Node, len(s.Reports))
	for i, r := range s.Reports {
		nodes[i] = spread.Node{ID: r.Node, Disks: make([]spread.Disk, len(r.Disks))}
	}
	return nodes
}

// layOut fills in the disks of all targets as they are for one set.
func (s Survey) layOut(nodes []spread.Node, files []shardFile, shardBytes int64) {
	for i, r := range s.Reports {
		for k, d := range r.Disks {
			nodes[i].Disks[k] = spread.Disk{Filesystem: d.Filesystem, Leaving: d.Draining || d.Offline, Closed: d.Closed,
				Room: spread.RoomFor(shardBytes, d.Room, d.Ample)}
		}
	}
	for _, f := range files {
		nodes[f.report].Disks[f.disk].Shards |= 1 << f.shard
	}
}
