package autocode

import (
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/room"
	"github.com/ais/ais/target/erasure/spread"
)

// parse reads nodes such as "a:1,4c b:2": a zone, and then the TiB of each disk. "c" marks the capacity pool.
func parse(t *testing.T, text string) (disks []room.Disk) {
	t.Helper()
	for i, node := range strings.Fields(text) {
		zone, list, zoned := strings.Cut(node, ":")
		if !zoned {
			zone, list = "", node
		}
		for j, disk := range strings.Split(list, ",") {
			size, capacity := strings.CutSuffix(disk, "c")
			tib, err := strconv.ParseInt(size, 10, 64)
			if err != nil {
				t.Fatal(err)
			}
			disks = append(disks, room.Disk{Node: ais.NodeID(i + 1), Zone: zone, Name: fmt.Sprint(j), Capacity: capacity, Size: tib << 40})
		}
	}
	return disks
}

func TestChoose(t *testing.T) {
	for _, c := range []struct {
		shape        string
		data, widest int
	}{
		{"", 0, 0},
		{"1", 0, 0},
		{"1,1,1", 0, 1},
		{"1,1,1,1", 2, 2},
		{"1,1,1,1,1,1,1,1", 6, 6},
		{"1,1,1,1,1,1,1,1,1,1,1,1", 8, 8},
		{"1 1", 0, 0},
		{"1,1,1,1 1", 0, 1},
		{"1,1 1,1", 2, 2},
		{"1,1,1,1 1,1,1,1", 2, 2},
		{"1,1 1,1 1,1", 0, 1},
		{"1,1 1,1 1,1 1,1", 2, 2},
		{"1 1 1 1 1 1", 4, 4},
		{"1 1 1 1 1 1 1 1 1 1 1", 8, 8},
		{"a:1,1 b:1,1", 2, 2},
		{"a:1 a:1 a:1 b:1 b:1 b:1", 2, 2},
		{"a:1,1 a:1,1 a:1,1 b:1,1", 0, 1},
		{"a:1 a:1 b:1 b:1 c:1 c:1", 0, 1},
		{"a:1 a:1 b:1 b:1 c:1 c:1 d:1 d:1", 2, 2},
		{"1 10 10 10", 0, 2},          // the small node limits every set
		{"1 10 10 10 10 10 10", 4, 5}, // a narrower code can leave it out
		{"1,9c 1,9c 1,9c", 1, 1},
		{"1,9c 1 1", 1, 1},
		{"1,1,1,1,9c,9c,9c", 1, 1},
		{"1,9c,9c,9c,9c,9c,9c", 4, 4},
		{"1,9c,9c 1,9c,9c", 2, 2},
		{"1,9c,9c 1,9c", 1, 1},
		{"1,1,1,1,9c,9c", 0, dataMax}, // no set fits in the pool, so none is rewritten
	} {
		want := control.Auto{Data: c.data, Widest: c.widest, Pooled: strings.Contains(c.shape, "9c")}
		if got := Choose(parse(t, c.shape)); got != want {
			t.Errorf("%q: got %+v, want %+v", c.shape, got, want)
		}
	}
}

// safe reports whether the real placement accepts sets of K+2, and spreads each as well as three copies.
func safe(m *cmap.Map, nodes []spread.Node, zones, data int) bool {
	copies := spread.Tolerance{Zones: min(zones, 3) - 1, Nodes: min(len(nodes), 3) - 1}
	for n := range uint64(30) {
		set := ais.MakeSetID(n*0x9e3779b97f4a7c15, data, control.AutoParity)
		plan, err := spread.PlaceNew(m, set, nodes) // it refuses shards that would share a disk
		if err != nil || spread.CheckShare(plan.Holders, control.AutoParity) != nil {
			return false
		}
		var shards []spread.Location
		for i, id := range plan.Holders {
			shards = append(shards, spread.Location{Node: id, Filesystem: i})
		}
		if got := spread.Of(m, set, shards); got.Zones < copies.Zones || got.Nodes < copies.Nodes {
			return false
		}
	}
	return true
}

func TestTheChoiceIsSafeAndHasTheMostRoom(t *testing.T) {
	for seed := range uint64(150) {
		rng := rand.New(rand.NewPCG(seed, 0))
		m, zones, zoneCount := cmap.New(1), map[string]bool{}, 1+rng.IntN(2)*rng.IntN(6)
		var nodes []spread.Node
		var disks []room.Disk
		for i := range 1 + rng.IntN(3+rng.IntN(2)*8) {
			n := cmap.Node{ID: ais.NodeID(i + 1), Seat: ais.SeatID(i + 1), Roles: ais.RoleTarget, Epoch: 1, Weight: 1, Zone: fmt.Sprint(rng.IntN(zoneCount))}
			var err error
			if m, err = m.Join(n); err != nil {
				t.Fatal(err)
			}
			zones[n.Zone] = true
			nodes = append(nodes, spread.Empty(n.ID, 1+rng.IntN(2+rng.IntN(2)*8)))
			for j := range nodes[i].Disks {
				size := (1 + rng.Int64N(4)) << 40
				disks = append(disks, room.Disk{Node: n.ID, Zone: n.Zone, Name: fmt.Sprint(j), Size: size, Free: size})
			}
		}
		got := Choose(disks)
		most := room.Fit(disks, got.Policy()).Bytes
		for data := 1; data <= dataMax; data++ {
			isSafe := safe(m, nodes, len(zones), data)
			if isSafe != (data <= got.Widest) {
				t.Fatalf("seed %d: got %+v, but %d+2 is safe: %v; %+v", seed, got, data, isSafe, disks)
			}
			if isSafe && data > 1 && room.Fit(disks, control.Auto{Data: data}.Policy()).Bytes > most {
				t.Fatalf("seed %d: got %+v, but %d+2 has more room on %+v", seed, got, data, disks)
			}
		}
		if got.Data > got.Widest || got.Data == 1 || most < room.Fit(disks, ais.Policy{Copies: 3}).Bytes {
			t.Fatalf("seed %d: got %+v, which is unsafe or no better than copies on %+v", seed, got, disks)
		}
	}
}
