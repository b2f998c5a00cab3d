package tolerance

import (
	"slices"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

// cluster is a settled cluster with one bucket of ec=2+1 and one set. Node n has the disks 10n and 10n+1. Even slots and
// the shards are on the first, and odd slots on the second.
type cluster struct {
	Survey
	t       *testing.T
	set     ais.SetID
	holders []ais.NodeID
	spec    Spec
}

func newCluster(t *testing.T, zones string) *cluster {
	m := zonedMap(t, zones)
	if settled, err := m.Settle(m.Version()); err == nil { // that of a first target is settled already
		m = settled
	}
	c := &cluster{Survey: Survey{Map: m}, t: t, set: ais.MakeSetID(1, 2, 1),
		spec: Spec{ID: 1, Policy: ais.Policy{Copies: 2, Data: 2, Parity: 1}, Copies: 2, MinCopies: 1}}
	for _, n := range m.Members() {
		var all ais.SlotSet
		var byDisk [2]ais.SlotSet
		for slot := range ais.Slots {
			if slices.Contains(m.Group(ais.Slot(slot), 2), n.ID) {
				all.Add(ais.Slot(slot))
				byDisk[slot%2].Add(ais.Slot(slot))
			}
		}
		r := &Report{Node: n.ID, Map: m.Version(), Cut: m.Cut(), Sets: map[ais.BucketID][]ais.SetID{1: {c.set}},
			Replicas: []Replicas{{Copies: 2, Disks: []byte{1}, Slots: all.AppendTo(nil)}}}
		for i := range byDisk {
			r.Disks = append(r.Disks, Disk{ID: ais.MountpathID(10*int(n.ID) + i), Filesystem: i, Room: 1 << 30, Ample: 1 << 30,
				Shares: []Share{{Copies: 2, Parts: []byte{Whole}, Slots: byDisk[i].AppendTo(nil)}}})
		}
		c.Reports = append(c.Reports, r)
	}
	c.holders = m.Holders(c.set)
	for i, id := range c.holders {
		c.report(id).Disks[0].Shards = []ais.VolumeID{c.set.Volume(i)}
	}
	return c
}

func (c *cluster) impact(x Removal) Impact { return new(Assessor).Impact(c.Survey, []Spec{c.spec}, x) }

func (c *cluster) silence(id ais.NodeID) { c.Survey = c.without(nodes(id)) }

// fail takes the first disk of a node out of service.
func (c *cluster) fail(id ais.NodeID) {
	old := c.report(id).Disks[0]
	c.Survey = c.without(disks(old.ID))
	r := c.report(id)
	r.Disks = append(r.Disks, Disk{ID: old.ID, Offline: true, Filesystem: 9, Missed: old.Shares[0].Slots})
}

func (c *cluster) addOffline(id ais.NodeID, drained bool) {
	r := c.report(id)
	r.Disks = append(r.Disks, Disk{ID: ais.MountpathID(10*id + 2), Offline: true, Drained: drained, Filesystem: 8})
}

func (c *cluster) setState(id ais.NodeID, state cmap.State) {
	m, err := c.Map.SetStates([]cmap.StateChange{{ID: id, State: state}})
	if err != nil {
		c.t.Fatal(err)
	}
	c.Map = m
	for _, r := range c.Reports {
		r.Map = m.Version()
	}
}

func nodes(ids ...ais.NodeID) Removal { return Removal{Nodes: ids} }

func disks(ids ...ais.MountpathID) Removal {
	x := Removal{Disks: map[ais.NodeID][]ais.MountpathID{}}
	for _, id := range ids {
		x.Disks[ais.NodeID(id/10)] = append(x.Disks[ais.NodeID(id/10)], id)
	}
	return x
}

func TestImpact(t *testing.T) {
	dropShard := func(c *cluster) { c.report(3).Disks[0].Shards = nil }
	damageShard := func(c *cluster) {
		d := &c.report(1).Disks[0]
		d.Shards, d.DamagedShards = nil, d.Shards
	}
	referToFreedSet := func(c *cluster) {
		c.report(2).Sets[1] = []ais.SetID{c.set, ais.MakeSetID(2, 2, 1)}
	}
	withdrawClaims := func(c *cluster) { c.report(1).Replicas, c.report(2).Replicas = nil, nil }
	for name, test := range map[string]struct {
		before        func(*cluster)
		removal       Removal
		stop, destroy bool
		slots         bool // some are lost
		sets          int  // lost
	}{
		"one node":                           {nil, nodes(1), true, true, false, 0},
		"two nodes":                          {nil, nodes(1, 2), false, false, true, 1},
		"disks with other slots":             {nil, disks(10, 21), true, true, false, 0},
		"disks with the same slots":          {nil, disks(11, 21), false, false, true, 0},
		"a shard is not rebuilt":             {dropShard, disks(10), false, false, false, 1},
		"but not on this disk":               {dropShard, disks(11), true, true, false, 0},
		"a damaged shard":                    {damageShard, disks(10), true, true, false, 0},
		"one that a repair needs":            {func(c *cluster) { damageShard(c); dropShard(c) }, disks(10), true, false, false, 1},
		"a failed disk":                      {func(c *cluster) { c.fail(1) }, disks(10), true, true, false, 0},
		"its copies":                         {func(c *cluster) { c.fail(1) }, disks(20), false, false, true, 1},
		"one of two failed disks":            {func(c *cluster) { c.fail(1); c.fail(2) }, disks(10), true, false, true, 1},
		"a bystander of that loss":           {func(c *cluster) { c.fail(1); c.fail(2) }, disks(31), true, true, false, 0},
		"a failed disk with a shard":         {func(c *cluster) { c.fail(1); dropShard(c) }, disks(10), true, false, false, 1},
		"a drained disk":                     {func(c *cluster) { c.fail(1); c.fail(2); c.addOffline(3, true) }, disks(32), true, true, false, 0},
		"a disk with shards of unknown sets": {func(c *cluster) { c.fail(1); c.fail(2); c.addOffline(3, false); c.spec.ID = 2 }, disks(32), true, false, true, 0},
		"a silent node itself":               {func(c *cluster) { c.silence(1) }, nodes(1), true, true, false, 0},
		"a disk of a silent node":            {func(c *cluster) { c.silence(1) }, disks(10), false, false, false, 0},
		"beside maintenance":                 {func(c *cluster) { c.setState(2, cmap.Maintenance) }, nodes(1), false, true, false, 0},
		"in maintenance":                     {func(c *cluster) { c.setState(2, cmap.Maintenance) }, nodes(2), true, true, false, 0},
		"the other copy is damaged":          {func(c *cluster) { c.report(2).Damaged = 1 }, nodes(1), false, false, true, 0},
		"the other copy is in a freed set":   {referToFreedSet, disks(11), true, false, true, 0},
		"the copy in that set":               {referToFreedSet, nodes(2), true, true, false, 0},
		"all replicas are catching up":       {withdrawClaims, nodes(1), false, false, true, 0},
		"the only voter":                     {func(c *cluster) { c.Voters = map[ais.NodeID]bool{1: true} }, nodes(1), false, false, false, 0},
		"all its disks":                      {func(c *cluster) { c.Voters = map[ais.NodeID]bool{1: true} }, disks(10, 11), false, false, false, 0},
		"one of three voters":                {func(c *cluster) { c.Voters = map[ais.NodeID]bool{1: true, 2: true, 9: true} }, nodes(1), true, true, false, 0},
		"beside a silent voter":              {func(c *cluster) { c.Voters = map[ais.NodeID]bool{1: true, 2: true, 9: false} }, nodes(1), false, false, false, 0},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t, "aaa")
			if test.before != nil {
				test.before(c)
			}
			got := c.impact(test.removal)
			lost := got.Lost[c.spec.ID]
			if got.SafeToStop() != test.stop || got.SafeToDestroy() != test.destroy || lost.Slots > 0 != test.slots || lost.Sets != test.sets {
				t.Errorf("safe to stop %v, to destroy %v: %+v", got.SafeToStop(), got.SafeToDestroy(), got)
			}
		})
	}
}

func TestReturnedDiskIsNotAwayWhileItCatchesUp(t *testing.T) {
	c := newCluster(t, "aaa")
	returned := &c.report(2).Disks[0]
	returned.Missed = returned.Shares[0].Slots
	c.report(1).Replicas, c.report(2).Replicas = nil, nil
	if got := c.impact(nodes(1)); got.SafeToStop() {
		t.Errorf("got %+v, want no stop while both replicas catch up", got)
	}
}

func TestSilenceIsNeverSafe(t *testing.T) {
	c := newCluster(t, "aaa")
	c.silence(3)
	got := new(Assessor).Impact(c.Survey, nil, nodes(1)) // there is not even a bucket to lose
	if got.Known() || got.SafeToStop() || got.SafeToDestroy() || got.Repair.Done() {
		t.Errorf("got %+v, want nothing known", got)
	}
	if none := (Impact{}); none.SafeToStop() || none.SafeToDestroy() || none.Repaired() {
		t.Error("no survey counts as safe")
	}
}

func TestLossIsTheWorstCaseIfNoTargetAnswers(t *testing.T) {
	c := newCluster(t, "aaa")
	c.Reports = nil
	got := c.impact(nodes(1))
	if lost := got.Lost[c.spec.ID].Slots; got.Known() || lost < ais.Slots/2 || !slices.Equal(got.Silent, []ais.NodeID{2, 3}) {
		t.Errorf("got %+v, want all slots of the node at risk, and the two others silent", got)
	}
}

func TestStopMustLeaveEnoughReplicasForWrites(t *testing.T) {
	c := newCluster(t, "aa")
	c.spec.ID, c.spec.MinCopies = 2, 2
	c.report(2).Disks = c.report(2).Disks[:1]
	if got := c.impact(nodes(1)); got.SafeToStop() || len(got.ReadOnly) != 1 || !got.SafeToDestroy() {
		t.Errorf("got %+v, want a bucket that only refuses writes", got)
	}
}

func TestCopyInPartsNeedsEachDisk(t *testing.T) {
	c := newCluster(t, "aaa")
	for i := range 2 {
		c.report(1).Disks[i].Shares = []Share{{Copies: 2, Parts: []byte{Some}, Slots: c.report(1).Replicas[0].Slots}}
	}
	if got := c.impact(disks(10, 21)); got.Lost[1].Slots == 0 {
		t.Errorf("got %+v, want the odd slots of both nodes lost", got)
	}
}

func TestCopyCountsOnTheDiskThatItMovesTo(t *testing.T) {
	c := newCluster(t, "aaa")
	r := c.report(1)
	odd := r.Disks[1].Shares[0].Slots
	r.Disks = append(r.Disks, Disk{ID: 12, Filesystem: 2, Shares: []Share{{Copies: 2, Parts: []byte{Arriving}, Slots: odd}}})
	if got := c.impact(disks(12)); !got.SafeToDestroy() {
		t.Errorf("got %+v, want no loss while other nodes have copies", got)
	}
	if got := c.impact(disks(12, 21)); got.SafeToDestroy() || got.SafeToStop() {
		t.Errorf("got %+v, want the odd slots of both nodes lost", got)
	}
}

// The source removes a shard as soon as its holder has it, which may be just after the answer.
func TestNoStopIsSafeWhileAShardMoves(t *testing.T) {
	for name, test := range map[string]struct {
		complete bool
		change   func(c *cluster, to ais.NodeID)
		disk     bool
		safe     bool
	}{
		"the node":           {},
		"one of its disks":   {disk: true},
		"a complete set":     {complete: true},
		"in maintenance":     {change: func(c *cluster, to ais.NodeID) { c.setState(to, cmap.Maintenance) }, safe: true},
		"a full disk":        {change: func(c *cluster, to ais.NodeID) { c.report(to).Disks[1].Room, c.report(to).Disks[1].Ample = 0, 0 }, disk: true},
		"a draining disk":    {change: func(c *cluster, to ais.NodeID) { c.report(to).Disks[1].Draining = true }, disk: true},
		"after another left": {complete: true, change: giveSecondShard},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t, "aaaa")
			to := c.holders[0]
			from := 1 + 2 + 3 + 4 - c.holders[0] - c.holders[1] - c.holders[2]
			c.report(from).Disks[0].Shards, c.report(to).Disks[0].Shards = c.report(to).Disks[0].Shards, nil
			if !test.complete {
				c.report(c.holders[2]).Disks[0].Shards = nil
			}
			if test.change != nil {
				test.change(c, to)
			}
			x := nodes(to, to)
			if test.disk {
				x = disks(c.report(to).Disks[1].ID)
			}
			if got := c.impact(x); got.SafeToStop() != test.safe || got.SafeToDestroy() != test.safe {
				t.Errorf("safe to stop %v, to destroy %v, want %v: %+v", got.SafeToStop(), got.SafeToDestroy(), test.safe, got)
			}
		})
	}
}

func giveSecondShard(c *cluster, to ais.NodeID) {
	holder := c.report(c.holders[1])
	c.report(to).Disks[0].Shards, holder.Disks[0].Shards = holder.Disks[0].Shards, nil
}

func TestEveryKindOfMoveIsNoticed(t *testing.T) {
	move := func(c *cluster, from, to ais.NodeID) {
		c.report(to).Disks[0].Shards, c.report(from).Disks[0].Shards = c.report(from).Disks[0].Shards, nil
	}
	fill := func(r *Report) {
		for i := range r.Disks {
			r.Disks[i].Room, r.Disks[i].Ample = 1, 0
		}
	}
	for name, test := range map[string]struct {
		before func(c *cluster, first, second, third, spare ais.NodeID) Removal
		moving bool
	}{
		"from a draining disk of the same node": {func(c *cluster, first, _, third, _ ais.NodeID) Removal {
			c.report(third).Disks[0].Shards = nil
			c.report(first).Disks[0].Draining = true
			return disks(c.report(first).Disks[1].ID)
		}, true},
		"to a node that the map does not name": {func(c *cluster, first, _, third, spare ais.NodeID) Removal {
			c.report(third).Disks[0].Shards = nil
			fill(c.report(first))
			c.report(first).Disks[0].Draining = true
			return nodes(spare)
		}, true},
		"while one moves between two removed nodes": {func(c *cluster, first, second, _, spare ais.NodeID) Removal {
			move(c, first, spare)
			move(c, second, first)
			return nodes(first, second)
		}, true},
		"to a node without room for it": {func(c *cluster, first, _, third, spare ais.NodeID) Removal {
			c.report(third).Disks[0].Shards = nil
			move(c, first, spare)
			fill(c.report(first))
			return nodes(first)
		}, false},
		"from a closed disk of the same node": {func(c *cluster, first, _, third, _ ais.NodeID) Removal {
			c.report(third).Disks[0].Shards = nil
			closed := &c.report(first).Disks[0]
			closed.Closed, closed.Room, closed.Ample = true, 0, 0
			return disks(c.report(first).Disks[1].ID)
		}, true},
		"within a node in maintenance": {func(c *cluster, first, _, third, _ ais.NodeID) Removal {
			c.report(third).Disks[0].Shards = nil
			c.report(first).Disks[0].Draining = true
			c.setState(first, cmap.Maintenance)
			return disks(c.report(first).Disks[1].ID)
		}, true},
		"from a draining disk to a node in maintenance": {func(c *cluster, first, _, third, spare ais.NodeID) Removal {
			c.report(third).Disks[0].Shards = nil
			move(c, first, spare)
			c.report(spare).Disks[0].Draining = true
			c.setState(first, cmap.Maintenance)
			return nodes(first)
		}, true},
		"to a node in maintenance, to make room for a drain": {func(c *cluster, first, second, third, spare ais.NodeID) Removal {
			c.report(third).Disks[0].Shards = nil
			move(c, second, spare)
			move(c, first, second)
			c.report(spare).Disks[0].Draining = true
			c.setState(first, cmap.Maintenance)
			return nodes(first)
		}, true},
		"to a disk that another must leave first": {func(c *cluster, first, second, _, spare ais.NodeID) Removal {
			move(c, first, spare)
			move(c, second, first)
			return disks(c.report(first).Disks[0].ID)
		}, true},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t, "aaaa")
			c.Sizes = map[ais.NodeID]*Sizes{1: {Shards: []ShardSize{{Set: c.set, Bytes: 1 << 20}}}}
			h := c.holders
			got := c.impact(test.before(c, h[0], h[1], h[2], 1+2+3+4-h[0]-h[1]-h[2]))
			if got.Moving != test.moving || got.SafeToDestroy() == test.moving {
				t.Errorf("got %+v, want a move that keeps the removal from being safe: %t", got, test.moving)
			}
		})
	}
}

func TestRepair(t *testing.T) {
	var slot ais.SlotSet
	slot.Add(7)
	type counts struct{ backfill, resilver, rebuild, move, bytes int }
	first := func(c *cluster) *Disk { return &c.report(c.holders[0]).Disks[0] }
	for name, test := range map[string]struct {
		change func(*cluster)
		want   counts
	}{
		"healthy":          {func(*cluster) {}, counts{}},
		"a missing shard":  {func(c *cluster) { first(c).Shards = nil }, counts{rebuild: 1, bytes: 1000}},
		"a draining disk":  {func(c *cluster) { first(c).Draining = true }, counts{move: 1, bytes: 1000}},
		"its node is down": {func(c *cluster) { c.silence(c.holders[0]); c.setState(c.holders[0], cmap.Down) }, counts{}},
		"beyond repair":    {func(c *cluster) { first(c).Shards = nil; c.report(c.holders[1]).Disks[0].Shards = nil }, counts{}},
		"on the wrong node": {func(c *cluster) {
			c.report(c.holders[1]).Disks[1].Shards, first(c).Shards = first(c).Shards, nil
		}, counts{move: 1, bytes: 1000}},
		"a node catches up": {func(c *cluster) { c.report(2).Backlogs = []Backlog{{Copies: 2, Fetch: slot.AppendTo(nil)}} }, counts{backfill: 1, bytes: 20}},
		"a slot moves":      {func(c *cluster) { c.report(1).Backlogs = []Backlog{{Copies: 2, Move: slot.AppendTo(nil)}} }, counts{resilver: 1, bytes: 50}},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t, "aaa")
			c.Sizes = map[ais.NodeID]*Sizes{1: {Slots: []SlotSize{{2, 7, 50}, {2, 8, 99}}, Shards: []ShardSize{{c.set, 1000}}}, 2: {Slots: []SlotSize{{2, 7, 30}}}}
			test.change(c)
			r := c.Repair()
			if got := (counts{r.Backfill, r.Resilver, r.Rebuild, r.Move, int(r.Bytes)}); got != test.want || r.Done() != (test.want == counts{}) {
				t.Errorf("got %+v, want %+v", r, test.want)
			}
			if reminded := len(r.Due) > 0; reminded != (r.Rebuild+r.Move > 0) {
				t.Errorf("the reminders are %v", r.Due)
			}
		})
	}
}

func TestShardIsMissingOnlyIfTwoSurveysNeedAndLackIt(t *testing.T) {
	first, written, freed := newCluster(t, "aaa"), newCluster(t, "aaa"), newCluster(t, "aaa")
	first.report(1).Disks[0].Shards = nil
	for _, r := range freed.Reports {
		r.Sets, r.Disks[0].Shards = nil, nil
	}
	for name, later := range map[string]*cluster{"lost": first, "written": written, "freed": freed} {
		if got := first.Confirmed(later.Survey).LacksShards(); got != (name == "lost") {
			t.Errorf("a shard that was %s counts as missing: %v", name, got)
		}
	}
}

func TestRepairWaitsForSilentNodesThatLeaveWithTheLastShards(t *testing.T) {
	c := newCluster(t, "aaa")
	for _, id := range []ais.NodeID{1, 2} {
		c.setState(id, cmap.Decommission)
		c.silence(id)
	}
	if r := c.Repair(); r.Done() || len(r.Silent) != 2 {
		t.Errorf("got %+v, want to wait for both", r)
	}
}

func TestDamagedDiskMayGoIfItsMirrorIsIntact(t *testing.T) {
	c := newCluster(t, "a")
	r := c.report(1)
	r.Sets, r.Replicas[0].Disks = nil, []byte{2}
	r.Damaged, r.Disks[0].Damaged = 1, true
	for i := range r.Disks {
		r.Disks[i].Shares[0].Slots = r.Replicas[0].Slots
	}
	if damaged, intact := c.impact(disks(10)), c.impact(disks(11)); !damaged.SafeToDestroy() || intact.SafeToDestroy() {
		t.Errorf("without the damaged disk %+v is lost, and without the intact one %+v", damaged.Lost, intact.Lost)
	}
}

func TestDiskThatLeftBeforeItsMirrorFailedMayHoldTheLastCopy(t *testing.T) {
	for _, drained := range []bool{false, true} {
		c := newCluster(t, "a")
		c.spec = Spec{ID: 2, Policy: ais.Policy{Copies: 2}, Copies: 2}
		c.addOffline(1, drained)
		c.fail(1)
		if got := c.impact(disks(12)); got.SafeToDestroy() != drained {
			t.Errorf("drained %v: %+v is lost", drained, got.Lost)
		}
	}
}

// newWideCluster has one set of 4+2, on the first disks of its holders.
func newWideCluster(t *testing.T, zones string) *cluster {
	c := newCluster(t, zones)
	c.set, c.spec.Policy = ais.MakeSetID(1, 4, 2), ais.Policy{Copies: 2, Data: 4, Parity: 2}
	for _, r := range c.Reports {
		r.Sets[c.spec.ID], r.Disks[0].Shards = []ais.SetID{c.set}, nil
	}
	c.holders = c.Map.Holders(c.set)
	for shard, id := range c.holders {
		c.report(id).Disks[0].Shards = append(c.report(id).Disks[0].Shards, c.set.Volume(shard))
	}
	return c
}

func TestNoConsentWhileASecondCopyIsToLeave(t *testing.T) {
	c := newWideCluster(t, "aaaaaa")
	first, second, last := c.report(c.holders[0]), c.report(c.holders[1]), c.report(c.holders[5])
	last.Disks[0].Shards = first.Disks[0].Shards
	first.Disks[0].Shards = second.Disks[0].Shards
	if got := c.impact(nodes(first.Node, second.Node)); got.SafeToDestroy() {
		t.Errorf("got %+v, want no consent", got)
	}
}

func TestTwoShardsMayArriveOnOneDisk(t *testing.T) {
	c := newWideCluster(t, "aaa")
	c.report(2).Disks[0].Shards = c.report(2).Disks[0].Shards[:1]
	c.report(1).Disks[0].Draining = true
	c.report(1).Disks = append(c.report(1).Disks, Disk{ID: 12, Filesystem: 2}) // full
	if got := c.impact(disks(c.report(1).Disks[1].ID)); got.SafeToDestroy() {
		t.Errorf("got %+v, want no consent", got)
	}
}

func TestShardCountsOnAnotherNodeInMaintenance(t *testing.T) {
	c := newCluster(t, "aaaa")
	first := c.report(c.holders[0])
	spare := c.report(1 + 2 + 3 + 4 - c.holders[0] - c.holders[1] - c.holders[2])
	spare.Disks[0].Shards, first.Disks[0].Shards = first.Disks[0].Shards, nil
	c.setState(first.Node, cmap.Maintenance)
	if got := c.impact(nodes(c.holders[1])); got.Unavailable[c.spec.ID].Sets != 0 {
		t.Errorf("while the shard stays, got unavailable %+v, want no set", got.Unavailable)
	}
	spare.Disks[0].Draining = true
	if got := c.impact(nodes(c.holders[1])); got.SafeToStop() || got.Lost[c.spec.ID].Sets != 0 {
		t.Errorf("got %+v, want no consent, and no set lost", got)
	}
}

func TestNoConsentWhileAShardHasTwoStrayCopies(t *testing.T) {
	c := newWideCluster(t, "aaaaaaaa")
	first, second := c.report(c.holders[0]), c.report(c.holders[1])
	spare := slices.DeleteFunc(slices.Clone(c.Reports), func(r *Report) bool { return slices.Contains(c.holders, r.Node) })
	spare[0].Disks[0].Shards, spare[1].Disks[0].Shards = first.Disks[0].Shards, second.Disks[0].Shards
	first.Disks[0].Shards = []ais.VolumeID{c.set.Volume(2)}
	second.Disks[0].Shards = first.Disks[0].Shards
	c.report(c.holders[5]).Disks[0].Shards = nil
	if got := c.impact(nodes(first.Node, second.Node)); got.SafeToDestroy() {
		t.Errorf("got %+v, want no consent", got)
	}
}

func TestWritesNeedTwoDisksWhateverIsAway(t *testing.T) {
	for name, test := range map[string]struct {
		zones            string
		disks            int
		away             cmap.State // of the last node
		newcomers        []ais.NodeID
		x                Removal
		paused, readOnly bool
		indispensable    bool
	}{
		"one of two nodes":               {zones: "aa", disks: 1, x: nodes(1), readOnly: true, indispensable: true},
		"one of two with two disks each": {zones: "aa", disks: 2, x: nodes(1)},
		"one of three nodes":             {zones: "aaa", disks: 1, x: nodes(1)},
		"two of three nodes":             {zones: "aaa", disks: 1, x: nodes(1, 2), readOnly: true, indispensable: true},
		"a second of three nodes":        {zones: "aaa", disks: 1, away: cmap.Down, x: nodes(1), readOnly: true},
		"one of two disks":               {zones: "a", disks: 2, x: disks(10), readOnly: true, indispensable: true},
		"the other node is down":         {zones: "aa", disks: 1, away: cmap.Down, paused: true},
		"the other node is out":          {zones: "aa", disks: 1, away: cmap.Out, paused: true},
		"the other node is joining":      {zones: "aa", disks: 1, away: cmap.Out, newcomers: []ais.NodeID{2}},
		"the other node is leaving":      {zones: "aa", disks: 1, away: cmap.Decommission, x: nodes(2)},
		"one disk in all":                {zones: "a", disks: 1},
	} {
		t.Run(name, func(t *testing.T) {
			c := newCluster(t, test.zones)
			c.spec.ID, c.spec.MinCopies = 2, 2
			for _, r := range c.Reports {
				r.Disks = r.Disks[:test.disks]
			}
			if test.away != cmap.Alive {
				c.setState(ais.NodeID(len(test.zones)), test.away)
			}
			c.report(1).Newcomers = test.newcomers
			got := c.impact(test.x)
			if len(got.Paused) > 0 != test.paused || len(got.ReadOnly) > 0 != test.readOnly || got.Indispensable != test.indispensable {
				t.Errorf("got %+v", got)
			}
		})
	}
}
