package target

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

type histories = map[ais.BucketID]*ais.CopyHistory

func (c *citizen) copies(id ais.BucketID) int {
	if h := (*c.policy.Load())[id]; h != nil {
		return h.Least()
	}
	return c.w.copies(id)
}

func (w *town) historyOf(id ais.BucketID) ais.CopyHistory {
	w.mu.Lock()
	defer w.mu.Unlock()
	if h := w.policy[id]; h != nil {
		return *h
	}
	return ais.CopyHistory{Eras: []ais.CopyEra{{Copies: w.copies(id)}}, Wanted: w.copies(id)}
}

func (w *town) agreedCopies(id ais.BucketID) int {
	h := w.historyOf(id)
	return h.Least()
}

// amend commits a change of a bucket's history, as the control state does, with or without a new map version.
func (w *town) amend(id ais.BucketID, touch bool, change func(*ais.CopyHistory, ais.MapVersion)) (state int) {
	h := w.historyOf(id)
	w.mu.Lock()
	defer w.mu.Unlock()
	m := w.newest()
	if touch {
		m, _ = m.Touch()
		h.Eras = slices.Clone(h.Live(m.Settled()))
	}
	change(&h, m.Version())
	next := histories{}
	maps.Copy(next, w.policy)
	next[id], w.policy = &h, next
	w.agree(m, nil)
	return len(w.states) - 1
}

// within polls a condition, and reports whether it became true in time.
func (w *town) within(d time.Duration, ok func() bool) bool {
	for end := time.Now().Add(d); !ok(); w.sleep(5 * townTick) {
		if time.Now().After(end) {
			return false
		}
	}
	return true
}

func (w *town) applied(state int) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return !slices.ContainsFunc(w.newest().Targets(), func(n *cmap.Node) bool { return !n.Still() && w.nodes[n.ID].at < state })
}

// switchCopies does the first steps of the convert job: new records get the count, older ones are not rewritten yet.
func (w *town) switchCopies(b *ais.Bucket, copies int, patience time.Duration) bool {
	w.note("%s is to have %d copies", b.Name, copies)
	state := w.amend(b.ID, false, func(h *ais.CopyHistory, _ ais.MapVersion) { h.Wanted = copies })
	if !w.within(patience, func() bool { return w.applied(state) }) {
		return false
	}
	if h := w.historyOf(b.ID); h.Last().Copies != copies {
		state = w.amend(b.ID, true, func(h *ais.CopyHistory, v ais.MapVersion) {
			h.Eras = append(h.Eras, ais.CopyEra{Copies: copies, Since: v})
		})
	}
	return w.within(patience, func() bool { return w.applied(state) })
}

// convert does what the convert job does, with a pause before each slot. It reports whether it finished.
func (w *town) convert(b *ais.Bucket, copies int, rest, patience time.Duration) bool {
	if !w.switchCopies(b, copies, patience) {
		return false
	}
	if h := w.historyOf(b.ID); !h.Rewriting() {
		return true
	}
	for _, slot := range w.few {
		w.sleep(rest)
		if !w.within(patience, func() bool { return w.rewrite(b, slot) }) {
			return false
		}
	}
	w.amend(b.ID, true, func(h *ais.CopyHistory, v ais.MapVersion) { h.Eras[len(h.Eras)-1].Done = v })
	return true
}

func (w *town) rewrite(b *ais.Bucket, slot ais.Slot) bool {
	home, _ := w.Newest().Home(slot)
	ctx, cancel := context.WithTimeout(w.ctx, writePatience)
	defer cancel()
	_, err := w.at(ctx, home, func(ctx context.Context, t *Target) error {
		var one ais.SlotSet
		one.Add(slot)
		r, err := t.Rewrite(ctx, b, &one)
		if !r.Done.Has(slot) {
			return fmt.Errorf("slot %d is not rewritten: %v", slot, err)
		}
		return nil
	})
	return err == nil
}
