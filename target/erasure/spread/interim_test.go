package spread

import (
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

func TestInterimSets(t *testing.T) {
	for name, c := range map[string]struct {
		zones, away, data, parity int
		disks                     []int
		safe, weaker              int // data shards; 0 is a refusal
	}{
		"nothing missing":     {disks: []int{2, 2, 2}, data: 4, parity: 2, safe: 4, weaker: 4},
		"one node of four":    {disks: []int{3, 3, 3, 3}, away: 1, data: 4, parity: 2, safe: 4, weaker: 4},
		"one node of three":   {disks: []int{3, 3, 3}, away: 1, data: 4, parity: 2, safe: 2, weaker: 2},
		"one node of six":     {disks: []int{2, 2, 2, 2, 2, 2}, away: 1, data: 4, parity: 2, safe: 3, weaker: 3},
		"two disks are left":  {disks: []int{1, 1, 1}, away: 1, data: 2, parity: 1, safe: 1, weaker: 1},
		"one disk is left":    {disks: []int{1, 1, 1}, away: 2, data: 2, parity: 1},
		"a disk":              {disks: []int{1, 2, 2}, data: 4, parity: 2, safe: 3, weaker: 3},
		"a node's only disk":  {disks: []int{0, 1, 1}, data: 2, parity: 1, safe: 1, weaker: 1},
		"a disk of one node":  {disks: []int{5}, data: 4, parity: 2, safe: 3, weaker: 3},
		"two nodes of four":   {disks: []int{2, 2, 2, 2}, away: 2, data: 2, parity: 2, weaker: 2},
		"one zone of the two": {zones: 2, disks: []int{2, 2}, away: 1, data: 1, parity: 1, weaker: 1},
	} {
		m, nodes := cluster(t, max(c.zones, 1), c.disks...)
		for _, n := range nodes[:c.away] {
			var err error
			m, err = m.SetStates([]cmap.StateChange{{ID: n.ID, State: cmap.Down}})
			if err != nil {
				t.Fatal(err)
			}
		}
		for n := range uint64(50) {
			draw := func(data int) ais.SetID { return ais.MakeSetID(n*0x9e3779b97f4a7c15, data, c.parity) }
			for weaker, want := range map[bool]int{false: c.safe, true: c.weaker} {
				set, err := Interim(m, draw(c.data), nodes[c.away:], weaker, draw)
				got, _, _ := set.Shape()
				if got != want || (err != nil) != (want == 0) {
					t.Fatalf("%s, weaker %t: got %d data shards, want %d: %v", name, weaker, got, want, err)
				}
			}
		}
	}
}

func TestInterimSetsAvoidAFullDiskUnlessThePoolIsFilling(t *testing.T) {
	for others, want := range map[Room]int{Ample: 3, Tight: 4} {
		m, nodes := cluster(t, 1, 2, 2, 2)
		for _, n := range nodes {
			n.Disks[0].Room = others
			n.Disks[1].Room = others
		}
		nodes[0].Disks[0].Room = Full
		for n := range uint64(50) {
			draw := func(data int) ais.SetID { return ais.MakeSetID(n*0x9e3779b97f4a7c15, data, 2) }
			set, err := Interim(m, draw(4), nodes, false, draw)
			if got, _, _ := set.Shape(); got != want {
				t.Fatalf("other disks with room %d: got %d data shards, want %d: %v", others, got, want, err)
			}
		}
	}
}
