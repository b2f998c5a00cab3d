package cmap

import (
	"math/bits"

	"github.com/ais/ais"
)

// Holders gives the member that is to hold each shard of a coded set, whether alive or not; nil if the map has no members, or set
// is no id of one.
//
// Each pair of shard and member draws a score, -log2(u)/weight as for slots, and the pairs are taken best first. A member holds one
// shard, and zones hold equally many, as far as there are enough of them. So two sets with the same members have nothing to do
// with each other, and where a member comes or goes, hardly more moves than it gains or loses (docs/internals/placement.md).
func (m *Map) Holders(set ais.SetID) []ais.NodeID {
	k, parity, ok := set.Shape()
	members := m.chain.now().members
	if !ok || len(members) == 0 {
		return nil
	}
	d := newShardDealer(members, k+parity)
	holders := make([]ais.NodeID, k+parity)
	bids := make([]shardBid, k+parity)
	for i := range bids {
		bids[i] = d.best(set.Volume(i))
	}
	for range bids {
		first := -1
		for i := range bids {
			if holders[i] != 0 {
				continue
			}
			if !d.allowed(bids[i].member) {
				bids[i] = d.best(set.Volume(i))
			}
			if first < 0 || bids[i].beats(&bids[first]) {
				first = i
			}
		}
		holders[first] = members[bids[first].member].ID
		d.take(bids[first].member)
	}
	return holders
}

// ShardLimits returns how many of the shards of a set Holders gives to one node and to one zone at most, if these were
// the members. There must be a node.
func ShardLimits(nodes []Node, shards int) (perNode, perZone int) {
	d := newShardDealer(asMembers(nodes), shards)
	return d.most, d.zoneMax
}

// shardBid is what a shard has drawn with a member.
type shardBid struct {
	member      int
	score, draw uint64
}

func (b *shardBid) beats(o *shardBid) bool {
	return b.score < o.score || b.score == o.score && b.draw > o.draw
}

// shardDealer knows who may take another shard of a set.
//
// Invariant: some member may. The bounds of all zones together, and of all members, are at least the number of shards.
type shardDealer struct {
	members []member
	zone    []int // of each member
	held    []int // by each member
	most    int   // for a member
	further int   // members that may still hold as many; 0: as many as need be
	inZone  []int // held in each zone
	zoneMax int
}

func newShardDealer(members []member, shards int) *shardDealer {
	d := &shardDealer{members: members, zone: make([]int, len(members)), held: make([]int, len(members)),
		most: (shards + len(members) - 1) / len(members)}
	if d.most > 1 {
		d.further = shards - (d.most-1)*len(members)
	}
	numbers := map[string]int{}
	var sizes []int
	for i := range members {
		z, ok := numbers[members[i].Zone]
		if !ok {
			z = len(sizes)
			numbers[members[i].Zone] = z
			sizes = append(sizes, 0)
		}
		d.zone[i] = z
		sizes[z]++
	}
	d.inZone = make([]int, len(sizes))
	for room := 0; room < shards; {
		d.zoneMax++
		room = 0
		for _, size := range sizes {
			room += min(size*d.most, d.zoneMax)
		}
	}
	return d
}

func (d *shardDealer) allowed(at int) bool {
	return d.held[at] < d.most && d.inZone[d.zone[at]] < d.zoneMax && (d.further != 0 || d.held[at] < d.most-1 || d.most == 1)
}

func (d *shardDealer) take(at int) {
	d.held[at]++
	d.inZone[d.zone[at]]++
	if d.most > 1 && d.held[at] == d.most {
		d.further--
	}
}

// best is the best bid of a shard among those who may take it.
func (d *shardDealer) best(v ais.VolumeID) shardBid {
	for {
		found := shardBid{member: -1}
		for i := range d.members {
			if !d.allowed(i) {
				continue
			}
			b := shardBid{member: i, draw: hashPair(uint64(v), uint64(d.members[i].ID))}
			b.score, _ = bits.Mul64(minusLog2(b.draw)<<scoreShift, ^uint64(0)/uint64(d.members[i].Weight))
			if found.member < 0 || b.beats(&found) {
				found = b
			}
		}
		if found.member >= 0 {
			return found
		}
		d.further = -1 // zones have left too little choice: members may be less even
	}
}
