package clusterspace

import (
	"fmt"
	"math"
	"slices"
	"testing"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/test/nodetest"
)

// unit is the disk space that one TiB of a copy takes, with its overhead.
const unit = 1 << 40 * 100 / 97

// disk returns a mountpath that clients can fill with size units, of which they have used some.
func disk(name string, size, used float64) api.Mountpath {
	const reserve = 3 << 30
	return api.Mountpath{ID: name, Path: "/" + name, Filesystem: name, State: api.StateEnabled, Sharing: 1, Reserved: reserve,
		Total: int64(size*unit) + reserve, Free: int64((size-used)*unit) + reserve, Used: int64(used * unit)}
}

// cluster returns the survey of a target for each list of disks, and a bucket with a policy that is also the default.
// Targets count from 1.
func cluster(t *testing.T, policy string, targets ...[]api.Mountpath) *Survey {
	t.Helper()
	state := control.NewMemory(control.NewView())
	propose := func(c control.Command) {
		t.Helper()
		if _, _, err := state.Propose(t.Context(), c); err != nil {
			t.Fatal(err)
		}
	}
	propose(control.ClusterInit{Cluster: 7, HashSeed: 8, CreatedUnix: 9})
	disks := Disks{}
	for i, mountpaths := range targets {
		id := ais.NodeID(i + 1)
		disks[id] = mountpaths
		propose(control.NodeJoin{Node: cmap.Node{ID: id, Seat: ais.SeatID(id), Roles: ais.RoleProxy | ais.RoleTarget, Weight: 1, Epoch: 1,
			Addresses: cmap.Addresses{Public: fmt.Sprint("host:1", i), Cluster: fmt.Sprint("host:2", i), Gossip: fmt.Sprint("host:3", i)},
			Versions:  cmap.Versions{Format: 1, Wire: 1, Command: control.Level, Program: "v1"}}})
	}
	propose(control.ConfigSet{Values: map[string]string{"bucket.policy": policy}})
	propose(control.BucketCreate{Bucket: ais.Bucket{Name: "photos", Policy: policy}})
	return Of(state.View(), disks)
}

func node(disks ...api.Mountpath) []api.Mountpath { return disks }

// holding returns the outlook if the bucket has so many TiB.
func holding(s *Survey, tib float64) *Outlook {
	return s.Outlook(Usage{s.view.Buckets()[0]: {Bytes: int64(tib * (1 << 40))}})
}

func wantTiB(t *testing.T, what string, got int64, want float64) {
	t.Helper()
	if tib := float64(got) / (1 << 40); math.Abs(tib-want) > want/100 {
		t.Errorf("%s is %.3f TiB, want %v", what, tib, want)
	}
}

func TestASmallNodeIsTheLimit(t *testing.T) {
	for used, nearlyFull := range map[float64]bool{0: false, 0.8: false, 0.9: true, 1: true} {
		r := cluster(t, "copies=3", node(disk("a", 4, used)), node(disk("b", 1, used)), node(disk("c", 4, used))).Space().Room
		wantTiB(t, "the room", r.Bytes, 1-used)
		wantTiB(t, "the capacity", r.CapacityBytes, 1)
		if r.Limit == nil || r.Limit.Node != ais.NodeID(2).String() || r.NearlyFull != nearlyFull || r.Nodes != 2 || r.Disks != 2 {
			t.Errorf("with %v used: got %+v, limited by %+v", used, r, r.Limit)
		}
	}
}

func TestTheFullestDiskOfANodeIsTheLimitUnlessItsSlotsMove(t *testing.T) {
	for _, c := range []struct {
		name         string
		size, used   float64 // of the second disk; the first has used 3 of 5
		slotsStay    bool
		want         float64
		wantLimit    string
		wantsWarning bool
	}{
		{"it is full", 5, 5, true, 0, "/b2", true},
		{"it is nearly full", 5, 4.5, true, 1, "/b2", true},
		{"its slots will move", 5, 5, false, 2, "", false},
		{"it is as full as the other", 5, 3, true, 4, "", false},
		{"it is larger, and as full", 10, 6, true, 6, "", false},
	} {
		uneven := node(disk("b1", 5, 3), disk("b2", c.size, c.used))
		for i := range uneven {
			uneven[i].SlotsStay = c.slotsStay
		}
		r := cluster(t, "copies=3", node(disk("a", 30, 8)), uneven, node(disk("c", 30, 8))).Space().Room
		wantTiB(t, c.name+": the room", r.Bytes, c.want)
		if r.Limit == nil || r.Limit.Node != ais.NodeID(2).String() || r.Limit.Mountpath != c.wantLimit || r.NearlyFull != c.wantsWarning {
			t.Errorf("%s: got %+v, limited by %+v", c.name, r, r.Limit)
		}
	}
}

func TestSpaceThatReturnsCountsAsFree(t *testing.T) {
	d := disk("a", 10, 9.5)
	d.WaitingBytes = 5 * unit
	d.GarbageBytes = 2 * unit
	space := cluster(t, "copies=1", node(d)).Space()
	wantTiB(t, "the room", space.Room.Bytes, 0.5+5+2-9.5/garbageKept)
	if space.Room.NearlyFull || space.UsedBytes != d.Used-d.WaitingBytes || space.BackupBytes != d.WaitingBytes || space.VacuumBytes != d.GarbageBytes {
		t.Errorf("got %+v", space)
	}
}

func TestADiskThatOthersHaveFilledIsNearlyFull(t *testing.T) {
	d := disk("a", 1, 0)
	for free, want := range map[int64]bool{10 << 20: true, 10 << 30: false} {
		d.Free = d.Reserved + free
		if r := cluster(t, "copies=1", node(d)).Space().Room; r.NearlyFull != want {
			t.Errorf("got %+v, want nearly full: %t", r, want)
		}
	}
}

func TestNodesOfOneHostDivideAFilesystem(t *testing.T) {
	shared := node(disk("a", 3, 0))
	wantTiB(t, "the room", cluster(t, "copies=3", shared, shared, shared).Space().Room.Bytes, 1)
}

func TestNoFigureWithoutAllDisks(t *testing.T) {
	late := api.Mountpath{ID: "b", State: api.StateEnabled}
	for _, second := range [][]api.Mountpath{nil, node(disk("c", 1, 0), late)} {
		s := cluster(t, "copies=2", node(disk("a", 1, 0)), second)
		if space := s.Space(); space.Room != nil || len(space.Silent) != 1 || s.Suitable() != nil || holding(s, 0).Without(1) != nil {
			t.Errorf("got %+v", space)
		}
	}
}

func TestPoliciesThatSuitThreeNodes(t *testing.T) {
	two := func(name string) []api.Mountpath { return node(disk(name+"1", 3, 1.5), disk(name+"2", 3, 1.5)) }
	s := cluster(t, "copies=3", two("a"), two("b"), two("c"))
	var got []string
	for _, r := range s.Suitable() {
		tib := func(bytes int64) float64 { return float64(bytes) / (1 << 40) }
		got = append(got, fmt.Sprintf("%s %d %d %.1f %.1f", r.Policy, r.Nodes, r.Disks, tib(r.Bytes), tib(*holding(s, 3).Converted(r.Policy))))
	}
	for _, want := range []string{"copies=3 2 2 3.0 3.0", "copies=2 1 1 4.5 6.0", "copies=1 0 0 9.0 15.0", "ec=4+2 1 2 6.0 9.0", "ec=2+1 1 1 6.0 9.0"} {
		if !slices.Contains(got, want) {
			t.Errorf("got %q, want %q among them", got, want)
		}
	}
}

func TestRoomAfterAnAttach(t *testing.T) {
	for name, c := range map[string]struct {
		used, added, after float64
		overfills          bool
	}{
		"too small for the second copies": {2, 1.5, 0, true},
		"small, but enough":               {2, 3, 1, false},
		"as large":                        {2, 4, 2, false},
		"as large, and it was full":       {4, 4, 0, false},
	} {
		first := disk("a", 4, c.used)
		change := holding(cluster(t, "copies=3", node(first)), c.used).WithDisks(1, node(first, disk("b", c.added, 0)))
		wantTiB(t, name+": the room before", change.BeforeBytes, 4-c.used)
		wantTiB(t, name+": the room after", change.AfterBytes>>20<<20, c.after)
		if change.Overfills != c.overfills || change.BeforeAs != "copies=1" || change.AfterAs != "copies=2" {
			t.Errorf("%s: got %+v", name, change)
		}
	}
}

// A full cluster gains nothing until each of its three nodes has grown, so the first disk must not be refused.
func TestAFullClusterMayGrowNodeByNode(t *testing.T) {
	a := disk("a", 1, 1)
	s := cluster(t, "copies=3", node(a), node(disk("b", 1, 1)), node(disk("c", 1, 1)))
	if change := holding(s, 1).WithDisks(1, node(a, disk("d", 0.1, 0))); change.Overfills {
		t.Errorf("got %+v", change)
	}
}

func TestRoomAfterADecommissionOrAnotherPolicy(t *testing.T) {
	s := cluster(t, "copies=2", node(disk("a", 4, 1)), node(disk("b", 4, 1)), node(disk("c", 4, 1)), node(disk("d", 4, 1)))
	for _, tib := range []float64{2, 1} { // tiny objects take more than their size suggests
		o := holding(s, tib)
		wantTiB(t, "the room before", o.Without(4).BeforeBytes, 6)
		wantTiB(t, "the room without a node", o.Without(4).AfterBytes, 4)
		wantTiB(t, "the room with 3+1", o.WithPolicy(s.view.Buckets()[0], "ec=3+1").AfterBytes, 10)
	}
}

func TestTheRoomOfAutoFollowsItsCode(t *testing.T) {
	disks := func(count int) (all []api.Mountpath) {
		for i := range count {
			all = append(all, disk(fmt.Sprint("d", i), 1, 0))
		}
		return all
	}
	cluster := nodetest.New(t, 1)
	cluster.Apply(control.ConfigSet{Values: map[string]string{"bucket.policy": ais.PolicyAuto}})
	cluster.Apply(control.BucketCreate{Bucket: ais.Bucket{Name: "photos", Policy: ais.PolicyAuto}})
	cluster.Apply(control.AutoSet{Auto: control.Auto{Data: 4, Widest: 4}})
	survey := func(count int) *Survey { return Of(cluster.Nodes[0].View(), Disks{1: disks(count)}) }
	for inService, want := range map[int]string{6: "ec=4+2", 5: "ec=3+2", 3: "copies=3"} {
		if r := survey(inService).Space().Room; r.Policy != ais.PolicyAuto || r.StoredAs != want {
			t.Errorf("with %d disks in service: got %+v, want %s", inService, r, want)
		}
	}
	change := holding(survey(6), 0).WithDisks(1, disks(8))
	if change.BeforeAs != "ec=4+2" || change.AfterAs != "ec=6+2" {
		t.Errorf("with two more disks: got %+v", change)
	}
	wantTiB(t, "the room with two more disks", change.AfterBytes, 6)
}

func TestTheOwnerOfOldBucketsSeesAuto(t *testing.T) {
	cluster := nodetest.New(t, 1)
	cluster.Apply(control.ConfigSet{Values: map[string]string{"bucket.policy": "copies=3"}})
	cluster.Apply(control.BucketCreate{Bucket: ais.Bucket{Name: "photos", Policy: "copies=3"}})
	cluster.Apply(control.AutoSet{Auto: control.Auto{Data: 2, Widest: 2}})
	s := Of(cluster.Nodes[0].View(), Disks{1: node(disk("a", 4, 3), disk("b", 4, 3), disk("c", 4, 3), disk("d", 4, 3))})
	r := s.Suitable()[1]
	if r.Policy != ais.PolicyAuto || r.StoredAs != "ec=2+2" || r.Disks != 2 {
		t.Errorf("got %+v", r)
	}
	wantTiB(t, "the room", r.Bytes, 2)
	wantTiB(t, "the room if all buckets had it", *holding(s, 4).Converted(r.Policy), 4)
}

// 3 TiB wait as three copies, and will take twice their size.
func TestCopiesThatWaitForCodingCountAsCoded(t *testing.T) {
	for withheld, want := range map[bool]float64{false: 8 - 3, true: (16 - 9) / 2.0} {
		var disks []api.Mountpath
		for _, name := range []string{"a", "b", "c", "d"} {
			d := disk(name, 4, 2.25)
			d.UncodedBytes = d.Used
			d.SpaceWithheld = withheld
			disks = append(disks, d)
		}
		s := cluster(t, "ec=2+2", disks)
		wantTiB(t, "the room", s.Space().Room.Bytes, want)
		if got := s.Space().CodingBytes; got != 4*disks[0].Used {
			t.Errorf("%d bytes wait for coding, want all", got)
		}
		wantTiB(t, "the room after no change", holding(s, 3).WithDisks(1, disks).AfterBytes, want)
	}
}

func TestCopiesThatFillNoSetGiveNoRoom(t *testing.T) {
	var targets [][]api.Mountpath
	for i := range 6 {
		d := disk(fmt.Sprint(i), 1, 1)
		d.UncodedBytes = 3 * ais.ExtentMax
		targets = append(targets, node(d))
	}
	got := cluster(t, "ec=4+2", targets...).Space()
	if got.Room.Bytes != 0 || got.CodingBytes != 6*3*ais.ExtentMax {
		t.Errorf("got %d bytes of room while %d wait, want no room and all bytes", got.Room.Bytes, got.CodingBytes)
	}
}
