package target

import (
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/replica"
	"github.com/ais/ais/target/internal/neighbor"
)

// After many changes of the map no copy of a slot may be whole, although there is nothing in most of them. Before slots are
// filled one by one, homes and witnesses are asked about thousands of them at a time.

// inquired is what is asked about one slot for one count of copies.
type inquired struct {
	slot  ais.Slot
	class int
	st    *replica.Standing
	q     *neighbor.Inquiry // nil: the home is another node, which alone is asked
}

// asked is whom, and for which count of copies.
type asked struct {
	node  ais.NodeID
	class int
}

// sift takes out of slots that lack those for which there is nothing to fetch: empty ones of which a witness of each group
// says that they are empty. It leaves out, too, what cannot be filled before its home is whole.
func (t *Target) sift(ctx context.Context, m *cmap.Map, slots []ais.Slot) (empty, rest []ais.Slot) {
	classes := t.classes()
	var open []inquired
	sets, pass := neighbor.Questions{}, t.pacer.SlotPass()
	for _, slot := range slots {
		pass.Next(ctx)
		all, ok := t.inquiries(m, slot, classes)
		if !ok {
			rest = append(rest, slot)
			continue
		}
		for _, x := range all {
			to := []ais.NodeID{x.st.Home()}
			if x.q != nil {
				to = x.q.Ask(t.opt.Self)
			}
			for _, id := range to {
				sets.Add(id, x.class, slot)
			}
		}
		open = append(open, all...)
	}
	answers := t.neighbors.Words(ctx, m, sets)
	for len(open) > 0 {
		n := 1
		for n < len(open) && open[n].slot == open[0].slot {
			n++
		}
		nothing, waits := true, false
		for _, x := range open[:n] {
			if x.q == nil {
				w, ok := answers.Word(x.st.Home(), x.class, x.slot)
				waits = waits || ok && !(w.Whole && w.Home)
				nothing = false
				continue
			}
			nothing = nothing && x.isEmpty(t.opt.Self, answers)
		}
		switch {
		case waits:
		case nothing:
			empty = append(empty, open[0].slot)
		default:
			rest = append(rest, open[0].slot)
		}
		open = open[n:]
	}
	return empty, rest
}

// inquiries are those about a slot; ok is false if it must be looked at by itself.
func (t *Target) inquiries(m *cmap.Map, slot ais.Slot, classes []int) (all []inquired, ok bool) {
	s := t.lockSlot(slot)
	defer s.mu.Unlock()
	home := s.home()
	if s.m != m || home == 0 || t.disks.View(slot, 1).Awaited && t.disks.View(slot, 1).Unfilled(countSet(classes)) > 0 || home == t.opt.Self && !s.ready {
		return nil, false
	}
	for _, class := range classes {
		switch v, st := t.disks.View(slot, class), s.tenure(class).standing(); {
		case class <= t.index(s):
		case home == t.opt.Self && !neighbor.HoldsNothing(t.disks.Holders(slot), slot, class):
			return nil, false
		case v.InSync.Has(class):
		case home == t.opt.Self:
			all = append(all, inquired{slot, class, st, neighbor.NewInquiry(v, st, home)})
		default:
			all = append(all, inquired{slot, class, st, nil})
		}
	}
	return all, len(all) > 0
}

// isEmpty reports whether a witness of each group has said that there is nothing, and nobody has said otherwise.
func (x *inquired) isEmpty(self ais.NodeID, answers neighbor.Answers) bool {
	for _, id := range x.q.Ask(self) {
		w, ok := answers.Word(id, x.class, x.slot)
		if !ok || w.Map != x.st.Map.Version() || w.Cut != x.st.Map.Cut() {
			continue
		}
		if !answers.Empty(id, x.class, x.slot) || len(w.Pending) > 0 {
			return false
		}
		x.q.Answer(id, w.Groups)
	}
	return x.q.Final()
}

// Words tells what this target may say of slots, and of which it holds nothing.
func (t *Target) Words(ctx context.Context, _ ais.NodeID, q *replica.Words) (*replica.Worded, error) {
	if err := t.awaitQuestion(ctx, q.Map, q.Copies); err != nil {
		return nil, err
	}
	t.disks.Pin()
	defer t.disks.Unpin()
	out, classes := &replica.Worded{Empty: &ais.SlotSet{}}, t.withMixed(int(q.Copies))
	for slot := range q.Slots.All() {
		before, _ := t.word(slot, int(q.Copies))
		held := t.disks.Holders(slot)
		nothing := !slices.ContainsFunc(classes, func(c int) bool { return t.incomplete(held, c) || !neighbor.HoldsNothing(held, slot, c) })
		after, view := t.word(slot, int(q.Copies))
		if !sameWord(&before, &after) {
			continue
		}
		if m := t.cluster.Load(); view.Outdated.Has(int(q.Copies)) && m.Version() == after.Map && m.Cut() == after.Cut {
			_, after.Groups = view.Witness(t.standingOf(m, slot, int(q.Copies)), t.opt.Self) // the asker need not wait for it
		}
		after.Stable = before.Stable
		if out.Words = append(out.Words, replica.SlotWord{Slot: slot, Word: after}); nothing {
			out.Empty.Add(slot)
		}
	}
	return out, nil
}
