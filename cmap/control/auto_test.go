package control_test

import (
	"bytes"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/notify"
	"github.com/ais/ais/test/nodetest"
)

func TestAutoWaitsForItsLevel(t *testing.T) {
	auto := ais.Bucket{Name: "photos", Policy: ais.PolicyAuto}
	for _, c := range []control.Command{
		control.BucketCreate{Bucket: auto}, control.BucketUpdate{Bucket: auto}, control.AutoSet{}, control.NodeDisks{}, control.DeparturePlan{},
		control.ConfigSet{Values: map[string]string{string(control.BucketPolicy): ais.PolicyAuto}},
	} {
		if control.CheckLevel(control.NewView(), c) == nil {
			t.Errorf("%s may be proposed beside the previous release", c.Kind())
		}
		if err := control.CheckLevel(nodetest.New(t, 1).Nodes[0].View(), c); err != nil {
			t.Errorf("%s at the newest level: %v", c.Kind(), err)
		}
	}
}

func TestANewCodeConvertsNothing(t *testing.T) {
	c := nodetest.New(t, 1)
	b := c.Apply(control.BucketCreate{Bucket: ais.Bucket{Name: "photos", Policy: ais.PolicyAuto}}).Bucket
	for data, want := range map[int]string{0: "copies=3", 1: "ec=1+2", 4: "ec=4+2"} {
		c.Apply(control.AutoSet{Auto: control.Auto{Data: data, Widest: 4, Shape: 1}})
		v := c.Nodes[0].View()
		if p := v.Policy(b); p.Explicit().String() != want || p.String() != ais.PolicyAuto || v.Copies(b) != 3 || v.Converting(b) {
			t.Errorf("K=%d: got %+v with %d copies, converting: %v; want %s", data, p, v.Copies(b), v.Converting(b), want)
		}
	}
}

func TestACodedBucketBecomesAutoOnlyOnceThatHasACode(t *testing.T) {
	c := nodetest.New(t, 1)
	b := *c.Apply(control.BucketCreate{Bucket: ais.Bucket{Name: "photos", Policy: "ec=4+2"}}).Bucket
	b.Policy = ais.PolicyAuto
	if err := control.CheckState(c.Nodes[0].View(), control.BucketUpdate{Bucket: b}); !ais.IsKind(err, ais.Unavailable) {
		t.Errorf("before the first choice: got %v", err)
	}
	c.Apply(control.AutoSet{Auto: control.Auto{Shape: 1}})
	if err := control.CheckState(c.Nodes[0].View(), control.BucketUpdate{Bucket: b}); err != nil {
		t.Error(err)
	}
}

func TestSetsOfExplicitCodesAreNotTakenForAuto(t *testing.T) {
	c := nodetest.New(t, 1)
	isAuto := func(data, parity int) bool { return c.Nodes[0].View().IsAutoSet(ais.MakeSetID(1, data, parity)) }
	if isAuto(6, 2) {
		t.Error("a set is auto without such a bucket")
	}
	c.Apply(control.BucketCreate{Bucket: ais.Bucket{Name: "auto", Policy: ais.PolicyAuto}})
	c.Apply(control.BucketCreate{Bucket: ais.Bucket{Name: "coded", Policy: "ec=4+2"}})
	if !isAuto(6, 2) || isAuto(4, 2) || isAuto(6, 3) {
		t.Errorf("6+2: %v, 4+2: %v, 6+3: %v; want only the first", isAuto(6, 2), isAuto(4, 2), isAuto(6, 3))
	}
}

func TestDeparturesEndWithTheirHardware(t *testing.T) {
	c := nodetest.New(t, 2)
	disk, node := control.Departure{Node: 1, Disk: 2}, control.Departure{Node: 2}
	c.Apply(control.NodeDisks{ID: 2, Disks: []control.Disk{{ID: 3, SizeMiB: 5}}})
	c.Apply(control.NodeDisks{ID: 1, Disks: []control.Disk{{ID: 1, SizeMiB: 5}, {ID: 2, Capacity: true}}})
	c.Apply(control.AutoSet{Auto: control.Auto{Data: 1, Widest: 2, Shape: 7, HeldUnix: 9}})
	for _, d := range []control.Departure{disk, node, disk} {
		c.Apply(control.DeparturePlan{Departure: d})
	}

	stored, err := control.EncodeSnapshot(c.Nodes[0].View())
	if err != nil {
		t.Fatal(err)
	}
	v, err := control.DecodeSnapshot(stored)
	if err != nil {
		t.Fatal(err)
	}
	again, err := control.EncodeSnapshot(v)
	if err != nil || !bytes.Equal(again, stored) || len(v.Departures()) != 2 || len(v.Disks(1)) != 2 || v.Auto().HeldUnix != 9 {
		t.Fatalf("a snapshot gives %+v, %+v and %+v (%v)", v.Departures(), v.Disks(1), v.Auto(), err)
	}

	c.Apply(control.NodeDisks{ID: 1, Disks: []control.Disk{{ID: 1, SizeMiB: 5}}})
	if v := c.Nodes[0].View(); v.Departs(disk) || !v.Departs(node) {
		t.Errorf("after the detachment: got %+v", v.Departures())
	}
	c.Apply(control.NodeState{Changes: []cmap.StateChange{{ID: 2, State: cmap.Decommission}}})
	if got := c.Nodes[0].View().Departures(); len(got) != 0 {
		t.Errorf("after the decommission: got %+v", got)
	}
	c.Apply(control.NodeUnlease{IDs: []ais.NodeID{2}})
	c.Apply(control.NodeForget{ID: 2})
	if got := c.Nodes[0].View().Disks(2); got != nil {
		t.Errorf("a forgotten node has the disks %+v", got)
	}
}

func TestTheDefaultIsAutoOnceTheUpgradeIsFinalized(t *testing.T) {
	newest := nodetest.New(t, 1).Nodes[0].View()
	for _, c := range []struct {
		view       *control.View
		name, want string
	}{{control.NewView(), "photos", "copies=3"}, {newest, "photos", ais.PolicyAuto}, {newest, notify.Bucket, "copies=3"}} {
		if got := control.NewBucket(c.view, ais.Bucket{Name: c.name}).Bucket.Policy; got != c.want {
			t.Errorf("bucket %s at level %d: got %s, want %s", c.name, c.view.Level(), got, c.want)
		}
	}
}
