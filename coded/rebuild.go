package coded

import (
	"context"
	"math/bits"

	"github.com/ais/ais"
	"github.com/ais/ais/shard"
)

// Lacking is how many sets wait for Rebuild here, and how many more shards the one may lose that has lost most.
func (s *Sets) Lacking() (sets, spare int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	_, spare = s.worst(nil)
	return len(s.lacking), spare
}

// worst is the set that has lost most, of those that wait for Rebuild and were not tried yet. s.mu is held.
func (s *Sets) worst(tried map[ais.SetID]bool) (worst ais.SetID, spare int) {
	for set, left := range s.lacking {
		if !tried[set] && (worst == 0 || left < spare || left == spare && set < worst) {
			worst, spare = set, left
		}
	}
	return worst, spare
}

// Rebuild computes lost and damaged shards anew that Tend has found, most endangered sets first, and brings them to their holders, until
// there are none. What it could not do stays for the next time; the error is the first. It may be ended at any moment. progress, if not nil,
// hears how many sets are done, and how many bytes were written since it was called last.
func (s *Sets) Rebuild(ctx context.Context, progress func(sets, bytes int64)) error {
	if progress == nil {
		progress = func(int64, int64) {}
	}
	var failed error
	defer s.Changed() // whether all is well now is looked at
	for tried := map[ais.SetID]bool{}; ; {
		s.mu.Lock()
		set, _ := s.worst(tried)
		s.mu.Unlock()
		if set == 0 {
			return failed
		}
		tried[set] = true
		err := s.rebuild(ctx, set, func(bytes int64) { progress(0, bytes) })
		if ctx.Err() != nil {
			return endedBy(ctx)
		}
		if err != nil {
			if failed == nil {
				failed = ais.Errorf(ais.KindOf(err), "coded set %s: %w", set, err)
			}
			continue
		}
		s.mu.Lock()
		delete(s.lacking, set)
		s.mu.Unlock()
		progress(1, 0)
	}
}

// rebuild computes what a set lacks now.
func (s *Sets) rebuild(ctx context.Context, set ais.SetID, progress func(int64)) error {
	plan, t, found := s.todo(ctx, set)
	if t.lost == 0 || t.tell != 0 || !t.enough(set) {
		return nil // it is there again, another is to do it, or nobody can
	}
	var waiting error
	if t.lost&plan.Full != 0 {
		waiting = found.explain(ais.Errorf(ais.Exhausted, "a lost shard waits for room"), s.bytesOf(set))
	}
	if t.lost &^= plan.Full; t.lost == 0 {
		return waiting
	}
	size, err := s.sizeOf(set)
	if err != nil {
		return err
	}
	ctx = s.moving(ctx)
	sinks, err := s.openAll(ctx, set, plan.Holders, t.lost, size, forRepair)
	defer abort(sinks)
	if ais.IsKind(err, ais.Exists) {
		return nil // another is at it, or has done it
	}
	if err != nil {
		return err
	}
	f := flow{size: size, width: len(plan.Holders), sinks: sinks, wrote: s.paced(progress, bits.OnesCount32(t.lost)),
		read: func(ctx context.Context, w *window) error {
			pieces, err := s.restore(ctx, set, t.lost, shard.HeaderSize+w.off, w.size)
			copy(w.shards, pieces)
			return err
		}}
	if err := f.run(ctx); err != nil {
		return err
	}
	s.counts.mended.Add(int64(bits.OnesCount32(t.lost)))
	s.log.Info("restored lost shards of a coded set", "set", set, "shards", bits.OnesCount32(t.lost))
	return waiting
}
