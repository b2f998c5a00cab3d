package autocode

import (
	"maps"
	"math"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/room"
)

// dataMax bounds K. A wider code saves little, and reads more to rebuild a shard.
const dataMax = 8

// Choose returns the code that gives the most room on some disks, of those that survive as many zones, nodes and disks
// as three copies do. Their free space does not count. Of equal codes it takes the widest.
//
// Copies compete with the codes. On nodes of 1, 10, 10 and 10 TB, 2+2 needs the small node for every set and gives 2 TB,
// while copies give 10. With a capacity pool they do not compete, because only shards reach it. There 1+2 takes their place.
func Choose(disks []room.Disk) control.Auto {
	disks = room.Empty(disks)
	h := hardwareOf(disks)
	best := control.Auto{Widest: max(min(h.widestOnNodes(), h.widestInZones(), dataMax), 0), Pooled: h.pooled}
	narrowest, most := 1, int64(0)
	switch {
	case !h.pooled:
		narrowest = 2
		most = room.Fit(disks, best.Policy()).Bytes
	case best.Widest == 0: // the pool takes no set yet, and those that exist must not fill the main pool
		return control.Auto{Widest: dataMax, Pooled: true}
	}
	for code := (control.Auto{Data: narrowest}); code.Data <= best.Widest; code.Data++ {
		if bytes := room.Fit(disks, code.Policy()).Bytes; bytes >= most {
			best.Data = code.Data
			most = bytes
		}
	}
	return best
}

// hardware counts what fails together.
type hardware struct {
	disks  []int // that take shards, of each node
	zones  []int // the nodes of each
	pooled bool
}

func hardwareOf(disks []room.Disk) (h hardware) {
	all, capacity, zones := map[ais.NodeID]int{}, map[ais.NodeID]int{}, map[string]int{}
	for _, d := range disks {
		if all[d.Node] == 0 {
			zones[d.Zone]++
		}
		all[d.Node]++
		if d.Capacity {
			capacity[d.Node]++
		}
	}
	maps.Copy(all, capacity)
	return hardware{disks: slices.Collect(maps.Values(all)), zones: slices.Collect(maps.Values(zones)), pooled: len(capacity) > 0}
}

// widestOnNodes returns the largest K that gives each shard a disk, and survives as many nodes as three copies. Those
// survive two nodes of three or more, so each node may hold one shard. They survive one node of two, so each may hold two.
func (h hardware) widestOnNodes() int {
	switch len(h.disks) {
	case 1:
		return h.disks[0] - control.AutoParity
	case 2:
		return widestOnPair(h.disks)
	}
	return len(h.disks) - control.AutoParity
}

// widestInZones is widestOnNodes for zones. The map spreads shards over nodes before zones, so a zone takes two shards
// only if it has two nodes, or if there are only two nodes in all.
func (h hardware) widestInZones() int {
	switch {
	case len(h.zones) == 1 || len(h.disks) == 2:
		return math.MaxInt
	case len(h.zones) == 2:
		return widestOnPair(h.zones)
	}
	return len(h.zones) - control.AutoParity
}

// widestOnPair returns the largest K that survives the loss of either of two parts, which have so many places for a shard.
func widestOnPair(places []int) int {
	return min(places[0], control.AutoParity) + min(places[1], control.AutoParity) - control.AutoParity
}
