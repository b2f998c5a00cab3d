package erasure

import (
	"context"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath/shard"
	"github.com/ais/ais/target/erasure/tally"
	"github.com/ais/ais/target/tolerance"
)

// largeTown is three targets with two disks each, and more sets of 2+1 than fit on a page. The files are empty, so
// they can be counted and freed, but not read.
type largeTown struct {
	*town
	sets     []ais.SetID
	reviewed atomic.Int64 // sets that a holder has asked node 1 about
}

const largeSets = 2500

func shardFile(v ais.VolumeID) string { return "/.ais/shards/" + v.String() + ".shard" }

func newLargeTown(t *testing.T) *largeTown { return newTownOfSets(t, 3, largeSets) }

// newTownOfSets is a largeTown of another size.
func newTownOfSets(t *testing.T, targets, sets int) *largeTown {
	n := &largeTown{town: newTown(t, targets, 2)}
	rng := rand.New(rand.NewPCG(1, 2))
	for at := range sets {
		set := ais.MakeSetID(rng.Uint64(), 2, 1)
		n.sets = append(n.sets, set)
		n.nodes[1].home.need(set, true)
		for i, id := range n.cluster.Load().Holders(set) {
			m := n.nodes[id].disks[at%2]
			n.must(m.MkdirAll("/.ais/shards"))
			f, err := m.OpenFile(shardFile(set.Volume(i)), disk.Create)
			n.must(err)
			n.must(f.Close())
		}
	}
	for id := range ais.NodeID(targets) {
		n.nodes[id+1].arrange(t, -1)
	}
	n.nodes[1].opt.Home = counting{n.nodes[1].home, &n.reviewed}
	return n
}

type counting struct {
	*home
	asked *atomic.Int64
}

func (c counting) Refers(sets []ais.SetID) []bool {
	c.asked.Add(int64(len(sets)))
	return c.home.Refers(sets)
}

func (n *largeTown) must(err error) {
	n.t.Helper()
	if err != nil {
		n.t.Fatal(err)
	}
}

// check has some nodes react to a change, and returns how many sets they have reviewed.
func (n *largeTown) check(ids ...ais.NodeID) (reviewed int) {
	n.t.Helper()
	for _, id := range ids {
		n.nodes[id].Changed()
		some, err := n.nodes[id].tendSets(n.t.Context(), afterChange)
		n.must(err)
		reviewed += some
	}
	return reviewed
}

// deleteOffline removes the files of some sets on a node behind its back, and opens its folders again.
func (n *largeTown) deleteOffline(id ais.NodeID, sets ...ais.SetID) {
	for _, set := range sets {
		for _, m := range n.nodes[id].disks {
			_ = m.Remove(shardFile(set.Volume(slices.Index(n.cluster.Load().Holders(set), id)))) // one of the disks has it
		}
	}
	n.nodes[id].arrange(n.t, -1)
}

func (n *largeTown) lacking() (all int) {
	for _, one := range n.nodes {
		sets, _ := one.Lacking()
		all += sets
	}
	return all
}

func TestRestartReviewsOnlyWhatDiffers(t *testing.T) {
	n := newLargeTown(t)
	if got := n.check(1, 2, 3); got != 0 {
		t.Errorf("a start has reviewed %d sets", got)
	}
	n.setState(3, cmap.Down)
	if got := n.check(1, 2); got != 0 {
		t.Errorf("%d sets were reviewed because a node is down", got)
	}
	n.deleteOffline(3, n.sets[7])
	n.setState(3, cmap.Alive)
	if got := n.check(1, 2, 3); got != 2 || n.lacking() != 1 {
		t.Errorf("after a file was deleted, %d sets were reviewed and %d wait for a rebuild; want that one, by both other holders", got, n.lacking())
	}
}

func TestListsAreBoundedAndTheWeakestSetsFindRoom(t *testing.T) {
	n := newLargeTown(t)
	one := n.nodes[1]
	one.backlog.most = 100
	n.deleteOffline(3, n.sets[:2000]...)
	n.check(1, 1)
	if due, known := one.Due(); due != 2000 || !known || len(one.backlog.sets()) != 100 || len(one.lacking) > 200 {
		t.Errorf("%d sets are due (known: %t), %d listed and %d lacking", due, known, len(one.backlog.sets()), len(one.lacking))
	}
	clear(one.lacking)
	for _, set := range n.sets[:300] {
		one.noteLacking(set, 1, true)
	}
	one.noteLacking(n.sets[300], 0, true)
	if sets, spare := one.Lacking(); sets != 151 || spare != 0 {
		t.Errorf("%d sets wait, and the weakest may lose %d shards; want 151 and 0", sets, spare)
	}
}

func TestPassPausesForItsMoves(t *testing.T) {
	n := newLargeTown(t)
	one := n.nodes[1]
	one.backlog.most = 100
	const surplus = 600
	for _, set := range n.sets[:surplus] {
		f, err := one.disks[0].OpenFile(shardFile(set.Volume(slices.Index(n.cluster.Load().Holders(set), 2))), disk.Create)
		n.must(err)
		n.must(f.Close())
	}
	one.arrange(t, -1)
	n.check(1)
	if got := n.check(1); got >= largeSets || one.backlog.rest(restMost, got) != tendRest {
		t.Errorf("%d sets were reviewed for the next 100 moves, and a rest of %v follows", got, one.backlog.rest(restMost, got))
	}
	if _, known := one.Due(); known {
		t.Error("the number of due sets is known in the middle of a pass")
	}

	led := one.LedFrom(0, 1)[0] // the pass is beyond it
	n.deleteOffline(3, led)
	n.check(1)
	if n.lacking() != 1 {
		t.Errorf("%d sets wait for a rebuild, want the one that has lost a shard meanwhile", n.lacking())
	}

	for range 2 * surplus / one.backlog.most {
		n.check(1)
	}
	if due, known := one.Due(); due != 1 || !known || shardsOn(*one.shelves.Load()) != largeSets {
		t.Errorf("%d sets are due (known: %t), and %d shards are left", due, known, shardsOn(*one.shelves.Load()))
	}
}

func TestSetReleasedWhileANodeIsDownIsFreedOnItsReturn(t *testing.T) {
	n := newLargeTown(t)
	n.check(1, 2, 3)
	set := n.sets[0]
	n.setState(3, cmap.Down)
	n.nodes[1].home.need(set, false)
	n.nodes[1].Released(set.Volume(0))
	n.check(1, 2)
	if !n.nodes[1].holdsAny(set) {
		t.Fatal("the set was freed while a target was down")
	}
	n.setState(3, cmap.Alive)
	if got := n.check(1, 2, 3); got != 3 || n.nodes[1].holdsAny(set) || n.nodes[2].holdsAny(set) || n.nodes[3].holdsAny(set) {
		t.Errorf("%d sets were reviewed; want that set freed by all three", got)
	}
}

func TestUnusualSetsAreReviewedOnlyWhenDisksChange(t *testing.T) {
	n := newLargeTown(t)
	n.check(1, 2, 3)
	shelves := slices.Clone(*n.nodes[1].shelves.Load())
	shelves[0].Closed = true
	shelves[1].Closed = true // so nothing can move
	n.nodes[1].Arrange(shelves)
	if got := n.check(1); got != largeSets {
		t.Errorf("%d sets on closed disks were reviewed, want %d", got, largeSets)
	}
	if got := n.check(1, 2); got != 0 {
		t.Errorf("%d sets were reviewed without a change of the disks", got)
	}
	n.setState(3, cmap.Maintenance)
	n.setState(3, cmap.Alive)
	if got := n.check(1); got != largeSets {
		t.Errorf("%d sets were reviewed after a node has returned, want %d", got, largeSets)
	}
}

func TestPatrolFreesUnnoticedGarbageAtAConstantRate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newLargeTown(t)
		garbage := slices.Max(n.sets)
		n.nodes[1].home.need(garbage, false)
		ctx, stop := context.WithCancel(t.Context())
		var running sync.WaitGroup
		defer running.Wait()
		defer stop()
		running.Go(func() { _ = n.nodes[2].Run(ctx) })
		<-time.After(5*patrolEvery + time.Second)
		if got := n.reviewed.Load(); got == 0 || got > 5*patrolSets {
			t.Errorf("%d sets were reviewed in five steps", got)
		}
		<-time.After(2 * largeSets / patrolSets * patrolEvery)
		if n.nodes[2].holdsAny(garbage) {
			t.Error("the garbage is still there after a round")
		}
	})
}

func TestSleepingDisksGetOneReviewADay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newLargeTown(t)
		n.nodes[2].opt.Sleepy = func() bool { return true }
		ctx, stop := context.WithCancel(t.Context())
		var running sync.WaitGroup
		defer running.Wait()
		defer stop()
		running.Go(func() { _ = n.nodes[2].Run(ctx) })
		<-time.After(tendEvery / 2)
		garbage := slices.Max(n.sets)
		n.nodes[1].home.need(garbage, false)
		before := n.reviewed.Load()
		<-time.After(sleepyEvery - tendEvery)
		if got := n.reviewed.Load() - before; got > 0 {
			t.Errorf("%d sets were reviewed before the day was over", got)
		}
		<-time.After(2 * tendEvery)
		if n.nodes[2].holdsAny(garbage) {
			t.Error("the garbage is still there after a day")
		}
	})
}

func TestPatrolResumesAfterARestart(t *testing.T) {
	shelves := *newLargeTown(t).nodes[1].shelves.Load()
	var before, after patrol
	for range patrolSaves {
		before.page(shelves, patrolSets)
	}
	if got, want := after.page(shelves, patrolSets), before.page(shelves, patrolSets); !slices.Equal(got, want) {
		t.Errorf("a new patrol begins at %v, want %v", got[0], want[0])
	}
}

func TestRecountCorrectsTheTotals(t *testing.T) {
	n := newLargeTown(t)
	one := n.nodes[1]
	one.counter.step()
	slices.Sort(n.sets)
	n.must(one.remove(n.sets[0])) // one that is counted, and one that is not yet
	n.must(one.remove(n.sets[largeSets-1]))
	want := func(when string, difference bool) {
		t.Helper()
		if done, differed := one.Recount(t.Context()); !done || differed != difference {
			t.Errorf("%s: done %t, differed %t", when, done, differed)
		}
	}
	want("after removals during the count", false)
	for _, shelf := range *one.shelves.Load() {
		shelf.Folder.Observe(nil)
	}
	n.must(one.remove(n.sets[1]))
	want("after a removal that was not observed", true)
	want("again", false)
}

func TestDiskWithoutAShelfIsNotEmpty(t *testing.T) {
	n := newTown(t, 1, 3)
	one, returning := n.nodes[1], ais.MountpathID(99)
	r := &tolerance.Report{Disks: []tolerance.Disk{{ID: 1}, {ID: returning}}}
	if err := one.Answer(r, tolerance.Question{}); err != nil {
		t.Fatal(err)
	}
	if r.Disks[0].Offline || !r.Disks[1].Offline {
		t.Errorf("got %+v, want only the second disk offline", r.Disks)
	}
	if !one.VacantOn([]ais.MountpathID{1}) || one.VacantOn([]ais.MountpathID{1, returning}) {
		t.Error("want only the first disk known to be vacant")
	}
}

func TestAnswerListsOnlyItsRanges(t *testing.T) {
	n := newLargeTown(t)
	answer := func(q tolerance.Question, offline bool) *tolerance.Report {
		r := &tolerance.Report{Disks: []tolerance.Disk{{ID: 1}, {ID: 2, Offline: offline}}}
		n.must(n.nodes[1].Answer(r, q))
		return r
	}
	listed := func(r *tolerance.Report) int { return len(r.Disks[0].Shards) + len(r.Disks[1].Shards) }
	if r := answer(tolerance.Question{}, false); listed(r) != largeSets {
		t.Errorf("a question without a limit gets %d shards, want all", listed(r))
	}
	r := answer(tolerance.DefaultLimits().First(n.cluster.Load()), false)
	if listed(r) != 0 || !r.Unlisted || r.Totals.Shards != largeSets || r.Totals.Placement != tally.Placement(n.cluster.Load()) {
		t.Errorf("the first question gets %d shards and %+v", listed(r), r.Totals.Groups)
	}
	named := tolerance.Question{Ranges: []tolerance.Range{{First: n.sets[5], Last: n.sets[5]}}, Limit: 1}
	if r := answer(named, false); listed(r) != 1 || r.Unlisted {
		t.Errorf("a question for one set gets %d shards", listed(r))
	}
	if r := answer(named, true); r.Totals.Placement != 0 {
		t.Error("totals that include a failed disk count")
	}
}

func TestDamageBeginsANewEpoch(t *testing.T) {
	n := newLargeTown(t)
	one := n.nodes[1]
	epoch := func() uint64 {
		totals, _ := one.counter.totals(tally.Question{})
		return totals.Epoch
	}
	before := epoch()
	n.must(one.remove(n.sets[0]))
	if epoch() != before {
		t.Error("freeing a set counts as a loss")
	}
	folder := one.Folder(1)
	if folder.Verify(t.Context(), folder.List()[0], nil) == nil || epoch() == before {
		t.Error("a damaged shard does not count as a loss")
	}
}

func TestLedFromPagesThroughTheLedSets(t *testing.T) {
	n := newLargeTown(t)
	one := n.nodes[1]
	want := slices.DeleteFunc(slices.Sorted(slices.Values(n.sets)), func(set ais.SetID) bool { return !one.Leads(set) })
	var got []ais.SetID
	for page := one.LedFrom(0, 100); len(page) > 0; page = one.LedFrom(page[len(page)-1]+1, 100) {
		got = append(got, page...)
	}
	if !slices.Equal(got, want) || len(got) == 0 {
		t.Errorf("got %d sets, want %d", len(got), len(want))
	}
}

func TestShardsAreReadBeforeTheyAreListed(t *testing.T) {
	n := newTown(t, 1, 3)
	data := bodies(1, 2, testSize)
	set, one := n.encode(1, 2, 1, data), n.nodes[1]
	one.Sets = New(one.opt)
	var folders []*shard.Folder
	for _, m := range one.disks {
		m.SetHook(func(op disk.Op) error {
			if op.Kind == disk.OpList {
				t.Error("a directory was listed")
			}
			return nil
		})
		folders = append(folders, shard.OpenUnlisted(shard.Options{FS: m, Dir: "/.ais", Cluster: testCluster}))
	}
	one.Preview(folders)
	n.read(1, set, data)
	if one.Vacant() || one.Short(t.Context(), set) || one.Answer(&tolerance.Report{}, tolerance.Question{}) == nil {
		t.Error("the node says which shards it has before it knows")
	}
	ended, cancel := context.WithCancel(t.Context())
	cancel()
	if _, err := one.InspectNext(ended, 1, 0, nil, nil); err == nil {
		t.Error("an inspection is complete before the shards are listed")
	}
}
