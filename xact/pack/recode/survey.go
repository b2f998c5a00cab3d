package recode

import (
	"cmp"
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/xact/pack"
)

// surveyNext measures the sets that have changed, those in transition, the next page of the sweep, and some more.
func (r *Recoder) surveyNext(ctx context.Context, more []ais.SetID) ([]*set, error) {
	if len(r.c.Sets.LedFrom(0, 1)) == 0 {
		r.known = nil
		r.changed = time.Now() // the first sets are looked at soon
		return nil, nil
	}
	if err := r.readJournals(ctx); err != nil {
		return nil, err
	}
	var page []ais.SetID
	var last bool
	sweeping := r.c.View().SpinUp() == 0 || !r.sweep.rests()
	if sweeping {
		page, last = r.sweep.page(r.c.Sets)
	}
	ids := slices.Concat(page, r.watch.next(), r.inTransition(), more)
	sets, err := r.survey(ctx, ids)
	if err != nil {
		return nil, err
	}
	r.watch.measured(ids)
	if sweeping {
		r.sweep.pass(page, last, sets)
	}
	return sets, nil
}

// readJournals asks all targets which sets have lost live bytes.
func (r *Recoder) readJournals(ctx context.Context) error {
	targets, err := referrers(r.c.View().Map())
	if err != nil {
		return err
	}
	maps.DeleteFunc(r.watch.positions, func(node ais.NodeID, _ position) bool { return !slices.Contains(targets, node) })
	since := maps.Clone(r.watch.positions)
	var mu sync.Mutex // guards r
	return each(targets, func(node ais.NodeID) error {
		reply, err := changesCall.Call(ctx, r.c.Peers, node, since[node])
		if err != nil {
			return cannotFree("node %s does not answer: %v", node, err)
		}
		mu.Lock()
		defer mu.Unlock()
		r.watch.positions[node] = reply.End
		for _, x := range reply.Sets {
			r.noteShrinkage(ais.SetID(x.Set), x.Bytes)
		}
		return nil
	})
}

func (r *Recoder) noteShrinkage(id ais.SetID, bytes int64) {
	if id == 0 {
		r.sweep.hurry()
		return
	}
	if !r.c.Sets.Leads(id) {
		return
	}
	r.changed = time.Now()
	if s := r.known[id]; s != nil {
		s.changed = r.changed
	}
	if !r.watch.wear(r.c.Sets, id, bytes) {
		r.sweep.hurry()
	}
}

// inTransition returns all sets whose records were moved, and some of the others that are about to change or go.
func (r *Recoder) inTransition() (ids []ais.SetID) {
	for id, s := range r.known {
		if s.moved || s.inTransition() && len(ids) < setsAtOnce {
			ids = append(ids, id)
		}
	}
	return ids
}

// survey asks all targets about those of some sets that this one owns. It fails if compacted sets could not be freed now,
// with pack.ErrCannotFree.
func (r *Recoder) survey(ctx context.Context, ids []ais.SetID) ([]*set, error) {
	owned := map[ais.SetID]*set{}
	for _, id := range ids {
		if !r.c.Sets.Leads(id) {
			delete(r.known, id)
			continue
		}
		size, err := r.c.Sets.BodySize(id)
		if err != nil { // it has just gone, or is to be rebuilt first
			delete(r.known, id)
			continue
		}
		owned[id] = &set{id: id, size: size}
	}
	if len(owned) == 0 {
		return nil, nil
	}
	if err := r.measure(ctx, owned); err != nil {
		return nil, err
	}
	sets, now := slices.SortedFunc(maps.Values(owned), byID), time.Now()
	for _, s := range sets {
		old := r.known[s.id]
		if old != nil {
			s.history = old.history
		}
		if old == nil || old.live != s.live {
			s.changed, s.futile = now, goal{}
		}
	}
	return sets, nil
}

func byID(a, b *set) int { return cmp.Compare(a.id, b.id) }

// remember keeps those of some measured sets that are due, or will be if nothing changes, and forgets the others. Of too
// many it keeps the most wasteful: the sweep finds the rest again.
func (r *Recoder) remember(sets []*set) {
	if r.known == nil {
		r.known = map[ais.SetID]*set{}
	}
	rules := r.rules(pack.CompactRequest{})
	for _, s := range sets {
		if !s.inTransition() && !rules.wantsOnceIdle(s) {
			delete(r.known, s.id)
			continue
		}
		r.known[s.id] = s
		if s.changed.After(r.changed) {
			r.changed = s.changed
		}
	}
	if len(r.known) <= watchedMost {
		return
	}
	all := slices.SortedFunc(maps.Values(r.known), func(a, b *set) int { return cmp.Or(cmp.Compare(b.urgency(), a.urgency()), byID(a, b)) })
	for _, s := range all[watchedMost:] {
		delete(r.known, s.id)
	}
}

// dueGroups returns the known sets that an automatic vacuum would compact, as they were last measured.
func (r *Recoder) dueGroups() []group {
	maps.DeleteFunc(r.known, func(id ais.SetID, _ *set) bool { return !r.c.Sets.Leads(id) })
	return r.rules(pack.CompactRequest{}).choose(slices.SortedFunc(maps.Values(r.known), byID))
}
