package tolerance

import (
	"math/bits"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/redundancy/spread"
)

// arrivals finds the shards that shard maintenance is about to move onto a Removal. Their sources go a moment later.
type arrivals struct {
	survey  Survey
	removal Removal
	files   map[ais.SetID][]shardFile // nil if no part of the removal can get a shard
	bytes   map[ais.SetID]int64       // of each shard
	layout  []spread.Node             // nodes and disks in the order of the reports; of overwrites it for each set
}

// arrival is what may move onto a removal of one set.
type arrival struct {
	shards uint32 // a bit for each
	most   int    // by which the shards on the removal can grow at any moment
}

func newArrivals(s Survey, x Removal) *arrivals {
	a := &arrivals{survey: s, removal: x}
	if slices.ContainsFunc(x.involved(), func(id ais.NodeID) bool { return s.report(id) != nil }) {
		a.files = s.shardFiles()
		a.bytes = indexSizes(s.Sizes).shards
		a.layout = s.emptyLayout()
	}
	return a
}

func (a *arrivals) of(set ais.SetID) (all arrival) {
	s, files := a.survey, a.files[set]
	if len(files) == 0 || s.inPlace(set, files) {
		return all
	}
	s.layOut(a.layout, files, a.bytes[set])
	holders := spread.Place(s.Map, set, a.layout).Holders
	for i, r := range s.Reports {
		if !a.hasRoom(r, a.layout[i].Disks) {
			continue
		}
		all.add(betweenDisks(a.layout[i].Disks, a.bytes[set]))
		if s.inState(r.Node, cmap.Alive) {
			all.add(a.fromOtherNodes(r, a.layout[i].Disks, holders, files))
		}
	}
	return all
}

// hasRoom reports whether a removed disk of a node can take a shard. It may then get any that moves to that node or in it.
func (a *arrivals) hasRoom(r *Report, disks []spread.Disk) bool {
	for i, d := range disks {
		if a.removal.hasDisk(r.Node, r.Disks[i]) && !d.Leaving && (r.Older || d.Room != spread.Full) {
			return true
		}
	}
	return false
}

// betweenDisks returns the shards that a node is to put on another of its disks.
func betweenDisks(disks []spread.Disk, shardBytes int64) (moving arrival) {
	var held uint32
	for _, d := range disks {
		held |= d.Shards
	}
	for shard := range bits.Len32(held) {
		if at := spread.Keep(disks, shard, shardBytes); at >= 0 && disks[at].Shards>>shard&1 == 0 {
			moving.add(arrival{shards: 1 << shard, most: 1})
		}
	}
	return moving
}

// fromOtherNodes returns the shards that are to move to a node. It never gets more than it ends up with, so each that
// leaves the removal before makes up for one.
func (a *arrivals) fromOtherNodes(r *Report, disks []spread.Disk, holders []ais.NodeID, files []shardFile) arrival {
	var lacking, present, leaving uint32
	for shard, id := range holders {
		if id == r.Node {
			lacking |= 1 << shard
		}
	}
	for _, f := range files {
		present |= 1 << f.shard
	}
	for i, d := range disks {
		if a.removal.hasDisk(r.Node, r.Disks[i]) {
			leaving |= d.Shards
		}
		lacking &^= d.Shards
	}
	for _, f := range files {
		at := a.survey.Reports[f.report]
		if f.shard < len(holders) && holders[f.shard] == at.Node && (at == r || !a.remains(at, f.disk)) {
			leaving &^= 1 << f.shard
		}
	}
	coming := lacking & present
	most := max(0, bits.OnesCount32(lacking)-bits.OnesCount32(leaving))
	return arrival{shards: coming, most: min(most, bits.OnesCount32(coming))}
}

// remains reports whether a disk is outside the removal, and on a node that is not about to stop.
func (a *arrivals) remains(r *Report, disk int) bool {
	return a.survey.inState(r.Node, cmap.Alive) && !a.removal.hasDisk(r.Node, r.Disks[disk])
}

func (a *arrival) add(more arrival) {
	a.shards |= more.shards
	a.most += more.most
}

// takes returns how many of the shards outside the removal may be inside it at one moment.
func (a arrival) takes(set ais.SetID, outside Shards) (count int) {
	for shard := range bits.Len32(a.shards) {
		if _, there := outside[set.Volume(shard)]; there && a.shards>>shard&1 != 0 {
			count++
		}
	}
	return min(count, a.most)
}
