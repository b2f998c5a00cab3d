package quota

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/nodestate"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/target"
)

const (
	answerMax      = 2 * time.Second // the wait for one answer of a target
	bucketsPerCall = 2048
	triesMax       = 3 // a measurement is repeated if the map changes meanwhile
)

// Meter measures the usage of buckets.
type Meter struct {
	State   *nodestate.State
	Network rpc.Caller
	// Own is Usage of this node's target.
	Own func(context.Context, *target.UsageQuery) (*target.UsageShare, error)
}

// Usage returns the usage of buckets, in their order. A target that does not answer makes the result approximate; it is no error.
func (m *Meter) Usage(ctx context.Context, buckets []*ais.Bucket) ([]ais.BucketUsage, error) {
	for try := 1; ; try++ {
		view := m.State.View()
		byCopies := map[int][]int{} // buckets with the same copy count share their replica sets
		for i, b := range buckets {
			copies := view.Copies(b)
			byCopies[copies] = append(byCopies[copies], i)
		}
		all, silent := make([]ais.BucketUsage, len(buckets)), map[ais.NodeID]bool{}
		for copies, indexes := range byCopies {
			for chunk := range slices.Chunk(indexes, bucketsPerCall) {
				ids := make([]ais.BucketID, len(chunk))
				for k, i := range chunk {
					ids[k] = buckets[i].ID
				}
				s := &survey{meter: m, nodes: view.Map(), silent: silent, sums: make([]ais.BucketUsage, len(ids)),
					query: target.UsageQuery{Map: view.Map().Version(), Copies: copies, Buckets: ids}}
				for k, u := range s.run(ctx) {
					all[chunk[k]] = u
				}
			}
		}
		if err := ctx.Err(); err != nil {
			return nil, ais.Errorf(ais.Canceled, "measure bucket usage: %w", err)
		}
		exact := !slices.ContainsFunc(all, func(u ais.BucketUsage) bool { return u.Approximate })
		if exact || try == triesMax || m.State.Map().Version() == view.Map().Version() {
			return all, nil
		}
	}
}

// survey measures buckets of one copy count under one map.
type survey struct {
	meter   *Meter
	nodes   *cmap.Map
	query   target.UsageQuery
	silent  map[ais.NodeID]bool // targets that timed out, and are not asked again
	sums    []ais.BucketUsage
	missing ais.SlotSet // slots that are not counted yet
}

func (s *survey) run(ctx context.Context) []ais.BucketUsage {
	s.askHomes(ctx)
	approximate := s.missing.Count() > 0
	for _, source := range [...]target.UsageSource{target.UsageInSync, target.UsageBackfilling, target.UsageFormer} {
		s.askOthers(ctx, source)
	}
	incomplete := s.missing.Count() > 0
	for i := range s.sums {
		u := &s.sums[i]
		u.Incomplete = u.Incomplete || incomplete
		u.Approximate = u.Incomplete || approximate
	}
	return s.sums
}

// askHomes asks all homes at once. In a quiet cluster they count every slot.
func (s *survey) askHomes(ctx context.Context) {
	var mu sync.Mutex
	answered := map[ais.NodeID]bool{}
	homes := slices.DeleteFunc(s.nodes.Members(), func(n *cmap.Node) bool { return n.State != cmap.Alive })
	flow.All(flow.Unlimited, slices.DeleteFunc(slices.Clone(homes), func(n *cmap.Node) bool { return s.silent[n.ID] }), func(_ int, n *cmap.Node) {
		began := time.Now()
		share, err := s.meter.ask(ctx, n.ID, &s.query)
		mu.Lock()
		defer mu.Unlock()
		if err != nil {
			s.silent[n.ID] = time.Since(began) >= answerMax
			return
		}
		answered[n.ID] = true
		s.add(share)
		for i, word := range &share.Missing {
			s.missing[i] |= word
		}
	})
	if len(answered) == len(s.nodes.Members()) && len(answered) > 0 {
		return
	}
	for slot := range ais.Slots {
		if home, ok := s.nodes.Home(ais.Slot(slot)); !ok || !answered[home] {
			s.missing.Add(ais.Slot(slot))
		}
	}
}

// askOthers asks one target after another for the missing slots, so that no slot is counted twice from one source.
func (s *survey) askOthers(ctx context.Context, source target.UsageSource) {
	for _, n := range s.nodes.Targets() {
		if s.missing.Count() == 0 {
			return
		}
		if n.State == cmap.Down || n.State == cmap.Out || s.silent[n.ID] {
			continue
		}
		q, began := s.query, time.Now()
		q.Source, q.Slots = source, &s.missing
		share, err := s.meter.ask(ctx, n.ID, &q)
		if err != nil {
			s.silent[n.ID] = time.Since(began) >= answerMax
			continue
		}
		s.add(share)
		s.missing = share.Missing
	}
}

func (s *survey) add(share *target.UsageShare) {
	for i, u := range share.Buckets {
		s.sums[i].Add(u.Usage)
		s.sums[i].Incomplete = s.sums[i].Incomplete || u.Incomplete
	}
}
