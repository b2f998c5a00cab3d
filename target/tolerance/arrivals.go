package tolerance

import (
	"math/bits"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/target/erasure/spread"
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
	var credited uint32
	for i, r := range s.Reports {
		disks := a.layout[i].Disks
		if !a.hasRoom(r, disks) {
			continue
		}
		// A node never gets more shards than it ends up with, so each that leaves the removal first makes up for one.
		lacking := lackedBy(a.layout[i], holders)
		leaving := a.leaving(r, holders, files) &^ credited
		credited |= leaving
		coming := lacking & a.sentTo(r, files)
		most := max(0, bits.OnesCount32(lacking)-bits.OnesCount32(leaving))
		all.add(arrival{shards: coming, most: min(most, bits.OnesCount32(coming))})
		all.add(betweenDisks(disks, a.bytes[set]))
	}
	return all
}

// hasRoom reports whether a removed disk of a node can take a shard. It may then get any that moves to that node or in it.
func (a *arrivals) hasRoom(r *Report, disks []spread.Disk) bool {
	for i, d := range disks {
		if a.removal.hasDisk(r.Node, r.Disks[i]) && !d.Leaving && d.Room != spread.Full {
			return true
		}
	}
	return false
}

// lackedBy returns the shards that are assigned to a node, and on none of its disks.
func lackedBy(n spread.Node, holders []ais.NodeID) (lacking uint32) {
	for shard, id := range holders {
		if id == n.ID {
			lacking |= 1 << shard
		}
	}
	return lacking &^ shardsOn(n.Disks)
}

func shardsOn(disks []spread.Disk) (all uint32) {
	for _, d := range disks {
		all |= d.Shards
	}
	return all
}

// sentTo returns the shards that would be sent to a node if they were its own. One in maintenance gets none unless
// some shard cannot stay where it is.
func (a *arrivals) sentTo(r *Report, files []shardFile) uint32 {
	var present, staying uint32
	for _, f := range files {
		present |= 1 << f.shard
		if !a.survey.leaving(f) {
			staying |= 1 << f.shard
		}
	}
	if a.survey.inState(r.Node, cmap.Alive) || staying != present {
		return present
	}
	return 0
}

// leaving returns the shards on the removed disks of a node that belong elsewhere. It omits a second copy whose other
// one is removed or in maintenance too, because the set gains nothing when that goes.
func (a *arrivals) leaving(r *Report, holders []ais.NodeID, files []shardFile) uint32 {
	var here, useless uint32
	for _, f := range files {
		at := a.survey.Reports[f.report]
		removed := a.removal.hasDisk(at.Node, at.Disks[f.disk])
		if at == r && removed {
			here |= 1 << f.shard
		}
		atHolder := f.shard < len(holders) && holders[f.shard] == at.Node
		if atHolder && (removed || !a.survey.inState(at.Node, cmap.Alive)) {
			useless |= 1 << f.shard
		}
	}
	return here &^ useless
}

// betweenDisks returns the shards that a node is to put on another of its disks. Any of them may go first, and so make
// the move of another needless.
func betweenDisks(disks []spread.Disk, shardBytes int64) (moving arrival) {
	after := slices.Clone(disks)
	for shard := range bits.Len32(shardsOn(disks)) {
		bit := uint32(1) << shard
		if to := spread.Keep(disks, shard, shardBytes); to >= 0 && disks[to].Shards&bit == 0 {
			moving.shards |= bit
		}
		if to := spread.Keep(after, shard, shardBytes); to >= 0 && after[to].Shards&bit == 0 {
			for i := range after {
				after[i].Shards &^= bit
			}
			after[to].Shards |= bit
			moving.most++
		}
	}
	return moving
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
