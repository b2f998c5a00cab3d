package reclaim

import (
	"context"
	"errors"
	"slices"
	"testing"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/test/nodetest"
)

// rig is the rules of node 1 in a settled cluster of five targets, with one set of the shape 2+1.
type rig struct {
	*Rules
	*nodetest.Cluster
	set       ais.SetID
	bucket    ais.BucketID // of the records
	short     []bool       // the next answers of Short
	needed    bool         // by another target
	confirmed int          // the count that Confirm was asked for
	disks     map[ais.NodeID][]api.Mountpath
	records   [2][]record // by data shard
	unread    [2]error
}

type record struct {
	slot    ais.Slot
	version ais.MapVersion
}

const merged ais.SetID = 9 // the set that the node is making

func newRig(t *testing.T) *rig {
	r := &rig{Cluster: nodetest.New(t, 5), set: ais.MakeSetID(1<<20, 2, 1), disks: map[ais.NodeID][]api.Mountpath{}}
	for _, n := range r.Nodes {
		r.disks[n.Peer.Node] = []api.Mountpath{{State: api.StateEnabled}, {State: api.StateEnabled}}
	}
	r.Rules = &Rules{View: r.Nodes[0].View, Lease: r.Nodes[0].State.Lease, Sets: r, Walk: r.walk, References: r.references, Merging: func(set ais.SetID) bool { return set == merged },
		Abandoned: func(context.Context, ais.SetID) bool { return !r.needed },
		Disks:     func(context.Context, *cmap.Map) map[ais.NodeID][]api.Mountpath { return r.disks }}
	return r
}

func (r *rig) Short(context.Context, ais.SetID) (short bool) {
	short, r.short = r.short[0], r.short[1:]
	return short
}

func (r *rig) Confirm(_ context.Context, _ ais.SetID, least int) error {
	r.confirmed = least
	return nil
}

func (r *rig) walk(_ context.Context, shard ais.VolumeID, _ int64, visit func(ais.Slot, ais.Stamp) bool) error {
	_, i := shard.Shard()
	for _, rec := range r.records[i] {
		if !visit(rec.slot, ais.MakeStamp(1, uint64(rec.version), 1, 1)) {
			break
		}
	}
	return r.unread[i]
}

// slotAt returns a slot in whose settled replica set node 5 has a rank, from 0.
func (r *rig) slotAt(rank int) ais.Slot {
	for slot := ais.Slot(0); ; slot++ {
		if r.View().Map().Groups(slot, 5)[0].Nodes[rank] == 5 {
			return slot
		}
	}
}

// leave marks node 5 down, and returns the map version that does.
func (r *rig) leave() ais.MapVersion {
	r.Apply(control.NodeState{Changes: []cmap.StateChange{{ID: 5, State: cmap.Down}}})
	return r.View().Map().Version()
}

func (r *rig) wantReferred(t *testing.T, why string, want bool, records [2][]record) {
	t.Helper()
	r.records = records
	if got, err := r.MayRefer(t.Context(), r.View().Map(), []ais.NodeID{5}, r.set, 1); got != want || err != nil {
		t.Errorf("%s: got %t, %v, want %t", why, got, err, want)
	}
}

func TestAbsentTargetKeepsSetsWithItsRecords(t *testing.T) {
	r := newRig(t)
	own, other := record{r.slotAt(1), 1}, record{r.slotAt(2), 1}
	r.wantReferred(t, "a target that is alive but silent", true, [2][]record{{{own.slot, r.View().Map().Version()}}})
	left := r.leave()
	r.wantReferred(t, "its record, then another", true, [2][]record{{own, other}})
	r.wantReferred(t, "its record in the first shard", true, [2][]record{{own}, {other}})
	r.wantReferred(t, "its record in the last shard", true, [2][]record{{other}, {other, own}})
	r.wantReferred(t, "written just before it left", true, [2][]record{{{own.slot, left - 1}}})
	r.wantReferred(t, "written after it left", false, [2][]record{{{own.slot, left}}})
	r.wantReferred(t, "only slots of other targets", false, [2][]record{{other}, {other}})
	r.Apply(control.MapCut{Version: left})
	r.wantReferred(t, "a trimmed history", true, [2][]record{{other}})
}

func TestAbsentTargetKeepsSetsOfAFormerPlacement(t *testing.T) {
	r := newRig(t)
	own := record{r.slotAt(0), 1}
	r.Apply(control.NodeState{Changes: []cmap.StateChange{{ID: 5, State: cmap.Out}}})
	r.wantReferred(t, "out, but no map has settled since", true, [2][]record{{own}})
}

func TestAbsentTargetKeepsSetsOfEveryCopyCount(t *testing.T) {
	r := newRig(t)
	third := [2][]record{{{r.slotAt(2), 1}}}
	b := *r.Apply(control.BucketCreate{Bucket: ais.Bucket{Name: "photos", Policy: "copies=3"}}).Bucket
	r.leave()
	r.wantReferred(t, "the third replica of a policy", true, third)
	b.Policy = "copies=2"
	r.Apply(control.BucketUpdate{Bucket: b})
	for _, step := range []control.ConvertStep{control.ConvertSwitch, control.ConvertRewritten} {
		r.Apply(control.BucketConvert{ID: b.ID, Change: r.View().CopyHistories()[b.ID].Pending, Step: step})
		r.wantReferred(t, "the third replica of a former policy, after step "+string(step), true, third)
	}
}

func TestUnreadableShardDecidesNothing(t *testing.T) {
	r := newRig(t)
	r.unread[0] = errors.New("unreadable")
	if _, err := r.MayRefer(t.Context(), r.View().Map(), []ais.NodeID{5}, r.set, 1); !errors.Is(err, r.unread[0]) {
		t.Errorf("got %v, want the shard's error", err)
	}
}

func TestSetIsGoneOnlyIfNoShardCanReturn(t *testing.T) {
	for name, change := range map[string]func(*rig){
		"":                              func(*rig) {},
		"no lease":                      func(r *rig) { r.Nodes[0].Expire() },
		"enough shards at first":        func(r *rig) { r.short = []bool{false, true} },
		"a disk returns meanwhile":      func(r *rig) { r.short = []bool{true, false} },
		"a target does not answer":      func(r *rig) { delete(r.disks, 4) },
		"a target is opening its disks": func(r *rig) { r.disks[4] = nil },
		"a disk is lost":                func(r *rig) { r.disks[4][1].State = api.StateLost },
	} {
		r := newRig(t)
		r.short = []bool{true, true}
		change(r)
		if got, want := r.Gone(t.Context(), r.set), name == ""; got != want {
			t.Errorf("case %q: gone is %t, want %t", name, got, want)
		}
	}
}

func TestSetIsFreedAlthoughATargetIsOut(t *testing.T) {
	putOut := func(r *rig, ids ...ais.NodeID) {
		for _, id := range ids {
			r.Apply(control.NodeState{Changes: []cmap.StateChange{{ID: id, State: cmap.Out}}})
			delete(r.disks, id)
		}
		r.Apply(control.MapSettle{Version: r.View().Map().Version()})
	}
	for name, change := range map[string]func(*rig){
		"":                         func(*rig) {},
		"another target needs it":  func(r *rig) { r.needed = true },
		"it has enough shards":     func(r *rig) { r.short = []bool{false, false} },
		"a target does not answer": func(r *rig) { delete(r.disks, 4) },
		"a disk is lost":           func(r *rig) { r.disks[4][1].State = api.StateLost },
		"no second replica":        func(r *rig) { putOut(r, 2, 3, 4) },
	} {
		r := newRig(t)
		r.short = []bool{true, true}
		putOut(r, 5)
		change(r)
		if got, want := r.Freed(t.Context(), r.set), name == ""; got != want {
			t.Errorf("case %q: freed is %t, want %t", name, got, want)
		}
	}
}

func TestSetIsFreedAlthoughADiskIsDisabled(t *testing.T) {
	for missed, want := range map[int64]bool{0: true, 1: false} {
		r := newRig(t)
		r.short = []bool{true, true, true, true}
		r.disks[4][1] = api.Mountpath{State: "disabled", Missed: missed}
		if got := r.Freed(t.Context(), r.set); got != want {
			t.Errorf("with %d missed slots: freed is %t, want %t", missed, got, want)
		}
		if r.Gone(t.Context(), r.set) {
			t.Errorf("with %d missed slots: the set is gone, although the disk may have shards", missed)
		}
	}
}

func TestRecordsLeaveASetOnlyForACurrentPolicy(t *testing.T) {
	for policy, want := range map[string]bool{"ec=2+1": false, "ec=3+1": false, "copies=2": true} {
		r := newRig(t)
		id := r.Apply(control.BucketCreate{Bucket: ais.Bucket{Name: "photos", Policy: policy}}).Bucket.ID
		if got := r.Hot(id, r.set); got != want {
			t.Errorf("%s: hot is %t, want %t", policy, got, want)
		}
		if r.Hot(id+1, r.set) {
			t.Error("an unknown bucket is hot")
		}
		if r.Nodes[0].Expire(); r.Hot(id, r.set) {
			t.Errorf("%s is hot without a lease", policy)
		}
	}
}

func TestAConversionDecidesWhenRecordsLeave(t *testing.T) {
	r := newRig(t)
	b := *r.Apply(control.BucketCreate{Bucket: ais.Bucket{Name: "photos", Policy: "ec=2+1"}}).Bucket
	b.Policy = "copies=3"
	if r.Apply(control.BucketUpdate{Bucket: b}); r.Hot(b.ID, r.set) {
		t.Error("records leave their set by themselves during the conversion")
	}
}

func TestASetIsNeededWhileItIsMerged(t *testing.T) {
	r := newRig(t)
	r.Stores = func() (Stores, error) { return needsFirst{}, nil }
	if got := r.Refers([]ais.SetID{1, merged}); !got[1] {
		t.Errorf("got %v, want the second set needed", got)
	}
}

type needsFirst struct{}

func (needsFirst) Refers([]ais.SetID) []bool { return []bool{true, false} }

func TestUnopenedStoresNeedEverySet(t *testing.T) {
	for _, err := range []error{nil, errors.New("opening")} {
		r := Rules{Stores: func() (Stores, error) { return needsFirst{}, err }, Merging: func(ais.SetID) bool { return false }}
		if got, want := r.Refers([]ais.SetID{1, 2}), []bool{true, err != nil}; !slices.Equal(got, want) {
			t.Errorf("with the error %v: got %v, want %v", err, got, want)
		}
	}
}

func TestHoldConfirmsEnoughShardsToRead(t *testing.T) {
	r := newRig(t)
	if err := r.Hold(t.Context(), r.set); err != nil || r.confirmed != 2 {
		t.Errorf("confirmed %d shards, error %v; want 2", r.confirmed, err)
	}
	if err := r.Hold(t.Context(), 0); !ais.IsKind(err, ais.Invalid) {
		t.Errorf("an invalid set: got %v, want kind Invalid", err)
	}
}
