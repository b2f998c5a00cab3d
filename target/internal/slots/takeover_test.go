package slots

import (
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/target/internal/claims"
)

func TestOnlyAReadyHomeStamps(t *testing.T) {
	run(t, func(r *rig) {
		r.wantNoPermit("before the takeover")
		r.serve()
		must(r.beginWrite()).Drop()
		r.wantKind("without a lease", r.MayWrite(r.bucket, ais.Errorf(ais.Unavailable, "expired")), ais.StaleMap)

		r.Interrupt()
		r.wantNoPermit("after an interruption")
		r.serve()
		r.setState(self, cmap.Maintenance)
		r.wantNoPermit("on a former home")
	})
}

func TestReadinessEndsWithAnUnseenChangeOfHomes(t *testing.T) {
	run(t, func(r *rig) {
		r.serve()
		r.setState(self, cmap.Maintenance)
		r.setState(self, cmap.Alive)
		r.wantNoPermit("after another home has served")
	})
}

func TestReadinessOutlastsAChangeOfReplicas(t *testing.T) {
	run(t, func(r *rig) {
		r.serve()
		before := r.State()
		r.setState(other, cmap.Down)
		if now := r.State(); !now.Ready || now.Since != before.Since {
			r.Errorf("got %+v, want the takeover %v", now, before.Since)
		}
	})
}

func TestTakeoverWaitsForALease(t *testing.T) {
	run(t, func(r *rig) {
		<-time.After(leaseMost - 1)
		r.wantTakeover(Waiting)
		<-time.After(1)
		r.wantTakeover(Done)
	})
}

func TestTakeoverWaitsForOperations(t *testing.T) {
	run(t, func(r *rig) {
		r.serve()
		w := r.enlist()
		r.Interrupt()
		r.wantTakeover(Waiting)
		w.End()
		r.succeeds(r.BeginRepair())
		r.wantTakeover(Waiting)
		r.EndRepair()
		r.wantTakeover(Done)
	})
}

func TestTakeoverEndsWithItsMap(t *testing.T) {
	run(t, func(r *rig) {
		old := r.newest()
		r.setState(other, cmap.Down)
		if stage := r.BeginTakeover(old, claims.Only(copies)).Stage; stage != MapChanged {
			r.Errorf("got stage %d, want MapChanged", stage)
		}
		if r.FinishTakeover(old, nil, false) || r.State().Ready {
			r.Error("the slot was taken over under an old map")
		}
	})
}

func TestInterruptionIsCounted(t *testing.T) {
	run(t, func(r *rig) {
		r.serve()
		if !r.table.AllReady() {
			r.Fatal("not all slots are ready")
		}
		before := r.table.Interruptions()
		r.table.Interrupt(r.ID())
		if r.table.AllReady() || len(r.table.Untaken(r.newest())) != 1 || r.table.Interruptions() == before {
			r.Error("the table has not noted the interruption")
		}
	})
}

func TestBackfillOfAnEarlierTakeoverInterrupts(t *testing.T) {
	run(t, func(r *rig) {
		r.serve()
		first := r.State().Since
		if r.CommitBackfill([]int{copies}, first) {
			r.Fatal("the slot was interrupted without cause")
		}
		r.Interrupt()
		r.serve()
		if !r.CommitBackfill([]int{copies}, first) || r.State().Ready {
			r.Error("the slot is served without a new takeover")
		}
	})
}

func TestLookIsForgottenAtATakeover(t *testing.T) {
	run(t, func(r *rig) {
		r.setState(self, cmap.Maintenance)
		r.setState(self, cmap.Alive)
		r.serve()
		looks := func() bool {
			tn, _, _, err := r.BeginLook(r.key, r.lead, copies)
			r.succeeds(err)
			return tn != nil
		}
		if !looks() {
			r.Fatal("a backfilling home does not look")
		}
		r.succeeds(r.EndLook(r.Tenure(copies), r.key, r.lead, Looked{All: true}))
		if looks() {
			r.Error("it looks twice for a key")
		}
		r.Interrupt()
		r.serve()
		if !looks() {
			r.Error("it trusts a look from before the takeover")
		}
	})
}

// Another home may have written the key meanwhile, and a later tenure would trust the noted result.
func TestLookDoesNotCountAfterTheSlotHasMoved(t *testing.T) {
	for name, move := range map[string]func(*rig){
		"another replica set": func(r *rig) { r.setState(other, cmap.Down) },
		"an interruption":     func(r *rig) { r.Interrupt() },
	} {
		t.Run(name, func(t *testing.T) {
			run(t, func(r *rig) {
				r.serve()
				tn := r.Tenure(copies)
				r.succeeds(r.EndLook(tn, Key{1, "other"}, r.lead, Looked{All: true}))
				move(r)
				r.wantKind("the end of the look", r.EndLook(tn, r.key, r.lead, Looked{All: true}), ais.Unavailable)
				if r.Looked(r.key, r.lead).All {
					r.Error("the key needs no further look")
				}
			})
		})
	}
}
