package autopolicy

import (
	"context"
	"log/slog"
	"testing"
	"time"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/proxy/clusterstatus"
	"github.com/ais/ais/target/tolerance"
	"github.com/ais/ais/test/nodetest"
)

// rig is a cluster with a bucket whose sets are as wide as the hardware allows.
type rig struct {
	*nodetest.Cluster
	t      *testing.T
	keeper *Keeper

	widest    int // of the bucket's sets
	silent    []ais.NodeID
	diskState string
	detached  bool
}

const lastDisk = ais.MountpathID(1)

func newRig(t *testing.T, nodes, disks int) *rig {
	r := &rig{Cluster: nodetest.New(t, nodes), t: t, widest: nodes*disks - 2, diskState: api.StateEnabled}
	for _, n := range r.Nodes {
		report := control.NodeDisks{ID: n.State.Self()}
		for i := range disks {
			report.Disks = append(report.Disks, control.Disk{ID: lastDisk + ais.MountpathID(i), SizeMiB: 1 << 20})
		}
		r.Apply(report)
	}
	bucket := r.Apply(control.BucketCreate{Bucket: ais.Bucket{Name: "photos", Policy: ais.PolicyAuto}}).Bucket
	r.keeper = &Keeper{State: r.Nodes[0].State, Now: time.Now, Log: slog.New(slog.DiscardHandler)}
	r.keeper.Impact = func(context.Context, tolerance.Removal) tolerance.Impact {
		return tolerance.Impact{Assessed: true, Repair: tolerance.Repair{Silent: r.silent}, Buckets: map[ais.BucketID]tolerance.Bucket{bucket.ID: {Widest: r.widest}}}
	}
	r.keeper.Report = func(context.Context, ais.NodeID) (*clusterstatus.NodeReport, error) {
		return &clusterstatus.NodeReport{Mountpaths: []api.Mountpath{{ID: lastDisk.String(), State: r.diskState}}}, nil
	}
	r.keeper.ChangeDisk = func(_ context.Context, _ ais.NodeID, verb api.MountpathVerb, c api.MountpathChange) ([]api.Mountpath, error) {
		r.detached = verb == api.DetachMountpath && c.Path == lastDisk.String() && !c.Force
		return nil, nil
	}
	r.steps()
	return r
}

// steps lets the keeper do all that it can.
func (r *rig) steps() *control.View {
	r.t.Helper()
	for range 3 {
		if err := r.keeper.step(r.t.Context(), r.Nodes[0].View()); err != nil {
			r.t.Fatal(err)
		}
	}
	return r.Nodes[0].View()
}

func (r *rig) setState(id ais.NodeID, to cmap.State) {
	r.Apply(control.NodeState{Changes: []cmap.StateChange{{ID: id, State: to}}})
}

func (r *rig) wantState(when string, id ais.NodeID, want cmap.State) {
	r.t.Helper()
	if n, _ := r.steps().Map().Node(id); n.State != want {
		r.t.Fatalf("%s: the node is %s, want %s", when, n.State, want)
	}
}

func TestANodeLeavesOnceTheSetsAreNarrowed(t *testing.T) {
	r := newRig(t, 6, 1)
	r.Apply(control.DeparturePlan{Departure: control.Departure{Node: 6}})
	r.wantState("with wide sets", 6, cmap.Alive)
	r.widest = 3
	r.silent = []ais.NodeID{2}
	r.wantState("while a target may have wide sets", 6, cmap.Alive)
	r.silent = nil
	r.setState(2, cmap.Down)
	r.wantState("while another node is down", 6, cmap.Alive)
	r.setState(2, cmap.Alive)
	r.wantState("with narrow sets", 6, cmap.Decommission)
	if v := r.steps(); v.Auto().Data != 3 || len(v.Departures()) != 0 {
		t.Errorf("got %+v and %+v", v.Auto(), v.Departures())
	}
}

func TestANodeThatDiesDoesNotWaitForNarrowerSets(t *testing.T) {
	r := newRig(t, 6, 1)
	r.Apply(control.DeparturePlan{Departure: control.Departure{Node: 6}})
	r.setState(6, cmap.Down)
	r.wantState("while it may return", 6, cmap.Down)
	r.setState(6, cmap.Out)
	r.wantState("once it is out", 6, cmap.Decommission)
}

func TestADiskLeavesOnceTheSetsAreNarrowed(t *testing.T) {
	r := newRig(t, 1, 8)
	d := control.Departure{Node: 1, Disk: lastDisk}
	r.Apply(control.DeparturePlan{Departure: d})
	if v := r.steps(); r.detached || v.Auto().Data != 5 {
		t.Fatalf("with wide sets: detached: %v, under %+v", r.detached, v.Auto())
	}
	r.widest = 5
	r.diskState = api.StateLost
	if v := r.steps(); r.detached || v.Departs(d) {
		t.Fatalf("a lost disk: detached: %v, with the departures %+v", r.detached, v.Departures())
	}
	r.diskState = api.StateEnabled
	r.Apply(control.DeparturePlan{Departure: d})
	if r.steps(); !r.detached {
		t.Error("the disk stays although the sets are narrow")
	}
}
