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
	if slices.ContainsFunc(x.involved(), func(id ais.NodeID) bool { return s.inState(id, cmap.Alive) }) {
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
	var present uint32
	for _, f := range files {
		present |= 1 << f.shard
	}
	for i, r := range s.Reports {
		one := a.onNode(r, a.layout[i].Disks, holders, present)
		all.shards |= one.shards
		all.most += one.most
	}
	return all
}

// onNode is the arrival on the removed disks of one node.
func (a *arrivals) onNode(r *Report, disks []spread.Disk, holders []ais.NodeID, present uint32) arrival {
	var held, kept, assigned uint32
	receivers := 0
	for i, d := range disks {
		held |= d.Shards
		if d.Leaving {
			continue
		}
		kept |= d.Shards
		if d.Room != spread.Full && a.removal.hasDisk(r.Node, r.Disks[i]) {
			receivers++
		}
	}
	if receivers == 0 || !a.survey.inState(r.Node, cmap.Alive) {
		return arrival{}
	}
	for shard, id := range holders {
		if id == r.Node {
			assigned |= 1 << shard
		}
	}
	coming := assigned & present &^ kept
	most := receivers
	if a.removal.hasNode(r.Node) { // a node never gets more shards than it ends up with
		most = max(0, bits.OnesCount32(assigned)-bits.OnesCount32(held))
	}
	return arrival{shards: coming, most: min(most, bits.OnesCount32(coming))}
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
