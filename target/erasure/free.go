package erasure

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/invariant"
)

// free removes what is here of those of some sets that nobody needs, and gives the others. Nobody needs a set if every target says
// so, or is away and has no entry for it, under a map that is the newest before and after they were asked, while the shards here are marked as
// leaving. A store that is about to need the set has noted so before it asks whether the shards stay (Confirm): so either it is heard
// here, or it hears of the mark. The doubted sets may have stayed only for lack of an answer or of the newest map.
func (s *Sets) free(ctx context.Context, m *cmap.Map, sets []ais.SetID) (needed, doubted []ais.SetID, err error) {
	if m.Settled() == 0 || !s.newest(m) {
		return sets, sets, nil
	}
	// First without marks: nearly all sets are needed, and their stores are not to be disturbed.
	idle, doubted, _ := s.unneeded(ctx, m, sets)
	if len(idle) == 0 {
		return sets, doubted, nil
	}
	s.mark(idle, true)
	defer s.mark(idle, false)
	idle, doubtedLater, silent := s.unneeded(ctx, m, idle)
	if !s.newest(m) {
		return sets, sets, nil
	}
	s.proofs.note(m, silent, idle)
	for _, set := range idle {
		failed := s.removeUnneeded(m, set)
		if failed == nil {
			s.noteReleased(set) // a node may have received a shard since the holders were told
		}
		err = cmp.Or(err, failed)
	}
	needed = slices.DeleteFunc(slices.Clone(sets), func(set ais.SetID) bool { return slices.Contains(idle, set) })
	return needed, append(doubted, doubtedLater...), err
}

// Released says that a store here needs a shard no more. If that was the last one, the set can go: all who hold something of it look then.
func (s *Sets) Released(v ais.VolumeID) {
	set, _ := v.Shard()
	s.noteReleased(set)
	s.hurtSet(v)
}

// noteReleased has the next round tell the nodes that then have a shard of a set.
// A review may call it only once nothing of the set is here, or two holders that cannot remove theirs would tell each other without end.
func (s *Sets) noteReleased(set ais.SetID) {
	s.mu.Lock()
	if len(s.released) < hurtMost {
		s.released[set] = struct{}{}
	}
	s.mu.Unlock()
	s.wake()
}

// tellReleased has the other holders of sets look whether somebody needs them. Whoever does not hear of it looks by itself some time.
func (s *Sets) tellReleased(ctx context.Context) {
	s.mu.Lock()
	released := s.released
	s.released = map[ais.SetID]struct{}{}
	s.mu.Unlock()
	by := map[ais.NodeID][]ais.SetID{}
	for sets := range slices.Chunk(slices.Collect(maps.Keys(released)), setsAtOnce) {
		answers := s.survey(ctx, s.opt.Map(), sets)
		for i, id := range answers.nodes {
			for at, h := range answers.had[i] {
				if id != s.opt.Self && h.whole|h.damaged != 0 {
					by[id] = append(by[id], sets[at])
				}
			}
		}
	}
	_ = s.tellHurt(ctx, by)
}

// tellHurt has other nodes look after sets at once. The error is the first.
func (s *Sets) tellHurt(ctx context.Context, by map[ais.NodeID][]ais.SetID) (failed error) {
	for id, sets := range by {
		for part := range slices.Chunk(sets, setsAtOnce) {
			if _, err := ask(ctx, s, id, hurtCall, part); err != nil {
				failed = cmp.Or(failed, err)
				break
			}
		}
	}
	return failed
}

// newest reports whether a map is the newest of the cluster.
func (s *Sets) newest(m *cmap.Map) bool {
	return s.opt.Lease() == nil && s.opt.Map().Version() == m.Version() && s.opt.Map().Settled() == m.Settled() // Lease may wait
}

// mark notes that all shards of some sets may go in a moment, or that they stay.
func (s *Sets) mark(sets []ais.SetID, leaving bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, set := range sets {
		for i := range ais.ShardsMax {
			s.markShard(set.Volume(i), leaving)
		}
	}
}

// markShard does the same for one. s.mu is held.
func (s *Sets) markShard(v ais.VolumeID, leaving bool) {
	if leaving {
		s.leaving[v]++
	} else if s.leaving[v]--; s.leaving[v] <= 0 {
		delete(s.leaving, v)
	}
}

// assertLeaving holds before a shard leaves this node: whoever asks meanwhile must not count on it.
func (s *Sets) assertLeaving(v ais.VolumeID) error {
	s.mu.Lock()
	leaving := s.leaving[v] > 0
	s.mu.Unlock()
	return invariant.Assert(s.log, leaving, "a shard is marked as leaving before it is removed", "shard", v)
}

// removeUnneeded is the last step of free.
func (s *Sets) removeUnneeded(under *cmap.Map, set ais.SetID) error {
	if err := s.assertLeaving(set.Volume(0)); err != nil {
		return err
	}
	if err := invariant.Assert(s.log, under.Settled() != 0, "a set is freed only once a map has settled", "set", set); err != nil {
		return err
	}
	if err := s.remove(set); err != nil {
		return err
	}
	invariant.Mark(s.log, invariant.Event{Step: invariant.ShardFreed, Volume: set.Volume(0), Map: under})
	return nil
}

// remove removes all that is here of a set.
func (s *Sets) remove(set ais.SetID) error {
	s.removing.Lock()
	defer s.removing.Unlock()
	k, m, _ := set.Shape()
	for i := range k + m {
		v := set.Volume(i)
		for _, shelf := range *s.shelves.Load() {
			if !shelf.Folder.Has(v) {
				continue
			}
			if err := shelf.Folder.Retire(v); err != nil {
				return err
			}
			s.counts.freed.Add(1)
		}
	}
	return nil
}

// drop removes a shard here that its holder has, too: if that is sure to keep it. Two nodes that take each other for the holder, by
// different maps, both mark theirs first, and so hear of each other's mark.
func (s *Sets) drop(ctx context.Context, v ais.VolumeID, holder ais.NodeID) error {
	set, i := v.Shard()
	s.mu.Lock()
	s.markShard(v, true)
	s.mu.Unlock()
	defer func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.markShard(v, false)
	}()
	all, err := s.have(ctx, holder, []ais.SetID{set})
	if err != nil {
		return err
	}
	if all[0].staying>>i&1 == 0 {
		return ais.Errorf(ais.Unavailable, "node %v has not confirmed that it keeps shard %d", holder, i)
	}
	if err := s.assertLeaving(v); err != nil {
		return err
	}
	if err := invariant.Assert(s.log, holder != s.opt.Self, "a shard is dropped only for a copy on another node", "shard", v); err != nil {
		return err
	}
	for _, shelf := range *s.shelves.Load() {
		if err := shelf.Folder.Remove(v); err != nil {
			return err
		}
	}
	invariant.Mark(s.log, invariant.Event{Step: invariant.ShardMoved, Volume: v, Map: s.opt.Map()})
	return nil
}
