package slots

import (
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/target/internal/diskset"
	"github.com/ais/ais/target/replica"
)

// NounMap marks the error of a receiver that has not applied the sender's map yet.
const NounMap = "map"

// Receipt is a write of a home that this replica is applying. It is counted in its tenure.
type Receipt struct {
	s           *Slot
	tn          *Tenure
	from        ais.NodeID
	incarnation ais.Epoch
	ended       chan struct{}

	// Guarded by Slot.mu.
	left  int // disks that have not answered
	first error
}

// Receive fences a write, whose copy count must be valid. It returns the disks that must store it; the caller reports
// the result of each to Applied.
func (s *Slot) Receive(from ais.NodeID, w *replica.Write) (*Receipt, []*diskset.Disk, error) {
	s.lock()
	defer s.mu.Unlock()
	if err := s.mayReceive(from, w); err != nil {
		return nil, nil, err
	}
	tn := s.tenure(int(w.Copies))
	tn.ops++
	disks := s.t.opt.Disks.Writers(s.id, int(w.Copies))
	r := &Receipt{s: s, tn: tn, from: from, incarnation: w.Incarnation, ended: make(chan struct{}), left: len(disks)}
	s.received = append(s.received, r)
	return r, disks, nil
}

// mayReceive needs a fresh slot, so that nothing that was sent under an older epoch gets past a newer map.
func (s *Slot) mayReceive(from ais.NodeID, w *replica.Write) error {
	opt := &s.t.opt
	if opt.Disks.Unborn(s.m) || s.frozen != nil {
		return s.errFrozen()
	}
	tn := s.tenure(int(w.Copies))
	st := tn.Standing()
	node, ok := s.m.Node(from)
	switch {
	case w.Epoch > s.m.Version() || ok && w.Incarnation > node.Epoch:
		return ais.NounErrorf(ais.Unavailable, NounMap, "this target has not received map version %d yet", w.Epoch)
	case w.Epoch < tn.first:
		return ais.Errorf(ais.StaleMap, "write from epoch %d rejected: slot %d is in epoch %d", w.Epoch, s.id, st.Epoch())
	case !ok || w.Incarnation < node.Epoch:
		return ais.Errorf(ais.StaleMap, "write from incarnation %d of node %s rejected: that incarnation has ended", w.Incarnation, from)
	case !st.Has(opt.Self):
		return ais.Errorf(ais.StaleMap, "this target is not a replica of slot %d", s.id)
	case !w.HandedOn && st.Home() != from:
		return ais.Errorf(ais.StaleMap, "node %s is not the home of slot %d", from, s.id)
	case w.HandedOn && st.Home() == opt.Self && (s.ready || opt.Seal.MayTakeOver(opt.Maps.Standing(s.m, s.id, opt.Buckets.Highest()))):
		return ais.Errorf(ais.StaleMap, "this target already serves slot %d", s.id)
	}
	return nil
}

// Applied takes the result of one disk. The last one ends the receipt, and gets the first error of any.
// It does not refresh the slot.
func (r *Receipt) Applied(err error) (last bool, first error) {
	s := r.s
	s.mu.Lock()
	defer s.mu.Unlock()
	if r.first == nil {
		r.first = err
	}
	r.left--
	if r.left > 0 {
		return false, nil
	}
	s.received = slices.DeleteFunc(s.received, func(x *Receipt) bool { return x == r })
	close(r.ended)
	s.leave(r.tn)
	return true, r.first
}

// AcceptsWatermark fences a commit watermark, whose copy count must be valid.
func (s *Slot) AcceptsWatermark(from ais.NodeID, x *replica.SlotStamp) bool {
	s.lock()
	defer s.mu.Unlock()
	tn := s.tenure(int(x.Copies))
	st := tn.Standing()
	return st.Home() == from && st.Has(s.t.opt.Self) && x.Epoch >= tn.first && x.Epoch <= s.m.Version()
}

// InspectFor is Inspect for a home that compares its replicas under m. It returns once the writes of that node's
// earlier incarnations have been applied, so that the disks show them.
func (s *Slot) InspectFor(ctx context.Context, asker ais.NodeID, m *cmap.Map, copies int) (State, *diskset.View, error) {
	s.lock()
	if s.m != m {
		s.mu.Unlock()
		return State{}, nil, ais.Errorf(ais.Unavailable, "a newer cluster map exists")
	}
	state := s.state()
	view := s.t.opt.Disks.View(s.id, copies)
	var ends []chan struct{}
	node, _ := m.Node(asker)
	for _, r := range s.received {
		if r.from == asker && node != nil && r.incarnation < node.Epoch {
			ends = append(ends, r.ended)
		}
	}
	s.mu.Unlock()

	for _, end := range ends {
		if !flow.Wait(ctx, end) {
			return State{}, nil, ais.Errorf(ais.Canceled, "%w", ctx.Err())
		}
	}
	return state, view, nil
}
