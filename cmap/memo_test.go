package cmap

import (
	"reflect"
	"testing"

	"github.com/ais/ais"
)

func TestMemoAgreesWithMap(t *testing.T) {
	for _, count := range []int{3, 8} { // the second has more rank orders than a Memo keeps
		var nodes []Node
		for id := range count {
			nodes = append(nodes, target(id+1))
		}
		m := joined(t, nodes...)
		for id := range 3 {
			m = must(t)(must(t)(m.SetStates(set(id+1, Maintenance))).SetStates(set(id+1, Alive)))
		}
		c := NewMemo(m, 2)
		for slot := range ais.Slot(4000) {
			for n := range 3 {
				if !reflect.DeepEqual(c.Groups(slot, n+1), m.Groups(slot, n+1)) || c.LocalPlace(slot, n) != m.LocalPlace(slot, 2, n) {
					t.Fatalf("%d targets, slot %d, %d copies: the memo differs from the map", count, slot, n+1)
				}
			}
		}
		if got := testing.AllocsPerRun(10, func() { c.Groups(0, 2) }); got > 0 {
			t.Errorf("a known history costs %v allocations", got)
		}
	}
}
