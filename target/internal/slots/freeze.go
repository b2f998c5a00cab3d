package slots

import (
	"context"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath/volume"
)

// freezePatience is how long writers may keep a slot from switching its disks.
const freezePatience = 100 * time.Millisecond

// Freeze blocks the writes of those slots that become idle soon, until thaw is called. They may then change their disks.
func (t *Table) Freeze(ctx context.Context, slots []ais.Slot) (frozen []ais.Slot, thaw func()) {
	gate := make(chan struct{})
	for _, slot := range slots {
		t.At(slot).setFrozen(gate)
	}
	end := time.Now().Add(freezePatience)
	frozen = slices.DeleteFunc(slices.Clone(slots), func(slot ais.Slot) bool {
		for s := t.At(slot); !s.idle(); {
			if !time.Now().Before(end) || ctx.Err() != nil {
				s.setFrozen(nil)
				return true
			}
			_ = flow.Sleep(ctx, time.Millisecond)
		}
		return false
	})
	return frozen, func() {
		for _, slot := range frozen {
			t.At(slot).setFrozen(nil)
		}
		close(gate)
	}
}

func (s *Slot) setFrozen(gate chan struct{}) {
	s.lock()
	defer s.mu.Unlock()
	s.frozen = gate
}

func (s *Slot) idle() bool {
	s.lock()
	defer s.mu.Unlock()
	takingOver := s.isHome() && !s.ready && !s.parked
	return !takingOver && s.staged+len(s.writes)+len(s.received) == 0 && !s.busy()
}

// awaitThaw releases mu while it waits.
func (s *Slot) awaitThaw(ctx context.Context) error {
	for s.frozen != nil {
		gate := s.frozen
		s.mu.Unlock()
		flow.Wait(ctx, gate)
		s.mu.Lock()
		if ctx.Err() != nil {
			return ais.Errorf(ais.Canceled, "slot %d is moving to another mountpath: %w", s.id, ctx.Err())
		}
	}
	return nil
}

// Moved returns the lead store for a copy count if an earlier one may no longer serve, and otherwise nil. It takes no lock.
func (s *Slot) Moved(lead *volume.Store, copies int) (*volume.Store, error) {
	view := s.t.opt.Disks.View(s.id, copies)
	if view.Serves(lead, copies) {
		return nil, nil
	}
	now, err := view.LeadDisk(copies).Serving()
	if err != nil {
		return nil, err
	}
	return now, nil
}

// Stage keeps the slot on its disks until Unstage, while a body arrives. It waits while the slot is frozen, and returns
// the result of Moved. Neither refreshes the slot.
func (s *Slot) Stage(ctx context.Context, lead *volume.Store, copies int) (moved *volume.Store, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if err := s.awaitThaw(ctx); err != nil {
		return nil, err
	}
	moved, err = s.Moved(lead, copies)
	if err != nil {
		return nil, err
	}
	s.staged++
	return moved, nil
}

// Unstage ends a Stage.
func (s *Slot) Unstage() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.staged--
}

// BeginRepair is called before the home stores a record that some replica may lack. Until EndRepair the commit watermark
// does not advance, no takeover begins, and the slot stays on its disks. Neither refreshes the slot.
func (s *Slot) BeginRepair() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.frozen != nil {
		return s.errFrozen()
	}
	s.repairs++
	return nil
}

// EndRepair ends a BeginRepair.
func (s *Slot) EndRepair() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.repairs--
}
