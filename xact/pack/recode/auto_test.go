package recode

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/xact/pack"
)

// makeAuto gives the bucket the policy auto, and converts its sets to so many data shards.
func (r *rig) makeAuto(data int) {
	r.choose(control.Auto{Data: data, Widest: data})
	r.setPolicy(ais.PolicyAuto)
	r.must(r.compact(pack.CompactRequest{Convert: r.bucket.ID}))
	r.Apply(control.BucketConvert{ID: r.bucket.ID, Change: r.bucket.Revision, Step: control.ConvertFinished})
	go r.owner.Run(r.t.Context())
}

func (r *rig) choose(a control.Auto) {
	a.Shape = 1
	r.Apply(control.AutoSet{Auto: a})
}

// wantAfterVacuum lets the owner survey its sets, runs a vacuum, and checks their data shards. 0 means copies.
func (r *rig) wantAfterVacuum(when string, q pack.CompactRequest, data int) {
	r.t.Helper()
	r.must(flow.Sleep(r.t.Context(), 2*restNarrow))
	synctest.Wait()
	r.must(r.compact(q))
	sets := r.Led()
	if (len(sets) == 0) != (data == 0) || slices.ContainsFunc(sets, func(id ais.SetID) bool { return shapeOf(id) != shape{data, 2} }) {
		r.t.Fatalf("%s: got the sets %v, want %d data shards", when, sets, data)
	}
	r.check(when)
}

func TestAutoRewritesSetsThatAreTooWide(t *testing.T) {
	inBubble(t, 1, func(t *testing.T, r *rig) {
		automatic := pack.CompactRequest{}
		r.makeAuto(4)
		r.choose(control.Auto{Data: 2, Widest: 4})
		r.wantAfterVacuum("a narrower code has more room", automatic, 4)
		r.choose(control.Auto{Widest: 4})
		r.wantAfterVacuum("copies have more room", thorough(), 4)
		r.choose(control.Auto{Data: 2, Widest: 2, HeldUnix: 1})
		r.wantAfterVacuum("during the hold", automatic, 4)
		r.choose(control.Auto{Data: 2, Widest: 2})
		r.tooFew = true
		r.wantAfterVacuum("while the new set cannot be placed", automatic, 4)
		r.tooFew = false
		r.wantAfterVacuum("after the hold", automatic, 2)
		r.choose(control.Auto{Widest: 1, HeldUnix: 1})
		r.wantAfterVacuum("three nodes, during the hold", automatic, 2)
		r.choose(control.Auto{Widest: 1})
		r.wantAfterVacuum("three nodes", automatic, 0)
	})
}

func TestAutoWidensSetsOnlyWithAReason(t *testing.T) {
	inBubble(t, 2, func(t *testing.T, r *rig) {
		r.makeAuto(2)
		r.choose(control.Auto{Data: 3, Widest: 3})
		r.wantAfterVacuum("after growth", pack.CompactRequest{}, 2)
		r.wantAfterVacuum("on request", thorough(), 3)
		r.choose(control.Auto{Data: 4, Widest: 4})
		r.delete(func(i int) bool { return i%2 == 0 })
		r.wantAfterVacuum("with garbage", pack.CompactRequest{}, 4)
	})
}

func TestAutoCompactsIntoInterimSetsAfterALoss(t *testing.T) {
	inBubble(t, 2, func(t *testing.T, r *rig) {
		r.makeAuto(4)
		r.tooFew = true
		r.delete(func(i int) bool { return i%2 == 0 })
		q := pack.CompactRequest{Interim: func(_ context.Context, data, parity int, _ bool) (ais.SetID, error) {
			return r.NewSet(data-1, parity), nil
		}}
		r.wantAfterVacuum("with a lost node", q, 3)
	})
}

func TestWhichSetsAutoTakes(t *testing.T) {
	for name, c := range map[string]struct {
		data  int
		auto  autoRules
		taken bool
	}{
		"narrow, with little space":        {2, autoRules{tight: true}, true},
		"narrow, while a node is out":      {2, autoRules{tight: true, lacksNode: true}, false},
		"as wide, with little space":       {4, autoRules{tight: true}, false},
		"too wide, while a node is out":    {6, autoRules{lacksNode: true}, true},
		"too wide, before that's repaired": {6, autoRules{lacksNode: true, repairing: true}, false},
	} {
		c.auto.Auto = control.Auto{Data: 4, Widest: 4}
		r := &rules{now: time.Now(), garbage: 0.25, auto: c.auto,
			buckets: func(ais.BucketID) (bucket, bool) { return bucket{shape: shape{4, 2}, copies: 3, auto: true}, true }}
		full := &set{id: ais.MakeSetID(1, c.data, 2), size: 64 << 20, bucket: 1, live: 3 * int64(c.data) * 64 << 20}
		if got := len(r.choose([]*set{full})) > 0; got != c.taken {
			t.Errorf("%s: taken: %v, want %v", name, got, c.taken)
		}
	}
}
