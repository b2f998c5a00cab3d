package target

import (
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/replica"
	"github.com/ais/ais/volume"
)

// ownWords reports, for each replica set in a slot's history, whether the local copies hold all that it acknowledged.
func (t *Target) ownWords(st *replica.Standing, mounts []*mount) []bool {
	words, g := make([]bool, len(st.Chain)), t.ground.Load()
	missedAt, missed := g.missed(st.Slot)
	forgottenAt, forgotten := g.forgotten(st.Slot)
	for j, m := range mounts {
		store := m.store.Load()
		if store == nil {
			continue
		}
		c := t.copyOn(m, store, st.Slot)
		if j > 0 {
			ranks := t.placement(st.Map).Groups(st.Slot, ais.CopiesMax)
			if replica.Reach(st.Map, ranks, c, t.placeOf(ranks, j)) < st.Copies {
				for i := range words {
					words[i] = true
				}
			}
			continue
		}
		reduced := c
		reduced.Since = max(c.Since, replica.Moment(missedAt), replica.Moment(forgottenAt))
		for i, w := range st.Words(t.opt.Self, reduced) {
			if words[i] = w; missed {
				words[i] = w && st.Chain[i].Version != 0 || slices.Contains(st.Chain[i].Nodes, t.opt.Self) && g.mirroredWitness(st, i, c)
			}
		}
	}
	if forgotten && !missed && allServe(mounts) {
		return replica.Waive(words)
	}
	return words
}

// needsNoMark reports whether this target alone has ever held a slot, and is its witness for any node that joins.
// s.mu is held, and the slot fresh.
func (t *Target) needsNoMark(s *slotState) bool {
	st := t.mountsOf(s.slot)[0].store.Load()
	return t.alone(s, ais.CopiesMax) && st != nil && st.Since(s.slot) == 0
}

// forgotten reports whether records of a slot are lost here for good, and up to which map.
func (g *ground) forgotten(slot ais.Slot) (since ais.MapVersion, ok bool) {
	for _, x := range g.arrangement.Forgotten {
		if x.Slots.Has(slot) {
			since, ok = max(since, x.Since), true
		}
	}
	return since, ok
}

// clearLosses ends the accounting of lost mountpaths once a map that records the loss has settled: every replica
// was in sync under it, so the lost disks hold nothing that is needed.
func (t *Target) clearLosses(ctx context.Context) error {
	due := func() bool {
		m, a := t.cluster.Load(), t.opt.Disks.Arrangement()
		me, ok := m.Node(t.opt.Self)
		return ok && me.Epoch >= t.clock.Epoch() && m.Settled() == m.Version() && (len(a.Missed)+len(a.Forgotten) > 0 || a.Mirrored != 0) &&
			len(t.ground.Load().back()) == 0 // the resilver ends those
	}
	if !due() {
		return nil
	}
	t.arranging.Lock()
	defer t.arranging.Unlock()
	if !due() {
		return nil
	}
	if err := t.opt.Disks.Settled(ctx); err != nil {
		return err
	}
	t.rearrange(t.mounts())
	return nil
}

// currentHere reports whether the lead store has the current version of the key, although older replica sets have no
// reachable witness. That holds if the version is committed and this target witnessed every set since it was written.
func (l *looking) currentHere(ctx context.Context) bool {
	items, err := l.o.lead.NameItems(l.o.bucket.ID, l.o.name)
	i := slices.IndexFunc(items, func(it volume.Item) bool { return it.Kind == volume.ItemEntry || it.Kind == volume.ItemMarker })
	if err != nil || i < 0 {
		return false
	}
	current := itemOf(&items[i])
	written := ais.MapVersion(current.Created.MapVersion())
	for k, witness := range l.t.ownWords(l.st, l.mounts)[:len(l.st.Chain)] {
		over := k+1 < len(l.st.Chain) && l.st.Chain[k+1].Version <= written
		if !over && !witness && len(l.st.Chain[k].Nodes) > 0 {
			return false
		}
	}
	if written <= l.st.Chain[0].Version || l.st.Chain[0].Version == 0 {
		return false
	}
	return l.ownTenure(&current) || !l.o.lead.Stable(l.o.s.slot, current.Copies).Less(current.Modified) ||
		l.t.writeAnew(ctx, l.o.s, l.tn, l.mounts, &current, true) == nil
}
