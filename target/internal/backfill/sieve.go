package backfill

import (
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/target/internal/neighbor"
	"github.com/ais/ais/target/replica"
)

// sieve asks homes and witnesses about many slots at once. After many map changes no replica of a slot may be in sync,
// although most slots are empty.
type sieve struct {
	opt *Options
	m   *cmap.Map
}

// query is what is asked about one slot for one copy count.
type query struct {
	st      *replica.Standing
	inquiry *neighbor.Inquiry // nil if another node is the home. Only that is asked then
}

// sift separates the slots that a witness of each replica set reports as empty from the rest. It returns none of those
// that must wait until their home is in sync.
func (s sieve) sift(ctx context.Context, slots []ais.Slot) (empty, rest []ais.Slot) {
	counts := s.opt.Buckets.Counts()
	var bySlot [][]query
	questions := neighbor.Questions{}
	for _, slot := range slots {
		s.opt.Budget.Visit(ctx)
		queries := s.queries(slot, counts)
		if len(queries) == 0 {
			rest = append(rest, slot)
			continue
		}
		for _, q := range queries {
			for _, id := range q.nodes(s.opt.Self) {
				questions.Add(id, q.st.Copies, slot)
			}
		}
		bySlot = append(bySlot, queries)
	}
	answers := s.opt.Neighbors.Words(ctx, s.m, questions)
	awaitsHome := func(q query) bool { return q.awaitsHome(answers) }
	mayHaveRecords := func(q query) bool { return !q.isEmpty(s.opt.Self, answers) }
	for _, queries := range bySlot {
		slot := queries[0].st.Slot
		switch {
		case slices.ContainsFunc(queries, awaitsHome):
		case slices.ContainsFunc(queries, mayHaveRecords):
			rest = append(rest, slot)
		default:
			empty = append(empty, slot)
		}
	}
	return empty, rest
}

// queries returns none if the slot must be copied by itself.
func (s sieve) queries(slot ais.Slot, counts []int) []query {
	state, emptyHome := s.opt.Slots.At(slot).SurveyEmpty(counts)
	isHome := state.Home == s.opt.Self
	if state.Map != s.m || state.Home == 0 || isHome && !emptyHome {
		return nil
	}
	if v := state.View; (v.Awaited || v.Doubted.Overlaps(countSet(counts))) && v.Unfilled(countSet(counts)) > 0 {
		return nil
	}
	var all []query
	for i, copies := range counts {
		v := state.Counts[i].View
		st := state.Counts[i].Standing
		switch {
		case copies <= state.Rank:
		case v.InSync.Has(copies):
		case isHome:
			all = append(all, query{st: st, inquiry: neighbor.NewInquiry(v, st, s.opt.Self)})
		default:
			all = append(all, query{st: st})
		}
	}
	return all
}

func (q query) nodes(self ais.NodeID) []ais.NodeID {
	if q.inquiry == nil {
		return []ais.NodeID{q.st.Home()}
	}
	return q.inquiry.Ask(self)
}

// awaitsHome reports whether the home has said that it cannot be a source yet.
func (q query) awaitsHome(answers neighbor.Answers) bool {
	if q.inquiry != nil {
		return false
	}
	word, ok := answers.Word(q.st.Home(), q.st.Copies, q.st.Slot)
	return ok && (!word.Whole || !word.Home)
}

// isEmpty reports whether a witness of each replica set has said that there is nothing, and no node has said otherwise.
func (q query) isEmpty(self ais.NodeID, answers neighbor.Answers) bool {
	if q.inquiry == nil {
		return false
	}
	answered := map[ais.NodeID]bool{}
	for _, id := range q.inquiry.Ask(self) {
		word, ok := answers.Word(id, q.st.Copies, q.st.Slot)
		if !ok || word.Map != q.st.Map.Version() || word.Cut != q.st.Map.Cut() {
			continue
		}
		if !answers.Empty(id, q.st.Copies, q.st.Slot) || len(word.Pending) > 0 {
			return false
		}
		q.inquiry.Answer(id, word.Groups)
		answered[id] = true
	}
	return q.inquiry.Next(answered) == 0 && q.inquiry.Final() // Next adds this target's own waiver
}
