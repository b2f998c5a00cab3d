package slots

import (
	"slices"
	"testing"
	"testing/synctest"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/target/replica"
)

func TestPermitExpiresWithReadiness(t *testing.T) {
	run(t, func(r *rig) {
		r.serve()
		permit := must(r.beginWrite())
		r.Interrupt()
		r.wantKind("enlist", new(Write).Enlist(permit, r.key, stamped(r.opt.Clock.Stamp())), ais.StaleMap)
	})
}

func TestWriteIsPendingUntilItsEnd(t *testing.T) {
	run(t, func(r *rig) {
		r.serve()
		w := r.enlist()
		signs := func() []bool {
			word, _ := r.Word(copies)
			flights := &r.table.Flights
			return []bool{r.CheckNoWrite(r.key) != nil, r.table.Writing(r.bucket.ID), len(word.Pending) > 0, flights.AnyUpTo(r.bucket.ID, flights.Newest())}
		}
		if got := signs(); slices.Contains(got, false) {
			r.Errorf("during the write: got %v, want all", got)
		}
		w.End()
		if got := signs(); slices.Contains(got, true) {
			r.Errorf("after the write: got %v, want none", got)
		}
	})
}

// Each deletion of a bucket asks twice. A visit to every slot would take most of its time.
func TestWritingLocksNoSlot(t *testing.T) {
	run(t, func(r *rig) {
		r.serve()
		w := r.enlist()
		defer w.End()
		r.mu.Lock()
		defer r.mu.Unlock()
		if own, foreign := r.table.Writing(r.bucket.ID), r.table.Writing(r.bucket.ID+1); !own || foreign {
			r.Errorf("got %t for the written bucket and %t for another", own, foreign)
		}
	})
}

func TestDispatchSkipsMembersThatWereSentTheWrite(t *testing.T) {
	run(t, func(r *rig) {
		r.serve()
		w := r.enlist()
		all, header, due := w.Dispatch(r.lead, nil)
		if !due || !slices.Equal(all, []Member{{Node: other}}) || header.Epoch != w.Tenure().FirstEpoch() {
			r.Fatalf("got %v, %+v, %t; want a message for the other node", all, header, due)
		}
		if _, _, due := w.Dispatch(r.lead, all); due {
			r.Error("the write is due twice")
		}
	})
}

func TestWriteFollowsItsReplicaSet(t *testing.T) {
	run(t, func(r *rig) {
		r.serve()
		w := r.enlist()
		r.setState(other, cmap.Down)
		quiesced := r.quiesce()
		if quiesced() || w.MayAcknowledge() {
			r.Fatal("a write of the old replica set is overlooked")
		}
		if home, newRound := w.Follow(); !home || !newRound {
			r.Errorf("got home %t and new round %t, want both", home, newRound)
		}
		if !quiesced() || !w.MayAcknowledge() {
			r.Error("the write has not moved to the new replica set")
		}
	})
}

func TestQuiesceWaitsForAHandoff(t *testing.T) {
	run(t, func(r *rig) {
		r.serve()
		w := r.enlist()
		r.setState(self, cmap.Maintenance)
		quiesced := r.quiesce()
		if home, _ := w.Follow(); home || quiesced() {
			r.Fatal("the former home serves, or is quiesced")
		}
		if group, _ := w.Handoff(); !slices.Equal(group, []ais.NodeID{other}) {
			r.Errorf("the handoff goes to %v, want the new home", group)
		}
		w.End()
		if !quiesced() {
			r.Error("not quiesced after the handoff")
		}
	})
}

func TestServingHomeRefusesHandoffs(t *testing.T) {
	run(t, func(r *rig) {
		w := replica.Write{Slot: r.ID(), Copies: copies, Epoch: r.newest().Version(), Incarnation: 1}
		_, _, err := r.Receive(other, &w)
		r.wantKind("a write of another node than the home", err, ais.StaleMap)

		w.HandedOn = true
		receipt, _, err := r.Receive(other, &w)
		r.succeeds(err)
		r.opt.Seal.Heard(other, r.newest().Version())
		r.wantTakeover(Waiting)
		if last, err := receipt.Applied(nil); !last || err != nil {
			r.Fatalf("got %t, %v; want the end of the receipt", last, err)
		}
		r.wantTakeover(Done)
		_, _, err = r.Receive(other, &w)
		r.wantKind("a handoff after the takeover", err, ais.StaleMap)
	})
}

func TestFreezeBlocksWritesOfAnIdleSlot(t *testing.T) {
	run(t, func(r *rig) {
		r.serve()
		must(r.Stage(r.Context(), r.lead, copies))
		frozen, thaw := r.table.Freeze(r.Context(), r.opt.Scope)
		if thaw(); len(frozen) > 0 {
			r.Fatal("a slot was frozen while a body arrives")
		}
		r.Unstage()

		_, thaw = r.table.Freeze(r.Context(), r.opt.Scope)
		r.wantKind("a repair", r.BeginRepair(), ais.Unavailable)
		permitted := make(chan error, 1)
		go func() {
			_, err := r.beginWrite()
			permitted <- err
		}()
		if synctest.Wait(); len(permitted) > 0 {
			r.Fatal("a write has begun in a frozen slot")
		}
		thaw()
		r.succeeds(<-permitted)
	})
}

func TestReadsAndPermitsAllocateNothing(t *testing.T) {
	run(t, func(r *rig) {
		r.serve()
		allocations := testing.AllocsPerRun(100, func() {
			r.Map()
			_, _, _ = r.Role(copies)
			must(r.beginWrite()).Drop()
		})
		if allocations > 0 {
			r.Errorf("got %v allocations, want none", allocations)
		}
	})
}
