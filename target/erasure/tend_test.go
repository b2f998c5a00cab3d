package erasure

import (
	"context"
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath/shard"
)

// TestShardsFollowTheMap has a target join, and another leave.
func TestShardsFollowTheMap(t *testing.T) {
	n := newTown(t, 6, 1)
	data := bodies(1, 4, testSize)
	var sets []ais.SetID
	for range 8 {
		sets = append(sets, n.encode(1, 4, 2, data))
	}
	n.join(7, ais.RoleTarget, 1)
	for _, set := range sets { // before anything has moved
		n.read(7, set, data)
	}
	n.tendAll(6) // a shard waits until its holder has passed its own on
	moved := int64(0)
	for _, one := range n.nodes {
		moved += one.Counts().Moved
	}
	for _, set := range sets {
		n.check(set, data)
	}
	if moved == 0 || moved > 8*6/2 {
		t.Errorf("%d of 48 shards were moved; want some, and not most", moved)
	}
	n.become(n.cluster.Load().SetStates([]cmap.StateChange{{ID: 2, State: cmap.Decommission}}))
	n.tendAll(6)
	for _, set := range sets {
		n.check(set, data)
	}
	if left := n.nodes[2].Holdings()[0].Shards; left != 0 || !n.nodes[2].Vacant() {
		t.Errorf("%d shards are left where the target leaves", left)
	}
	if n := n.mended(); n != 0 {
		t.Errorf("%d shards were computed anew; want none", n)
	}
}

// TestLostAndDamagedShardsComeBack: a disk dies, a target dies, bits rot.
func TestLostAndDamagedShardsComeBack(t *testing.T) {
	n := newTown(t, 8, 2)
	data := bodies(1, 4, testSize)
	var sets []ais.SetID
	for range 6 {
		sets = append(sets, n.encode(1, 4, 2, data))
	}
	check := func() {
		t.Helper()
		for _, set := range sets {
			n.check(set, data)
		}
	}
	one := n.nodes[n.cluster.Load().Holders(sets[0])[1]]
	one.disks[0] = nil
	one.arrange(t, -1)
	n.tendAll(1)
	check()

	gone := n.cluster.Load().Holders(sets[0])[2]
	if gone == 1 { // which needs the sets
		gone = n.cluster.Load().Holders(sets[0])[3]
	}
	n.nodes[gone].stop()
	delete(n.nodes, gone)
	n.become(n.cluster.Load().SetStates([]cmap.StateChange{{ID: gone, State: cmap.Down}}))
	before := n.mended()
	n.tendAll(1)
	if n.mended() != before {
		t.Error("shards are computed anew while their holder may come back")
	}
	n.become(n.cluster.Load().SetStates([]cmap.StateChange{{ID: gone, State: cmap.Out}}))
	n.tendAll(2)
	reader := n.cluster.Load().Holders(sets[0])[0]
	for _, set := range sets {
		n.read(reader, set, data)
	}

	// Each shard of a set has another damaged block, and none can be read whole.
	set := n.encode(n.cluster.Load().Holders(sets[0])[0], 4, 2, data)
	holders := n.cluster.Load().Holders(set)
	for i, id := range holders[:4] {
		name := "/.ais/shards/" + set.Volume(i).String() + ".shard"
		for _, m := range n.nodes[id].disks {
			if m != nil {
				_ = m.Corrupt(name, int64(shard.HeaderSize+i%3*shard.BlockSize), 1) // NotExist on the other disk
			}
		}
	}
	n.read(reader, set, data)
	for range 3 {
		for _, one := range n.nodes {
			if _, err := one.tendSets(t.Context(), byName); err != nil {
				t.Log(err)
			}
			if err := one.Rebuild(t.Context(), nil); err != nil {
				t.Log(err)
			}
		}
	}
	for i, id := range holders {
		shelf, ok := n.nodes[id].shelfOf(set.Volume(i))
		if !ok {
			t.Fatalf("shard %d is not at its holder", i)
		}
		if err := shelf.Folder.Verify(t.Context(), set.Volume(i), nil); err != nil {
			t.Errorf("shard %d: %v", i, err)
		}
	}
}

// TestMostEndangeredFirst: of three sets the second has lost most.
func TestMostEndangeredFirst(t *testing.T) {
	n := newTown(t, 1, 6)
	one := n.nodes[1]
	var sets []ais.SetID
	for range 3 {
		sets = append(sets, n.encode(1, 4, 2, bodies(1, 4, shard.Align)))
	}
	slices.Sort(sets)
	for _, lost := range []ais.VolumeID{sets[0].Volume(5), sets[1].Volume(0), sets[1].Volume(3), sets[2].Volume(1)} {
		shelf, _ := one.shelfOf(lost)
		if err := shelf.Folder.Remove(lost); err != nil {
			t.Fatal(err)
		}
	}
	if err := one.Tend(t.Context()); err != nil {
		t.Fatal(err)
	}
	var left [][2]int
	note := func() {
		sets, spare := one.Lacking()
		left = append(left, [2]int{sets, spare})
	}
	note()
	err := one.Rebuild(t.Context(), func(sets, _ int64) {
		if sets > 0 {
			note()
		}
	})
	if want := [][2]int{{3, 0}, {2, 1}, {1, 1}, {0, 0}}; err != nil || !slices.Equal(left, want) {
		t.Errorf("sets that lack shards, and how many more one may lose: %v, want %v; %v", left, want, err)
	}
}

// TestInspectionFindsRot: nobody reads the damaged byte, and an inspection finds it.
func TestInspectionFindsRot(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := newTown(t, 1, 3)
		data := bodies(1, 2, testSize)
		set, one := n.encode(1, 2, 1, data), n.nodes[1]
		rotten := set.Volume(2) // parity, which is not read
		shelf, _ := one.shelfOf(rotten)
		m := one.disks[shelf.Mountpath-1]
		if err := m.Corrupt("/.ais/shards/"+rotten.String()+".shard", shard.HeaderSize+testSize-1, 4); err != nil {
			t.Fatal(err)
		}
		ctx, stop := context.WithCancel(t.Context())
		ended := make(chan error)
		go func() { ended <- one.Run(ctx) }()
		for since, more := time.Now().UnixMilli(), true; more; {
			var err error
			if more, err = one.InspectNext(ctx, shelf.Mountpath, since, unpaced, nil); err != nil {
				t.Error(err)
			}
		}
		<-time.After(time.Minute)
		stop()
		if err := <-ended; err != nil {
			t.Error(err)
		}
		if sets, spare := one.Lacking(); sets != 1 || spare != 0 {
			t.Errorf("%d sets are to be mended, of which one may lose %d more shards; want one that may lose none", sets, spare)
		}
		if err := one.Rebuild(t.Context(), nil); err != nil {
			t.Error(err)
		}
		if one.Counts().Mended != 1 {
			t.Errorf("%d shards were computed anew, want one", one.Counts().Mended)
		}
		read := int64(0)
		damaged, err := one.Inspect(t.Context(), 0, unpaced, func(bytes int64) { read += bytes })
		if err != nil || damaged != 0 || read != 3*testSize {
			t.Errorf("%d are damaged, %v, %d bytes read; want none of %d bytes", damaged, err, read, 3*testSize)
		}
		n.check(set, data)
		one.stop()
	})
}

// TestMountpathIsEmptied: what lies on one that leaves moves to the others.
func TestMountpathIsEmptied(t *testing.T) {
	n := newTown(t, 1, 4)
	data := bodies(1, 2, testSize)
	var sets []ais.SetID
	for range 4 {
		sets = append(sets, n.encode(1, 2, 1, data))
	}
	one := n.nodes[1]
	for _, h := range one.Holdings() {
		if h.Shards > 4 {
			t.Errorf("mountpath %v has %d shards of 4 sets of 3; want one of a set at most", h.Mountpath, h.Shards)
		}
	}
	one.arrange(t, 2)
	if one.Empty(3) {
		t.Fatal("nothing is to be moved")
	}
	n.tendAll(1)
	if !one.Empty(3) {
		t.Error("shards are left on the mountpath that leaves")
	}
	for _, set := range sets {
		n.check(set, data)
	}
}

// TestSetsAreFreed only when nobody needs them, and everybody says so.
func TestSetsAreFreed(t *testing.T) {
	n := newTown(t, 4, 1)
	data := bodies(1, 2, testSize)
	set, kept := n.encode(1, 2, 1, data), n.encode(1, 2, 1, data)
	shards := func() (all int) {
		for i := range 3 {
			copies, _ := n.has(set.Volume(i))
			all += copies
		}
		return all
	}
	n.nodes[3].home.need(set, true)
	n.nodes[1].home.need(set, false)
	n.tendAll(1)
	if shards() != 3 {
		t.Fatal("a set was freed that a target needs")
	}
	n.nodes[3].home.need(set, false)
	for _, one := range n.nodes {
		one.opt.Lease = func() error { return ais.Errorf(ais.Unavailable, "no lease") }
	}
	n.tendAll(1)
	if shards() != 3 {
		t.Fatal("a set was freed by nodes that may not have the newest map")
	}
	for _, one := range n.nodes {
		one.opt.Lease = func() error { return nil }
	}
	settled := n.cluster.Load()
	down, err := settled.SetStates([]cmap.StateChange{{ID: 4, State: cmap.Down}})
	if err != nil {
		t.Fatal(err)
	}
	n.cluster.Store(down)
	n.tendAll(1)
	if shards() != 3 {
		t.Fatal("a set was freed while a target was down")
	}
	n.cluster.Store(settled)
	n.tendAll(1)
	if shards() != 0 {
		t.Error("a set that nobody needs is still there")
	}
	n.check(kept, data)
	if err := n.nodes[2].Confirm(t.Context(), set, 1); !ais.IsKind(err, ais.Unavailable) {
		t.Errorf("a set that was freed is confirmed: %v", err)
	}
}

// TestNeedAgainstFreeing has a store come to need a set just after it has said that it does not: in the first question of who frees it, and
// in the second. Either the set stays, or the store hears that it does not.
func TestNeedAgainstFreeing(t *testing.T) {
	for round := 1; round <= 2; round++ {
		n := newTown(t, 3, 1)
		set := n.encode(1, 2, 1, bodies(1, 2, shard.Align))
		n.nodes[1].home.need(set, false)
		said, took := make(chan struct{}, 2), false
		n.nodes[3].opt.Home = watched{n.nodes[3].home, func() {}, func() { said <- struct{}{} }}
		asked := 0
		n.nodes[2].opt.Home = watched{n.nodes[2].home, func() {
			<-said
			if asked++; asked == round {
				n.nodes[3].home.need(set, true)
				took = n.nodes[3].Confirm(t.Context(), set, 3) == nil
			}
		}, func() {}}
		if err := n.nodes[1].Tend(t.Context()); err != nil {
			t.Fatal(err)
		}
		if copies, _ := n.has(set.Volume(0)); asked != 2 || took != (round == 1) {
			t.Errorf("question %d of %d: the store took it: %v, %d copies of the first shard", round, asked, took, copies)
		}
		for i := range 3 {
			if copies, _ := n.has(set.Volume(i)); took && copies != 1 {
				t.Errorf("question %d: the store needs the set, and shard %d is gone", round, i)
			}
		}
	}
}

// watched is a Home with something that happens before it answers, and after.
type watched struct {
	*home
	before, after func()
}

func (w watched) Refers(sets []ais.SetID) []bool {
	w.before()
	defer w.after()
	return w.home.Refers(sets)
}

// TestTwoHolders: two nodes take each other for the holder of a shard that both have. One of them at least keeps it.
func TestTwoHolders(t *testing.T) {
	n := newTown(t, 3, 1)
	data := bodies(1, 2, shard.Align)
	set := n.encode(1, 2, 1, data)
	v := set.Volume(0)
	holder := n.cluster.Load().Holders(set)[0]
	other := holder%3 + 1
	if err := n.nodes[holder].bring(t.Context(), v, func(ctx context.Context, size int64) (sink, error) {
		return n.nodes[holder].open(ctx, other, order{v, size, forRepair})
	}); err != nil {
		t.Fatal(err)
	}
	a, b := n.nodes[holder], n.nodes[other]
	b.mark([]ais.SetID{set}, true) // as in the middle of a drop
	if err := a.drop(t.Context(), v, other); !ais.IsKind(err, ais.Unavailable) {
		t.Errorf("dropped while the other is about to drop its own: %v", err)
	}
	b.mark([]ais.SetID{set}, false)
	if err := a.drop(t.Context(), v, other); err != nil {
		t.Error(err)
	}
	if err := b.drop(t.Context(), v, holder); !ais.IsKind(err, ais.Unavailable) {
		t.Errorf("the last one was dropped: %v", err)
	}
	n.read(1, set, data)
}

// TestEncodeFailsWhole: whatever an attempt that fails leaves behind is freed.
func TestEncodeFailsWhole(t *testing.T) {
	n := newTown(t, 4, 1)
	plan := func() Plan { // of its own for each attempt: what another has left may be in the way
		set := n.nodes[1].NewSet(2, 1)
		n.nodes[2].home.plans[set] = bodies(1, 2, testSize)
		return Plan{Set: set, Home: 2, Size: testSize}
	}
	unknown := plan()
	delete(n.nodes[2].home.plans, unknown.Set)
	if err := n.nodes[1].Encode(t.Context(), unknown, nil); !ais.IsKind(err, ais.NotFound) {
		t.Errorf("without a plan: %v, want NotFound", err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	if err := n.nodes[1].Encode(ctx, plan(), func(int64) { cancel() }); !ais.IsKind(err, ais.Canceled) {
		t.Errorf("canceled: %v, want Canceled", err)
	}
	fits := plan()
	for _, id := range n.cluster.Load().Holders(fits.Set)[1:] { // the fourth target could stand in for one
		n.nodes[id].disks[0] = disk.NewMem(disk.Options{Capacity: testSize})
		n.nodes[id].arrange(t, -1)
	}
	if err := n.nodes[1].Encode(t.Context(), fits, nil); !ais.IsKind(err, ais.Exhausted) {
		t.Errorf("a full disk: %v, want Exhausted", err)
	}
	if err := n.nodes[1].Encode(t.Context(), Plan{Set: fits.Set + 1, Home: 2, Size: testSize}, nil); !ais.IsKind(err, ais.Invalid) {
		t.Errorf("no id of a set: %v, want Invalid", err)
	}
	for _, one := range n.nodes {
		one.stop() // and so has ended what it took in
	}
	for id := range n.nodes {
		n.start(id)
	}
	n.tendAll(1)
	for id, one := range n.nodes {
		if id != worker && one.Holdings()[0].Shards != 0 {
			t.Errorf("node %v has shards of a set that never was", id)
		}
	}
}

func TestAFreedSetIsNotReportedAsLost(t *testing.T) {
	for _, freed := range []bool{true, false} {
		n := newTown(t, 3, 1)
		set, home := n.encode(1, 2, 1, bodies(1, 2, shard.Align)), n.nodes[1].home
		home.asked = func() { // between the question of node 3 and its search for the shards
			home.needs[set] = !freed
			if err := errors.Join(n.nodes[1].remove(set), n.nodes[2].remove(set)); err != nil {
				t.Error(err)
			}
		}
		if err := n.nodes[3].Tend(t.Context()); err != nil {
			t.Errorf("freed %t: got %v", freed, err)
		}
		home.asked = nil
		if err := n.nodes[3].Tend(t.Context()); err != nil || n.nodes[3].Vacant() != freed {
			t.Errorf("freed %t: got %v, and the last shard removed: %t", freed, err, n.nodes[3].Vacant())
		}
		home.need(set, true) // as a disk that returns with outdated rows does
		n.nodes[1].Released(set.Volume(0))
		if err := n.nodes[1].Tend(t.Context()); err != nil {
			t.Errorf("freed %t: a node without a shard reports %v", freed, err)
		}
	}
}

func TestRemainsOfAFreedSetAreNoLossWhileATargetIsSilent(t *testing.T) {
	n := newTown(t, 4, 1)
	set := n.encode(1, 2, 1, bodies(1, 2, shard.Align))
	holders := n.cluster.Load().Holders(set)
	last, other := n.nodes[holders[0]], 1+2+3+4-holders[0]-holders[1]-holders[2]
	if err := errors.Join(n.nodes[holders[1]].remove(set), n.nodes[holders[2]].remove(set)); err != nil {
		t.Fatal(err)
	}
	n.nodes[1].home.need(set, false)
	n.nodes[other].stop()
	if err := last.Tend(t.Context()); err != nil || last.Vacant() {
		t.Errorf("with a silent target: got %v, and the last shard removed: %t", err, last.Vacant())
	}
	n.start(other)
	n.nodes[1].home.need(set, true)
	if err := last.Tend(t.Context()); err != nil || last.Vacant() {
		t.Errorf("with a target that returns with outdated rows: got %v, and the last shard removed: %t", err, last.Vacant())
	}
	if due, known := last.Due(); due != 1 || !known {
		t.Errorf("got %d sets due (known: %t), want 1", due, known)
	}
}
