package target

import (
	"context"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/target/replica"
)

// runManySlots runs steps in a town with three copies that node 3 has left. Node 1 must ask node 2 about the slots in moved,
// which are three batches. Its questions have failed so far, and it is between two passes.
func runManySlots(t *testing.T, steps func(w *town, home *Target, moved []ais.Slot)) {
	m := cmap.New(1)
	for id := range ais.NodeID(3) {
		var err error
		if m, err = m.Join(cmap.Node{ID: id + 1, Roles: ais.RoleTarget, Weight: 1, Epoch: 1, Seat: ais.SeatID(id + 1)}); err != nil {
			t.Fatal(err)
		}
	}
	var moved []ais.Slot
	for i := 0; i < ais.Slots && len(moved) <= 2*takeoverBatch; i++ {
		if slices.Equal(m.Group(ais.Slot(i), 2), []ais.NodeID{3, 1}) {
			moved = append(moved, ais.Slot(i))
		}
	}
	if len(moved) <= 2*takeoverBatch {
		t.Fatalf("only %d slots move", len(moved))
	}
	synctest.Test(t, func(t *testing.T) {
		w := newTown(t, 1, nil, 3)
		defer w.end()
		w.few, w.lagMost = moved, 1
		for range 3 {
			w.join()
		}
		w.settled()
		w.mu.Lock()
		w.frozen, w.waits = true, true // a further map would end the pass that a test holds up
		w.mu.Unlock()
		var asked atomic.Int64
		w.links.beforeStates.Store(new(func(ais.NodeID, *replica.States) error {
			asked.Add(1)
			return ais.Errorf(ais.Unavailable, "no answer")
		}))
		w.change(func(m *cmap.Map) (*cmap.Map, error) {
			return m.SetStates([]cmap.StateChange{{ID: 3, State: cmap.Maintenance}})
		})
		w.await("node 1 has begun to ask", time.Minute, func() bool { return asked.Load() > 0 })
		synctest.Wait()
		steps(w, w.nodes[1].target, moved)
	})
}

func TestAwaitedSlotOpensBeforeOthersAreExamined(t *testing.T) {
	runManySlots(t, func(w *town, home *Target, moved []ais.Slot) {
		var batch, single atomic.Pointer[ais.SlotSet] // the questions that are held up
		holdBatch, answerBatch := context.WithCancel(w.ctx)
		defer answerBatch()
		holdSingle, answerSingle := context.WithCancel(w.ctx)
		defer answerSingle()
		w.links.beforeStates.Store(new(func(_ ais.NodeID, q *replica.States) error {
			if q.Slots.Count() == 1 {
				single.Store(q.Slots)
				<-holdSingle.Done()
			} else {
				batch.Store(q.Slots)
				<-holdBatch.Done()
			}
			return nil
		}))
		w.await("a pass asks about a batch", time.Second, func() bool { return batch.Load() != nil })
		if count := batch.Load().Count(); count > takeoverBatch {
			w.t.Errorf("the first question is about %d slots, want at most %d", count, takeoverBatch)
		}
		last := home.slots.At(moved[len(moved)-1])
		if err := last.MayWrite(w.bucket[0], nil); err == nil {
			w.t.Error("a slot takes writes before its takeover")
		}
		synctest.Wait()
		if second := single.Load(); second == nil || !second.Has(last.ID()) {
			w.t.Fatal("the home has not asked about the awaited slot alone")
		}
		if last.State().Ready {
			w.t.Error("the awaited slot has opened before its replica answered")
		}
		answerSingle()
		w.await("the awaited slot takes writes", time.Second, func() bool { return last.MayWrite(w.bucket[0], nil) == nil })
		if got, want := home.Unready(), len(moved)-1; got != want {
			w.t.Errorf("%d slots are not ready, want %d", got, want)
		}
		w.links.beforeStates.Store(nil)
		answerBatch()
		w.await("all slots are taken over", time.Minute, home.AllReady)
	})
}

// Each question to a hanging node takes seconds, during which no other slot opens.
func TestTakeoverPassAsksASilentMemberOnce(t *testing.T) {
	runManySlots(t, func(w *town, home *Target, moved []ais.Slot) {
		var askedLater atomic.Bool
		var asked atomic.Int64
		w.links.beforeStates.Store(new(func(_ ais.NodeID, q *replica.States) error {
			asked.Add(1)
			if !q.Slots.Has(moved[0]) {
				askedLater.Store(true)
			}
			return ais.Errorf(ais.Unavailable, "no answer")
		}))
		w.await("three questions have failed", time.Minute, func() bool { return asked.Load() >= 3 })
		if askedLater.Load() {
			w.t.Error("a pass has asked a silent member about a second batch")
		}
		if got := home.Unready(); got != len(moved) {
			w.t.Errorf("%d slots are not ready, want all %d", got, len(moved))
		}
		w.links.beforeStates.Store(nil)
		w.await("all slots are taken over", time.Minute, home.AllReady)
	})
}

func TestAwaitedSlotIsMendedFirst(t *testing.T) {
	runManySlots(t, func(w *town, home *Target, _ []ais.Slot) {
		const last = 2 * mendAtOnce
		var awaited ais.SlotSet
		begun, end := make(chan ais.Slot, last+1), make(chan struct{})
		q := mendQueue{awaited: func() ais.SlotSet { return awaited }, mend: func(c *candidate) {
			begun <- c.s.ID()
			<-end
		}}
		for slot := range ais.Slot(last + 1) {
			q.add(&candidate{s: home.slots.At(slot)})
		}
		synctest.Wait()
		if len(begun) != mendAtOnce {
			w.t.Errorf("%d mends run, want %d", len(begun), mendAtOnce)
		}
		for len(begun) > 0 {
			<-begun
		}
		awaited.Add(last)
		end <- struct{}{}
		if got := <-begun; got != last {
			w.t.Errorf("slot %d is mended next, want the awaited slot %d", got, last)
		}
		close(end)
		q.wait()
		if got := mendAtOnce + 1 + len(begun); got != last+1 {
			w.t.Errorf("%d slots were mended, want %d", got, last+1)
		}
	})
}
