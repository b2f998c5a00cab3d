package target

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/target/internal/neighbor"
	"github.com/ais/ais/target/replica"
)

// vouchAgain is the pause before the witnesses are asked again.
const vouchAgain = 5 * time.Second

// lostEntries knows whether the index entries of lost disks exist elsewhere too. Until then such a disk may hold the only
// reference to any coded set. Afterwards the witnesses claim the sets that are in use, and the others can be freed.
//
// A witness that loses a disk claims all sets in turn, and begins an incarnation. That makes a new map, which ends the finding here.
type lostEntries struct{ found atomic.Pointer[vouched] }

// vouched is when every missed slot had witnesses.
type vouched struct {
	m    *cmap.Map
	life ais.Epoch
}

func (t *Target) vouchedNow() vouched { return vouched{t.Map(), t.clock.Epoch()} }

func (l *lostEntries) existElsewhere(now vouched) bool {
	found := l.found.Load()
	return found != nil && *found == now
}

// runLostEntries looks for witnesses while slots are missed.
func (t *Target) runLostEntries(ctx context.Context) {
	for flow.Poll(ctx, vouchAgain) {
		now := t.vouchedNow()
		if len(t.disks.Arrangement().Missed) == 0 || t.disks.Unborn(now.m) || t.lost.existElsewhere(now) {
			continue
		}
		if t.missedAreWitnessed(ctx, now.m) {
			t.lost.found.Store(&now)
		}
	}
}

// missedAreWitnessed reports whether live disks have every acknowledged write of the slots that lost disks held.
func (t *Target) missedAreWitnessed(ctx context.Context, m *cmap.Map) bool {
	for _, missed := range t.disks.Arrangement().Missed {
		for _, class := range t.classes() {
			if !t.witnessed(ctx, m, missed.Slots, class) {
				return false
			}
		}
	}
	return true
}

func (t *Target) witnessed(ctx context.Context, m *cmap.Map, slots *ais.SlotSet, class int) bool {
	questions := neighbor.Questions{}
	for slot := range slots.All() {
		t.budget.Visit(ctx)
		for _, id := range t.standingOf(m, slot, class).Holders() {
			n, ok := m.Node(id)
			if ok && !n.Still() && id != t.opt.Self {
				questions.Add(id, class, slot)
			}
		}
	}
	answers := t.neighbors.Words(ctx, m, questions)
	for slot := range slots.All() {
		t.budget.Visit(ctx)
		standing := t.standingOf(m, slot, class)
		inquiry := replica.NewInquiry(standing)
		for _, id := range standing.Holders() {
			word, ok := answers.Word(id, class, slot)
			if id == t.opt.Self {
				word, _ = t.word(slot, class)
				ok = true
			}
			if ok && word.Map == m.Version() && word.Cut == m.Cut() {
				inquiry.Answer(id, word.Groups)
			}
		}
		if !inquiry.Witnessed() {
			return false
		}
	}
	return true
}
