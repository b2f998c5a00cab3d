package balance

import (
	"math/rand/v2"
	"slices"
	"testing"
)

// alone returns the only target of a cluster, with random orders. disks gives the filesystem of each mountpath.
func alone(capacities []int64, disks []int, counts ...int) *Target {
	const slots = 6000
	t, rng := &Target{Capacities: capacities, Disks: disks, Members: 1}, rand.New(rand.NewPCG(1, 2))
	for _, copies := range counts {
		t.Counts = append(t.Counts, Count{copies, slots * min(copies, len(disks)) * 104 / 100})
	}
	for range slots {
		s := Slot{Now: -1}
		for _, disk := range rng.Perm(len(disks)) {
			s.Order = append(s.Order, uint8(disk))
		}
		t.Slots = append(t.Slots, s)
	}
	return t
}

func (t *Target) loads(copies int) []int {
	loads := make([]int, len(t.Capacities))
	for _, s := range t.Slots {
		for _, disk := range s.Order[:t.Replicas(&s, copies)] {
			loads[t.Disks[disk]]++
		}
	}
	return loads
}

func (t *Target) spread(s Slot, copies int) int {
	seen := map[int]bool{}
	for _, disk := range s.Order[:t.Replicas(&s, copies)] {
		seen[t.Disks[disk]] = true
	}
	return len(seen)
}

func TestEveryCountIsEven(t *testing.T) {
	for name, c := range map[string]struct {
		capacities []int64
		disks      []int
		best       map[int][]int // the best loads for each count
	}{
		"one copy":            {[]int64{1e9, 2e9, 3e9}, []int{0, 1, 2}, map[int][]int{1: {1000, 2000, 3000}}},
		"two copies":          {[]int64{1e9, 2e9, 3e9}, []int{0, 1, 2}, map[int][]int{2: {2000, 4000, 6000}}},
		"a disk is too large": {[]int64{1e9, 2e9, 9e9}, []int{0, 1, 2}, map[int][]int{2: {2000, 4000, 6000}}},
		"three copies":        {[]int64{1e9, 2e9, 3e9, 3e9}, []int{0, 1, 2, 3}, map[int][]int{3: {2000, 4000, 6000, 6000}}},
		"mixed":               {[]int64{1e9, 1e9, 2e9, 2e9, 2e9, 4e9}, []int{0, 1, 2, 3, 4, 5}, map[int][]int{1: {500, 500, 1000, 1000, 1000, 2000}, 2: {1000, 1000, 2000, 2000, 2000, 4000}, 3: {1500, 1500, 3000, 3000, 3000, 6000}}},
		"shared filesystem":   {[]int64{1e9, 1e9, 2e9}, []int{0, 0, 1, 2}, map[int][]int{1: {1500, 1500, 3000}, 2: {3000, 3000, 6000}}},
	} {
		var counts []int
		for copies := range c.best {
			counts = append(counts, copies)
		}
		slices.Sort(counts)
		x := alone(c.capacities, c.disks, counts...)
		before := slices.Clone(x.Slots)
		changed := x.Even()
		for copies, best := range c.best {
			for fs, load := range x.loads(copies) {
				if 100*load > 104*best[fs] {
					t.Errorf("%s: %d copies: the loads are %v, want at most 4 %% above %v", name, copies, x.loads(copies), best)
				}
			}
		}
		most := counts[len(counts)-1]
		for i, s := range x.Slots {
			_, listed := slices.BinarySearch(changed, i)
			if x.spread(s, most) < x.spread(before[i], most) || !listed && !slices.Equal(s.Order, before[i].Order) {
				t.Fatalf("%s: the order %v became %v, listed: %t", name, before[i].Order, s.Order, listed)
			}
		}
		if again := x.Even(); len(again) > 0 {
			t.Errorf("%s: %d slots move again", name, len(again))
		}
	}
}

func TestOnlyTheExcessMoves(t *testing.T) {
	if moved := alone([]int64{1e9, 1e9, 1.01e9}, []int{0, 1, 2}, 2).Even(); len(moved) > 0 {
		t.Errorf("%d slots move among disks that are even", len(moved))
	}
	x := alone([]int64{1e9, 2e9, 2e9}, []int{0, 1, 2}, 1)
	if excess, moved := x.loads(1)[0]-1200, len(x.Even()); moved != excess {
		t.Errorf("%d slots move, want the %d that the small disk has too many", moved, excess)
	}
}

func TestWhichSlotsMove(t *testing.T) {
	x := alone([]int64{1e9, 2e9, 2e9}, []int{0, 1, 2}, 1)
	for i := range x.Slots {
		x.Slots[i].Fixed, x.Slots[i].Cheap = i < 1000, i >= 3000
	}
	if moved := x.Even(); len(moved) == 0 || moved[0] < 3000 {
		t.Errorf("moved %v, want only cheap slots", moved)
	}
	x = alone([]int64{1e9, 99e9}, []int{0, 1}, 1)
	for i := range x.Slots {
		x.Slots[i].Fixed = i < 3000
	}
	if moved := x.Even(); len(moved) == 0 || moved[0] < 3000 {
		t.Errorf("moved %v, want no fixed slot", moved)
	}
}
