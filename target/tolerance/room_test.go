package tolerance

import (
	"slices"
	"testing"

	"github.com/ais/ais"
)

func TestShortfalls(t *testing.T) {
	plain := func(disks int, used int64) Space {
		return Space{Weight: 1, SlotDisks: disks, Main: PoolSpace{Used: used, Room: 90 - used}}
	}
	pooled := func(main, capacity int64) Space {
		s := plain(1, main)
		s.Pooled = true
		s.Capacity = PoolSpace{Used: capacity, Room: 900 - capacity}
		return s
	}
	times := func(n int, s Space) []Space { return slices.Repeat([]Space{s}, n) }
	large := Space{Weight: 2, SlotDisks: 1, Main: PoolSpace{Used: 100, Room: 80}}
	two := ais.Policy{Copies: 2}
	three := ais.Policy{Copies: 3}
	coded := ais.Policy{Copies: 2, Data: 2, Parity: 1}

	for name, c := range map[string]struct {
		members        []Space
		policy         ais.Policy
		main, capacity int64
	}{
		"it just fits":                 {times(3, plain(1, 60)), two, 0, 0},
		"too full":                     {times(3, plain(1, 70)), two, 30, 0},
		"more nodes share it":          {times(5, plain(1, 70)), two, 0, 0},
		"the largest node":             {append(times(2, plain(1, 50)), large), two, 20, 0},
		"room on the wrong node":       {append(times(2, plain(1, 20)), plain(1, 88)), two, 8, 0},
		"a sole node":                  {times(1, plain(4, 80)), coded, 0, 0},
		"nothing to copy from":         {times(3, plain(1, 80)), ais.Policy{Copies: 1}, 0, 0},
		"every disk has a copy":        {times(3, plain(1, 80)), three, 0, 0},
		"further disks get the copies": {times(3, plain(2, 80)), three, 60, 0},
		"shards without pools":         {times(3, plain(1, 70)), coded, 30, 0},
		"the main pool":                {times(3, pooled(70, 10)), coded, 30, 0},
		"the capacity pool":            {times(3, pooled(10, 700)), coded, 0, 300},
	} {
		main, capacity := Shortfalls(c.members, []ais.Policy{c.policy})
		if main.Bytes != c.main || capacity.Bytes != c.capacity {
			t.Errorf("%s: the pools lack %d and %d bytes, want %d and %d", name, main.Bytes, capacity.Bytes, c.main, c.capacity)
		}
	}
}
