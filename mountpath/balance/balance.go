package balance

import (
	"math"
	"slices"
)

// Target is what one target holds, and on what.
type Target struct {
	Capacities []int64 // of each filesystem: the bytes that clients can fill, at least 1
	Disks      []int   // the filesystem of each mountpath
	Members    int     // of the cluster map
	Counts     []Count // ascending
	Slots      []Slot
}

// Count is a copy count in use.
type Count struct {
	Copies int
	// Allowed is how many local replicas the target could hold while the cluster still counts as even.
	Allowed int
}

// Slot is one that the target holds for the highest count.
type Slot struct {
	Rank  int     // of the target
	Order []uint8 // indexes of Target.Disks; local replica j is on Order[j]
	Now   int     // the mountpath that has the first replica until the slot moves, or -1
	Fixed bool    // it must keep its order
	Cheap bool    // it is on its way anyway, so it goes first
}

// Replicas returns how many local replicas a slot has for a copy count.
func (t *Target) Replicas(s *Slot, copies int) int {
	return min(len(s.Order), max(0, copies-s.Rank+t.Members-1)/t.Members)
}

// Even gives some slots a new Order, and returns their indexes in ascending order. It writes to no Order that it was given.
func (t *Target) Even() (changed []int) {
	var turn []int
	for _, cheap := range []bool{true, false} {
		for i := range t.Slots {
			if s := &t.Slots[i]; !s.Fixed && s.Cheap == cheap {
				turn = append(turn, i)
			}
		}
	}
	lower := 0
	for _, c := range t.Counts {
		r := t.newRound(lower, c)
		// The first pass fills no filesystem above its quota. Later ones may, because a filesystem cannot take a slot
		// that it has already: room for one slot may have to be made by moving another.
		for pass := 0; pass < passesMax && r.overloaded(); pass++ {
			moved := r.pass(turn, pass == 0)
			if changed = append(changed, moved...); len(moved) == 0 && pass > 0 {
				break
			}
		}
		lower = c.Copies
	}
	slices.Sort(changed)
	return slices.Compact(changed)
}

const (
	passesMax = 32
	// slack is how far a filesystem may exceed its quota even on a target that holds all that it is allowed.
	slack = 1.01
)

// round balances one copy count. It moves only the replicas that the lower count does not have.
type round struct {
	*Target
	lower, copies      int
	load, quota, limit []int  // of each filesystem
	shedding           []bool // it has been above its limit
}

func (t *Target) newRound(lower int, c Count) *round {
	n := len(t.Capacities)
	r := &round{Target: t, lower: lower, copies: c.Copies, load: make([]int, n), quota: make([]int, n), limit: make([]int, n), shedding: make([]bool, n)}
	var slots, total, deepest int
	for i := range t.Slots {
		replicas := t.Replicas(&t.Slots[i], c.Copies)
		for _, disk := range t.Slots[i].Order[:replicas] {
			r.load[t.Disks[disk]]++
		}
		slots, total, deepest = slots+min(replicas, 1), total+replicas, max(deepest, replicas)
	}
	if total == 0 {
		return r
	}
	most := make([]float64, n) // a filesystem holds one replica of a slot, unless there are too few
	for _, fs := range t.Disks {
		if most[fs] == 0 || deepest > n {
			most[fs] += float64(slots)
		}
	}
	whole := t.level(total, most, math.Floor)
	tolerated := max(whole*slack, t.level(total, most, func(x float64) float64 { return x })*float64(c.Allowed)/float64(total))
	for fs, capacity := range t.Capacities {
		r.quota[fs], r.limit[fs] = int(min(most[fs], whole*float64(capacity))), int(tolerated*float64(capacity))
	}
	return r
}

// level returns the fewest replicas per byte at which the filesystems hold a total.
func (t *Target) level(total int, most []float64, round func(float64) float64) float64 {
	low, high := 0.0, float64(total)
	for range 100 {
		middle, sum := (low+high)/2, 0.0
		for fs, capacity := range t.Capacities {
			sum += min(most[fs], round(middle*float64(capacity)))
		}
		if sum < float64(total) {
			low = middle
		} else {
			high = middle
		}
	}
	return high
}

// overloaded reports whether a filesystem is above its limit, and has those that are give up slots.
func (r *round) overloaded() (found bool) {
	for fs := range r.load {
		if r.load[fs] > r.limit[fs] {
			r.shedding[fs], found = true, true
		}
	}
	return found
}

func (r *round) fill(fs, more int) float64 {
	return float64(r.load[fs]+more) / float64(r.Capacities[fs])
}

// pass tries each slot once, and returns those that have moved.
func (r *round) pass(turn []int, strict bool) (moved []int) {
	for _, i := range turn {
		s := &r.Slots[i]
		replicas := r.Replicas(s, r.copies)
		for j := r.Replicas(s, r.lower); j < replicas; j++ {
			from := r.Disks[s.Order[j]]
			if !r.shedding[from] || r.load[from] <= r.quota[from] {
				continue
			}
			to := r.destination(s, s.Order[:replicas])
			if to < 0 || strict && r.load[to] >= r.quota[to] || r.fill(to, 1) >= r.fill(from, 0) {
				continue
			}
			r.load[from]--
			r.load[to]++
			s.Order, moved = r.place(s.Order, j, to), append(moved, i)
		}
	}
	return moved
}

// destination returns the filesystem that is to take a replica of a slot, or -1. It has none of the slot's replicas:
// balance never costs a copy.
func (r *round) destination(s *Slot, taken []uint8) int {
	best := -1
	for fs := range r.load {
		if slices.ContainsFunc(taken, func(disk uint8) bool { return r.Disks[disk] == fs }) {
			continue
		}
		if s.Now >= 0 && r.Disks[s.Now] == fs && r.load[fs] < r.quota[fs] {
			return fs
		}
		if best < 0 || r.fill(fs, 1) < r.fill(best, 1) {
			best = fs
		}
	}
	return best
}

// place returns an order in which a mountpath of a filesystem has position j. If that held a replica for a higher count,
// the two change places, so the slot stays on as many filesystems.
func (r *round) place(order []uint8, j, fs int) []uint8 {
	order = slices.Clone(order)
	if k := slices.IndexFunc(order, func(disk uint8) bool { return r.Disks[disk] == fs }); k >= 0 {
		order[j], order[k] = order[k], order[j]
	} else {
		order[j] = uint8(slices.Index(r.Disks, fs))
	}
	return order
}
