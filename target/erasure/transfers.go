package erasure

import (
	"cmp"
	"context"
	"math/bits"
	"slices"
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/target/pacing"
)

// Many small shards move at once, so that all disks work and a receiver commits them in groups. A set takes one
// transfer slot for each MiB of a shard. All targets may send to the same one, so they share clusterSlots.
const (
	clusterSlots = 96 // below writesMost; the receiver holds about as many MiB
	slotsMost    = 48 // of one node
	slotsLeast   = 2
	localSlots   = 64 // for moves between the disks of a node
)

// sharedSlots returns this node's part of clusterSlots.
func (s *Sets) sharedSlots() int {
	return min(max(clusterSlots/max(1, len(s.opt.Map().Targets())), slotsLeast), slotsMost)
}

// transfer calls do for as many sets at once as fit into total slots, and begins them in order until stop reports true. A set
// that was refused beside others gets a second attempt alone. It returns how many sets it has begun, and the first error.
func (s *Sets) transfer(ctx context.Context, total int, sets []ais.SetID, stop func() bool, do func(ais.SetID) error) (begun int, failed error) {
	slots := newQuota(total)
	errs := make([]error, len(sets))
	var running sync.WaitGroup
	for i, set := range sets {
		release, err := slots.take(ctx, s.slotsFor(set, total))
		if err != nil || ctx.Err() != nil || stop() {
			break
		}
		begun++
		running.Go(func() {
			defer release()
			errs[i] = do(set)
		})
	}
	running.Wait()
	for i, err := range errs {
		if begun > 1 && ais.IsKind(err, ais.Unavailable) && ctx.Err() == nil && !stop() {
			err = do(sets[i])
		}
		if err != nil && failed == nil {
			failed = ais.Errorf(ais.KindOf(err), "coded set %s: %w", sets[i], err)
		}
	}
	if ctx.Err() != nil {
		return begun, endedBy(ctx)
	}
	return begun, failed
}

// slotsFor returns how many of the slots a set takes. Of large shards, one moves for each disk, and at least two.
// Under a bandwidth limit, no more is begun than passes in a second.
func (s *Sets) slotsFor(set ais.SetID, total int) int {
	bytes := s.bytesOf(set)
	slots := min(int(bytes>>20), total/max(2, len(*s.shelves.Load())))
	if limit := s.budget.Bandwidth(); limit > 0 {
		slots = max(slots, int(int64(total)*bytes/limit))
	}
	return max(1, slots)
}

// sortByAge puts sets into the order in which their shards were written here. That is roughly their order on every
// disk that holds them.
func (s *Sets) sortByAge(sets []ais.SetID) {
	written := make(map[ais.SetID]int64, len(sets))
	for _, set := range sets {
		for _, shelf := range *s.shelves.Load() {
			if intact, _ := shelf.Folder.Of(set); intact != 0 {
				written[set] = shelf.Folder.Written(set.Volume(bits.TrailingZeros32(intact)))
				break
			}
		}
	}
	slices.SortFunc(sets, func(a, b ais.SetID) int { return cmp.Or(cmp.Compare(written[a], written[b]), cmp.Compare(a, b)) })
}

// ownBudget returns the budget of Sets that share none with a target. bandwidth may be nil.
func ownBudget(bandwidth func() int64) *pacing.Budget {
	return pacing.New(func() (limits pacing.Limits) {
		if bandwidth != nil {
			limits.Bandwidth = bandwidth()
		}
		return limits
	})
}

// draw follows a step that has transferred some bytes.
func (s *Sets) draw(ctx context.Context, step pacing.Step, bytes int64) error {
	s.budget.Spend(bytes)
	s.budget.Rest(ctx, step)
	if s.budget.Wait(ctx) != nil {
		return endedBy(ctx)
	}
	return nil
}
