package tolerance

import (
	"maps"
	"reflect"
	"slices"
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/target/erasure/tally"
)

// Bucket is the tolerance of one bucket.
type Bucket struct {
	Now, Promised Failures // never negative
	// Slots, Sets and Objects count what is unreadable.
	Slots, Sets, Objects int
	Coded                bool // some of the data is in coded sets
	Widest               int  // the most data shards of those sets
	Zoned                bool // the targets are in several zones; else the figures for zones are 0
	// Uncertain says that the bucket may only seem degraded, because not all that the targets hold is known yet.
	Uncertain bool
	// Improvable counts the sets whose shards could be placed better. It is slow, and may be nil.
	Improvable func() int
}

// Unreadable reports whether some of the bucket cannot be read.
func (b *Bucket) Unreadable() bool { return b.Slots+b.Sets+b.Objects > 0 }

// Degraded reports whether the bucket is less safe than its policy promises.
func (b *Bucket) Degraded() bool { return b.Unreadable() || b.Now.Min(b.Promised) != b.Promised }

// Assessor assesses surveys. It remembers its last results, because a pass over all slots takes tens of milliseconds
// and reports rarely change. The zero value is ready for concurrent use.
type Assessor struct {
	mu     sync.Mutex
	passes []pass
}

type pass struct {
	m        *cmap.Map
	copies   int
	replicas [][]Replicas
	result   Result
}

const passesMax = 2 * ais.CopiesMax

func (a *Assessor) ofSlots(s Survey, copies int) Result {
	p := pass{m: s.Map, copies: copies}
	for _, r := range s.Reports {
		p.replicas = append(p.replicas, r.Replicas)
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.passes = slices.DeleteFunc(a.passes, func(old pass) bool { return old.m != p.m })
	for _, old := range a.passes {
		if old.copies == copies && reflect.DeepEqual(old.replicas, p.replicas) {
			return old.result
		}
	}
	var all ais.SlotSet
	for i := range all {
		all[i] = ^uint64(0)
	}
	p.result = OfSlots(s.Map, s.Reports, copies, &all)
	a.passes = append(a.passes[max(0, len(a.passes)+1-passesMax):], p)
	return p.result
}

// less counts each disk with unrepaired damage as one that has failed, because the damage may be in any slot.
func (f Failures) less(reports []*Report) Failures {
	for _, r := range reports {
		if r.Damaged > 0 {
			f = Failures{f.Nodes - 1, f.Disks - r.Damaged, f.Zones - 1}
		}
	}
	return f
}

// ofTypicalSets returns a function that gives the tolerance of the sets of a code that are not listed.
func (s Survey) ofTypicalSets(shards Shards) func(tally.Code) Failures {
	known := map[tally.Code]Failures{}
	return func(code tally.Code) Failures {
		if s.Rest == nil {
			return unlimited().Failures
		}
		if f, ok := known[code]; ok {
			return f
		}
		sets := s.typical(code)
		found := shards
		if s.Rest.mayLack(code) {
			found = shards.lackingOne(sets)
		}
		known[code] = found.OfSets(s.Map, sets).Failures
		return known[code]
	}
}

// lackingOne returns the shards without the first of each of some sets that is complete.
func (s Shards) lackingOne(sets []ais.SetID) Shards {
	fewer := maps.Clone(s)
	for _, set := range sets {
		if !s.incomplete(set) {
			delete(fewer, set.Volume(0))
		}
	}
	return fewer
}

// Assess returns a function that gives the tolerance of a bucket of which so many replicas hold every entry. Nodes in
// maintenance may be switched off at any time, so they add no tolerance.
func (a *Assessor) Assess(s Survey) func(id ais.BucketID, policy ais.Policy, copies int) Bucket {
	staying := s.staying()
	shards, slots, unreadable := Locate(staying.Reports), map[int]Result{}, map[int]int{}
	owned := s.hardware()
	running := sync.OnceValue(func() Shards { return Locate(s.Reports) })
	typical := s.ofTypicalSets(shards)
	return func(id ais.BucketID, policy ais.Policy, copies int) Bucket {
		entries, known := slots[copies]
		if !known {
			if entries = a.ofSlots(staying, copies); entries.Unreadable > 0 {
				unreadable[copies] = a.ofSlots(s, copies).Unreadable
			}
			entries.Failures = entries.less(staying.Reports)
			slots[copies] = entries
		}
		sets := SetsOf(s.Reports, id)
		coded := shards.OfSets(s.Map, sets)
		now := entries.Min(coded.Failures)
		codes := s.codes(id)
		for _, code := range codes {
			now = now.Min(typical(code))
		}
		b := Bucket{Now: Failures{max(now.Nodes, 0), max(now.Disks, 0), max(now.Zones, 0)},
			Promised: owned.promise(policy), Zoned: len(owned.zones) > 1,
			Improvable: func() int { return shards.Improvable(s.Map, staying.Reports, sets) },
			Slots:      unreadable[copies], Sets: coded.Unreadable, Coded: len(sets)+len(codes) > 0}
		for _, code := range codes {
			b.Widest = max(b.Widest, code.Data)
		}
		if b.Coded {
			b.Promised.Disks = min(b.Promised.Disks, owned.disksOfSets(policy))
		}
		if b.Sets > 0 { // a node in maintenance serves its shards for as long as it runs
			b.Sets = running().unreadable(sets, s.Rest)
		}
		for _, r := range s.Reports {
			b.Objects = max(b.Objects, r.Lost[id])
		}
		return b
	}
}
