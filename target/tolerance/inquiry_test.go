package tolerance

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/target/erasure/tally"
)

// large is a cluster whose reports have all sets, and that answers questions as its targets would.
type large struct {
	*cluster
	rng      *rand.Rand
	limits   Limits
	sets     []ais.SetID
	assessor Assessor

	books     map[ais.NodeID]*tally.Book
	listed    int // ids in all answers
	censuses  int
	begun     bool // a census in the background, which the next survey finds finished
	unwatched bool // no census ends in time
	narrow    bool // no sketch is wide, so that a few incomplete sets are too many
}

// newLarge has so many sets where the map says. Each shard has a disk of its own, if its node has enough.
func newLarge(t *testing.T, seed uint64, zones string, code tally.Code, sets int) *large {
	c := &large{cluster: newCluster(t, zones), rng: rand.New(rand.NewPCG(seed, 0)),
		limits: Limits{Small: 8, Sample: 8, BusySample: 16, Exact: 0, Examples: 64, Page: 4096, Exceptions: 4}}
	c.spec.Policy = ais.Policy{Copies: code.Parity + 1, Data: code.Data, Parity: code.Parity}
	var all ais.SlotSet
	for slot := range ais.Slots {
		all.Add(ais.Slot(slot))
	}
	for _, r := range c.Reports { // the slots never decide
		r.Replicas = []Replicas{{Copies: 2, Disks: []byte{4}, Slots: all.AppendTo(nil)}}
		r.Disks = nil
		for i := range 4 {
			r.Disks = append(r.Disks, Disk{ID: ais.MountpathID(10*int(r.Node) + i), Filesystem: i, Room: 1 << 30, Ample: 1 << 30})
		}
	}
	for range sets {
		set := ais.MakeSetID(c.rng.Uint64(), code.Data, code.Parity)
		c.sets = append(c.sets, set)
		first := c.rng.IntN(4)
		dealt := map[ais.NodeID]int{}
		for i, id := range c.Map.Holders(set) {
			d := &c.report(id).Disks[(first+int(id)+dealt[id])%4]
			d.Shards = append(d.Shards, set.Volume(i))
			dealt[id]++
		}
	}
	slices.Sort(c.sets)
	for _, r := range c.Reports {
		r.Sets = map[ais.BucketID][]ais.SetID{1: c.sets}
		r.Uses = []Use{{1, code, int64(sets)}}
	}
	return c
}

func (c *large) anyReport() *Report { return c.Reports[c.rng.IntN(len(c.Reports))] }

func (c *large) anyDisk() *Disk { return &c.anyReport().Disks[c.rng.IntN(4)] }

func (c *large) drop(v ais.VolumeID) {
	for _, r := range c.Reports {
		for i := range r.Disks {
			r.Disks[i].Shards = slices.DeleteFunc(r.Disks[i].Shards, func(other ais.VolumeID) bool { return other == v })
		}
	}
}

// disturb loses, moves or copies some shards of so many sets.
func (c *large) disturb(sets int, lose, add bool) {
	for range sets {
		set := c.sets[c.rng.IntN(len(c.sets))]
		width := c.spec.Policy.Data + c.spec.Policy.Parity
		shards := c.rng.Perm(width)
		if sets > 1 {
			shards = shards[:1]
		}
		for _, i := range shards[:1+c.rng.IntN(len(shards))] {
			if lose {
				c.drop(set.Volume(i))
			}
			if d := c.anyDisk(); add && !d.Offline {
				d.Shards = append(d.Shards, set.Volume(i))
			}
		}
	}
}

func (c *large) takeAway(id ais.NodeID) {
	c.silence(id)
	c.setState(id, cmap.Down)
}

func (c *large) book(r *Report) *tally.Book {
	if c.books[r.Node] != nil {
		return c.books[r.Node]
	}
	var disks []tally.Disk
	intact := map[ais.SetID][]uint32{}
	for k, d := range r.Disks {
		disks = append(disks, tally.Disk{Filesystem: d.Filesystem})
		for _, v := range d.Shards {
			set, i := v.Shard()
			if intact[set] == nil {
				intact[set] = make([]uint32, len(r.Disks))
			}
			intact[set][k] |= 1 << i
		}
	}
	b := tally.NewBook(c.Map, r.Node, disks)
	for _, set := range c.sets {
		b.Add(b.Entry(set, tally.Holding{Intact: intact[set]}))
	}
	c.books[r.Node] = b
	return b
}

func (c *large) ask(q Question) Survey {
	q.Totals.Wide = q.Totals.Wide && !c.narrow
	ranges, limit := q.Scope()
	outside := func(set ais.SetID) bool {
		at, _ := slices.BinarySearchFunc(ranges, set, func(r Range, set ais.SetID) int { return cmp.Compare(r.Last, set) })
		return !inRanges(ranges[at:min(at+1, len(ranges))], set)
	}
	s := c.edit(func(whole *Report) *Report {
		r := *whole
		r.Sets = map[ais.BucketID][]ais.SetID{1: slices.DeleteFunc(slices.Clone(c.sets), outside)}
		r.Disks = slices.Clone(r.Disks)
		for i := range r.Disks {
			r.Disks[i].Shards = slices.DeleteFunc(slices.Clone(r.Disks[i].Shards), func(v ais.VolumeID) bool {
				set, _ := v.Shard()
				return outside(set)
			})
		}
		if len(r.Sets[1]) > limit {
			r.Unlist()
		}
		c.listed += len(r.Sets[1])
		r.Totals = &tally.Totals{}
		c.book(whole).Answer(q.Totals, r.Totals)
		return &r
	})
	s.Question = q
	return s
}

// inquire returns the impact as a survey finds it. The cluster does not change after the first call.
func (c *large) inquire(x Removal) Impact {
	if c.books == nil {
		c.books = map[ais.NodeID]*tally.Book{}
	}
	y := Inquiry{Limits: c.limits, Assessor: &c.assessor, Buckets: []Spec{c.spec}, Removal: x, Ask: c.ask}
	y.BeginCensus = func(uint64) { c.begun = true }
	counted := c.begun
	y.Census = func(roster uint64, needed bool) *Census {
		if !needed && !counted || roster == 0 || c.unwatched {
			return nil
		}
		c.censuses++
		census := NewCensus(c.limits, roster)
		for !census.Done() {
			if !census.Step(c.ask) {
				c.t.Fatal("the roster has changed")
			}
		}
		return census
	}
	return c.assessor.Impact(y.Complete(c.ask(c.limits.First(c.Map))), y.Buckets, x)
}

func stopping(ids ...ais.NodeID) Removal { return Removal{Nodes: ids, Temporary: true} }

var fourAndTwo = tally.Code{Data: 4, Parity: 2}

func TestTotalsAreNeverLessCautiousThanTheLists(t *testing.T) {
	layouts := []string{"a", "aa", "aaa", "aaaaaa", "aabbcc", "aaaabc", "aaabbbccc", "aabbccdd"}
	codes := []tally.Code{fourAndTwo, {Data: 2, Parity: 1}, {Data: 1, Parity: 2}, {Data: 2, Parity: 2}}
	faults := []func(*large){
		func(c *large) { c.disturb(1, true, false) },
		func(c *large) { c.disturb(1, true, true) },
		func(c *large) { c.disturb(1, false, true) },
		func(c *large) { c.disturb(40, true, false) },
		func(c *large) { c.disturb(40, true, true) },
		func(c *large) { c.anyDisk().Shards = nil },
		func(c *large) { d := c.anyDisk(); *d = Disk{ID: d.ID, Offline: true, Filesystem: d.Filesystem} },
		func(c *large) {
			if r := c.anyReport(); c.inState(r.Node, cmap.Alive) {
				c.setState(r.Node, cmap.Maintenance)
			}
		},
		func(c *large) {
			if r := c.anyReport(); len(c.Reports) > 1 && c.inState(r.Node, cmap.Alive) {
				c.takeAway(r.Node)
			}
		},
	}
	safe, proven := 0, 0
	for seed := range uint64(160) {
		c := newLarge(t, seed, layouts[seed%8], codes[seed/8%4], 240)
		for range c.rng.IntN(4) {
			faults[c.rng.IntN(len(faults))](c)
		}
		c.unwatched = seed%5 == 0
		c.narrow = seed%3 != 0
		for range 4 {
			x := Removal{Disks: map[ais.NodeID][]ais.MountpathID{}, Temporary: c.rng.IntN(2) == 0}
			for range 1 + c.rng.IntN(4)/2 {
				id := ais.NodeID(1 + c.rng.IntN(len(c.Map.Targets())))
				if c.rng.IntN(2) == 0 {
					x.Nodes = append(x.Nodes, id)
				} else {
					x.Disks[id] = append(x.Disks[id], ais.MountpathID(10*int(id)+c.rng.IntN(4)))
				}
			}
			exact, got := c.assessor.Impact(c.Survey, []Spec{c.spec}, x), c.inquire(x)
			story := fmt.Sprintf("seed %d, %+v: the lists give %+v, and the totals %+v", seed, x, exact, got)
			if exact.Unavailable[1].Sets > 0 && got.Unavailable[1].Sets == 0 || !x.Temporary && exact.Lost[1].Sets > 0 && got.Lost[1].Sets == 0 {
				t.Error(story)
			}
			if exact.Repair.Rebuild > 0 && got.Repair.Done() {
				t.Error(story)
			}
			if len(exact.Unavailable) == 0 {
				safe++
			}
			if len(got.Unavailable) == 0 {
				proven++
			}
		}
	}
	if proven < safe*8/10 {
		t.Errorf("the totals allow only %d of %d safe removals", proven, safe)
	}
}

func TestUsualQuestionsListOnlyASample(t *testing.T) {
	loseDisk := func(c *large) { c.report(2).Disks[0].Shards = nil }
	for name, test := range map[string]struct {
		zones   string
		before  func(*large)
		removal Removal
		safe    bool
		nodes   int // that may fail without the removal
	}{
		"the status":                 {"aaaaaa", nil, Removal{}, true, 2},
		"one node":                   {"aaaaaa", nil, stopping(1), true, 1},
		"one of three nodes":         {"aaa", nil, stopping(1), true, 0},
		"three nodes":                {"aaaaaa", nil, stopping(1, 2, 3), false, 0},
		"a zone":                     {"aaabbbccc", nil, stopping(1, 2, 3), true, 0},
		"a second node":              {"aaaaaa", func(c *large) { c.takeAway(2) }, stopping(1, 2), true, 0},
		"a third node":               {"aaaaaa", func(c *large) { c.takeAway(2) }, stopping(1, 2, 3), false, 0},
		"a node during a rebuild":    {"aaaaaa", loseDisk, stopping(1), true, 0},
		"two nodes during a rebuild": {"aaaaaa", loseDisk, stopping(1, 3), false, 0},
	} {
		t.Run(name, func(t *testing.T) {
			const sets = 2000
			c := newLarge(t, 1, test.zones, fourAndTwo, sets)
			c.limits.BusySample = 32
			c.limits.Examples = 16
			c.narrow = true
			if test.before != nil {
				test.before(c)
			}
			got := c.inquire(test.removal)
			if got.SafeToStop() != test.safe || !got.Known() || got.Buckets[1].Now.Nodes != test.nodes {
				t.Errorf("got %+v", got)
			}
			if each := c.listed / len(c.Reports); each > sets/5 || c.censuses > 0 {
				t.Errorf("each target has listed %d of %d sets, in %d censuses", each, sets, c.censuses)
			}
		})
	}
}

func TestOneWeakSetAmongManyIsFound(t *testing.T) {
	c := newLarge(t, 1, "aaaaaa", fourAndTwo, 2000)
	weak := c.sets[1000]
	c.drop(weak.Volume(0))
	c.drop(weak.Volume(1))
	holders := c.Map.Holders(weak)
	if got := c.inquire(Removal{}); got.Buckets[1].Now.Nodes != 0 || got.Repair.Rebuild != 2 {
		t.Errorf("got %+v, want no tolerance, and two shards to rebuild", got)
	}
	if got := c.inquire(stopping(holders[2])); got.Unavailable[1].Sets != 1 || got.Presumed {
		t.Errorf("got %+v, want that one set unavailable", got)
	}
	if got := c.inquire(stopping(holders[0])); !got.SafeToStop() {
		t.Errorf("got %+v for a node without a shard of it", got)
	}
}

func TestIncompleteSetsOutsideTheSampleLowerTheTolerance(t *testing.T) {
	for _, inUse := range []bool{true, false} {
		c := newLarge(t, 1, "aaaaaa", fourAndTwo, 2000)
		c.narrow = true
		c.limits.Examples = 0
		unsampled := slices.DeleteFunc(slices.Clone(c.sets), func(set ais.SetID) bool { return inRanges(sampleOf(16), set) })[:200]
		for _, set := range unsampled {
			c.drop(set.Volume(3))
		}
		if got := c.inquire(Removal{}).Buckets[1].Now; got.Nodes != 1 || got.Disks != 1 || !c.begun {
			t.Errorf("got %+v, want 1 node or disk, and a census (begun: %t)", got, c.begun)
		}
		want := 1
		if !inUse { // they are half freed
			c.sets = slices.DeleteFunc(c.sets, func(set ais.SetID) bool { return slices.Contains(unsampled, set) })
			want = 2
		}
		if got := c.inquire(Removal{}).Buckets[1].Now; got.Nodes != want {
			t.Errorf("in use: %t: got %+v after the census, want %d nodes", inUse, got, want)
		}
	}
}

func TestFailedDiskIsGivenUpOnlyAfterACensus(t *testing.T) {
	for _, gone := range []bool{false, true} {
		c := newLarge(t, 1, "aaaaaa", fourAndTwo, 500)
		c.report(1).Disks[0] = Disk{ID: 10, Offline: true}
		for i := range 6 {
			if gone {
				c.drop(c.sets[250].Volume(i))
			}
		}
		c.unwatched = true
		if got := c.inquire(disks(10)); got.Known() || !got.Counting || len(got.Lost) == 0 {
			t.Errorf("without a census: got %+v", got)
		}
		c.unwatched = false
		if got := c.inquire(disks(10)); !got.Known() || got.SafeToDestroy() == gone || got.Presumed {
			t.Errorf("a set is gone: %t: got %+v", gone, got)
		}
	}
}

func TestLossAfterTheTotalsVoidsThem(t *testing.T) {
	c := newLarge(t, 1, "aaaaaa", fourAndTwo, 500)
	c.books = map[ais.NodeID]*tally.Book{}
	y := Inquiry{Limits: c.limits, Assessor: &c.assessor, Buckets: []Spec{c.spec}, Removal: stopping(1),
		Census: func(uint64, bool) *Census { return nil }, BeginCensus: func(uint64) {}}
	y.Ask = func(q Question) Survey {
		s := c.ask(q)
		s.Reports[1].Totals.Epoch++
		return s
	}
	first := c.ask(c.limits.First(c.Map))
	if got := c.assessor.Impact(y.Complete(first), y.Buckets, y.Removal); got.SafeToStop() {
		t.Errorf("got %+v, although a target has lost a shard since it gave its totals", got)
	}
}

func TestRepairIsEstimatedFromTheSample(t *testing.T) {
	c := newLarge(t, 1, "aaaaaa", fourAndTwo, 4000)
	c.narrow = true
	c.limits.BusySample = 1024
	lost := len(c.report(2).Disks[0].Shards)
	c.report(2).Disks[0].Shards = nil
	got := c.inquire(Removal{}).Repair
	if got.Rebuild < lost*3/4 || got.Rebuild > lost*5/4 || len(got.Due) == 0 {
		t.Errorf("got %d shards to rebuild and %d reminders, want about %d", got.Rebuild, len(got.Due), lost)
	}
}
