package erasure

import (
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/invariant"
	"github.com/ais/ais/internal/bufpool"
	"github.com/ais/ais/internal/disk/disktime"
	"github.com/ais/ais/mountpath/shard"
	"github.com/ais/ais/target/erasure/spread"
)

// Plan is a set that is to be made.
type Plan struct {
	Set  ais.SetID
	Home ais.NodeID // whose Home reads the bodies of the data shards
	Size int64      // bytes of each body, a multiple of shard.Align
	// Grows says that the set takes more space than it frees, so it may not use what is kept for making room.
	Grows bool
}

// Encode reads the bodies of a plan from its home, computes parity, and brings all shards to their holders. When it returns nil they are
// there, synced and verified; else some may be, which are freed in time, and another attempt needs another id. Any node may call
// it. A set that would be less safe than the map allows is refused: Exhausted for lack of room, else Precondition. progress, if not nil, hears how many bytes of data shards were read and written since it was called last.
func (s *Sets) Encode(ctx context.Context, p Plan, progress func(bytes int64)) error {
	k, m, err := shapeOf(p.Set)
	if err != nil {
		return err
	}
	code, err := s.code(k, m)
	if err != nil {
		return err
	}
	ctx = disktime.With(ctx, disktime.Upkeep)
	why := forEncoding
	if p.Grows {
		why = forRecoding
	}
	sinks, err := s.openNew(ctx, p.Set, p.Size, why)
	defer abort(sinks)
	if err != nil {
		return err
	}
	f := flow{size: p.Size, width: k + m, sinks: sinks, memory: newFlowMemory(),
		read: func(ctx context.Context, w *window) error { return s.readPlan(ctx, &p, k, w) },
		make: func(w *window) error {
			for i := k; i < k+m; i++ {
				w.shards[i] = bufpool.Get(w.size)
			}
			return code.Encode(w.shards)
		},
		wrote: func(_ context.Context, w *window) error {
			bytes := int64(w.size)
			s.counts.encodedIn.Add(bytes * int64(k))
			if progress != nil {
				progress(bytes * int64(k))
			}
			return nil
		},
	}
	if err := f.run(ctx); err != nil {
		return ais.Errorf(ais.KindOf(err), "encode set %s: %w", p.Set, err)
	}
	s.counts.encoded.Add(1)
	invariant.Mark(s.log, invariant.Event{Step: invariant.SetEncoded})
	return nil
}

// readPlan reads a window of the bodies of a plan.
func (s *Sets) readPlan(ctx context.Context, p *Plan, k int, w *window) error {
	return atOnce(k, func(i int) (err error) {
		off := shard.HeaderSize + w.off
		if p.Home == s.opt.Self && s.opt.Home != nil {
			w.shards[i] = bufpool.Get(w.size)
			return s.opt.Home.ReadPlanned(p.Set, i, w.shards[i], off)
		}
		w.shards[i], err = askSpan(ctx, s, p.Home, plannedCall, span{p.Set.Volume(i), off, w.size}, w.size)
		return err
	})
}

// openNew places a new set, and begins to write its shards. What it gives is to be aborted in any case.
func (s *Sets) openNew(ctx context.Context, set ais.SetID, size int64, why purpose) ([]sink, error) {
	m, bytes := s.opt.Map(), (&shard.Header{Size: size}).FileSize()
	found := s.stockForNew(ctx, m, set, bytes, why)
	plan, err := spread.PlaceNew(m, set, found.of(0, bytes))
	if err != nil {
		return nil, found.explain(err, bytes)
	}
	return s.openAll(ctx, set, plan.Holders, 1<<len(plan.Holders)-1, size, why)
}

// stockForNew asks the holders of a new set about their disks, and all live targets if the holders do not suffice.
func (s *Sets) stockForNew(ctx context.Context, m *cmap.Map, set ais.SetID, bytes int64, why purpose) *stock {
	holders := m.Holders(set)
	sets := []ais.SetID{set}
	if spread.AllAlive(m, holders...) {
		found := s.takeStock(ctx, m, sets, why, func(id ais.NodeID) bool { return slices.Contains(holders, id) })
		if !spread.Place(m, set, found.of(0, bytes)).Cramped {
			return found
		}
	}
	return s.takeStock(ctx, m, sets, why, func(id ais.NodeID) bool { return spread.AllAlive(m, id) })
}

// openAll begins to write those shards of a set that have a bit in which, each to its holder. What it gives is to be aborted in any case.
func (s *Sets) openAll(ctx context.Context, set ais.SetID, holders []ais.NodeID, which uint32, size int64, why purpose) ([]sink, error) {
	sinks := make([]sink, len(holders))
	if err := checkAlive(s.opt.Map(), set, holders, which); err != nil {
		return nil, err
	}
	return sinks, atOnce(len(holders), func(i int) (err error) {
		if which>>i&1 != 0 {
			sinks[i], err = s.open(ctx, holders[i], order{set.Volume(i), size, why})
		}
		return err
	})
}

// checkAlive fails unless the holders of the shards that have a bit in which are alive.
func checkAlive(m *cmap.Map, set ais.SetID, holders []ais.NodeID, which uint32) error {
	if len(holders) == 0 {
		return ais.Errorf(ais.Unavailable, "the cluster has no targets")
	}
	for i, id := range holders {
		if n, ok := m.Node(id); which>>i&1 != 0 && (!ok || n.State != cmap.Alive) {
			return ais.NounErrorf(ais.Unavailable, ais.NounNode, "node %v, the holder of shard %d of coded set %s, is not alive", id, i, set)
		}
	}
	return nil
}

func abort(sinks []sink) {
	for _, to := range sinks {
		if to != nil {
			to.Abort()
		}
	}
}
