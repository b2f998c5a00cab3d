package erasure

import (
	"cmp"
	"context"
	"math/bits"
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/invariant"
	"github.com/ais/ais/internal/disk/disktime"
	"github.com/ais/ais/mountpath/shard"
)

// Lacking is how many sets wait for Rebuild here, and how many more shards the one may lose that has lost most.
func (s *Sets) Lacking() (sets, spare int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	_, spare = s.worst(nil)
	return len(s.lacking), spare
}

// noteLacking says whether a set waits for Rebuild, and how many more shards it may lose. If too many wait, the weaker
// ones still find room.
func (s *Sets) noteLacking(set ais.SetID, spare int, lacking bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.lacking, set)
	room := s.backlog.most + s.backlog.most>>max(spare, 0)
	if lacking && len(s.lacking) < room {
		s.lacking[set] = spare
		s.weakest.Store(min(s.weakest.Load(), int64(spare)))
	} else if lacking {
		s.backlog.forgetLoss()
	}
}

// worst is the sets that have lost most, of those that wait for Rebuild and were not tried yet. s.mu is held.
func (s *Sets) worst(tried map[ais.SetID]bool) (worst []ais.SetID, spare int) {
	for set, left := range s.lacking {
		switch {
		case tried[set]:
		case len(worst) == 0 || left < spare:
			worst = append(worst[:0], set)
			spare = left
		case left == spare:
			worst = append(worst, set)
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
	var reporting sync.Mutex // progress is called by one goroutine at a time
	restore := func(set ais.SetID) error {
		err := s.rebuild(ctx, set, func(bytes int64) {
			reporting.Lock()
			defer reporting.Unlock()
			progress(0, bytes)
		})
		if err != nil || ctx.Err() != nil {
			return err
		}
		reporting.Lock()
		defer reporting.Unlock()
		s.mu.Lock()
		delete(s.lacking, set)
		s.mu.Unlock()
		progress(1, 0)
		return nil
	}
	var failed error
	defer s.Changed() // whether all is well now is looked at
	for tried := map[ais.SetID]bool{}; ; {
		s.mu.Lock()
		sets, spare := s.worst(tried)
		s.weakest.Store(int64(spare))
		s.mu.Unlock()
		if len(sets) == 0 || len(tried) > 4*listMost { // the next job takes the rest
			return failed
		}
		s.sortByAge(sets)
		overtaken := func() bool { return s.weakest.Load() < int64(spare) }
		begun, err := s.transfer(ctx, s.sharedSlots(), sets, overtaken, restore)
		if ctx.Err() != nil {
			return endedBy(ctx)
		}
		failed = cmp.Or(failed, err)
		for _, set := range sets[:begun] {
			tried[set] = true
		}
		if begun < len(sets) { // the weaker sets may be among those that have failed, or were whole again
			clear(tried)
		}
	}
}

// rebuild computes what a set lacks now.
func (s *Sets) rebuild(ctx context.Context, set ais.SetID, progress func(int64)) error {
	plan, t, found := s.todo(ctx, set)
	if t.lost == 0 || t.tell != 0 || !t.enough(set) {
		return nil // it is there again, another is to do it, or nobody can
	}
	_, parity, _ := set.Shape()
	ctx = disktime.With(ctx, disktime.ForRepair(parity-found.unavailable(0, len(plan.Holders))))
	var waiting error
	if t.lost&plan.Full != 0 {
		waiting = found.explain(ais.Errorf(ais.Exhausted, "a lost shard waits for room"), s.bytesOf(set))
	}
	if t.lost &^= plan.Full; t.lost == 0 {
		return waiting
	}
	size, err := s.sizeOf(disktime.Of(ctx), set)
	if err != nil {
		return err
	}
	s.announceReads(ctx, set, t.lost)
	ctx = s.moving(ctx)
	sinks, err := s.openAll(ctx, set, plan.Holders, t.lost, size, forRepair)
	defer abort(sinks)
	if ais.IsKind(err, ais.Exists) {
		return nil // another is at it, or has done it
	}
	if err != nil {
		return err
	}
	computed := make([]shard.Table, len(sinks))
	f := flow{size: size, width: len(plan.Holders), sinks: sinks, memory: s.rebuilds, wrote: s.paced(progress, bits.OnesCount32(t.lost)),
		read: func(ctx context.Context, w *window) error {
			pieces, err := s.restore(ctx, set, t.lost, shard.HeaderSize+w.off, w.size)
			copy(w.shards, pieces)
			return err
		},
		make: func(w *window) error {
			for i, piece := range w.shards {
				computed[i].Add(piece)
			}
			return nil
		},
		checksum: func(i int) (uint64, error) { return computed[i].Checksum(set.Volume(i)), nil }}
	err = f.run(ctx)
	if !s.holdsAny(set) {
		s.noteReleased(set) // it may have been freed before the new shards arrived
	}
	if err != nil {
		return err
	}
	s.counts.mended.Add(int64(bits.OnesCount32(t.lost)))
	invariant.Mark(s.log, invariant.Event{Step: invariant.ShardRebuilt})
	s.log.Info("restored lost shards of a coded set", "set", set, "shards", bits.OnesCount32(t.lost))
	return waiting
}

// announcedMost bounds the calls of announceReads, which must leave connections to clients' reads.
const announcedMost = 96

// announceReads has the sources of a rebuild load the beginning of their shards. That takes no memory here, so they
// hear of many sets at once, and can read them in disk order. The reads that follow report any error.
func (s *Sets) announceReads(ctx context.Context, set ais.SetID, lost uint32) {
	data, _, _ := set.Shape()
	release, err := s.announced.take(ctx, data)
	if err != nil {
		return
	}
	defer release()
	_, _ = s.gather(ctx, set, lost, shard.HeaderSize, 0, false)
}
