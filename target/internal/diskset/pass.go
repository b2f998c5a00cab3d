package diskset

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk/disktime"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/target/pacing"
)

// The batches are shares of all slots, so that a build with few slots still takes several.
const (
	stepSlots        = max(ais.Slots/256, 4) // bounds the slots that one step copies: 256
	switchSlots      = 2 * stepSlots         // slots that switch their disks together, while their writers wait
	emptySwitchSlots = 8 * switchSlots       // the same for slots without records
)

const (
	moveWorkers = 16                     // for each unit of rebalance.multiplier; on a disk that is not cached each waits for its reads
	switchEvery = 250 * time.Millisecond // the longest that a copied slot waits for others
)

// pass is one attempt of the resilver at every slot that is due. Workers copy slots, and one goroutine switches them.
type pass struct {
	*resilver
	began *state // invariant: a slot switches only under the map and the aim of this state

	cancel  context.CancelFunc
	blocked BlockedSlots
}

// moveAll moves slots until it has tried all, or the map or the aim changes. It returns how many have moved.
func (p *pass) moveAll(ctx context.Context, due *ais.SlotSet) int {
	ctx, p.cancel = context.WithCancel(ctx)
	defer p.cancel()

	outOfScope := *due
	var waiting, keeping ais.SlotSet
	var empty []ais.Slot
	var moves []*move
	plans := planner{}
	for _, slot := range p.opt.Scope {
		if !due.Has(slot) {
			continue
		}
		outOfScope.Remove(slot)
		m := plans.move(p.began, slot)
		switch {
		case m == nil:
			waiting.Add(slot)
		case m.empty():
			empty = append(empty, slot)
		default:
			moves = append(moves, m)
			if slices.ContainsFunc(m.transfers, inPlace) {
				keeping.Add(slot)
			}
		}
	}
	if outOfScope.Count() > 0 {
		return p.moveOutOfScope(ctx, &outOfScope)
	}
	p.progress.setWaiting(&waiting)
	p.refs.repair(ctx, &keeping)

	moved := p.copyAndSwitch(ctx, moves, empty)
	p.claims.flushCopies(ctx)
	return moved
}

// moveOutOfScope reassigns the slots that a test of few slots never uses.
func (p *pass) moveOutOfScope(ctx context.Context, slots *ais.SlotSet) int {
	p.arranging.Lock()
	defer p.arranging.Unlock()
	err := p.opt.Paths.Moved(ctx, p.began.arrangement, slots)
	p.views.rearrange()
	if err != nil {
		return 0
	}
	return slots.Count()
}

// copyAndSwitch switches the empty slots while it copies the others. A switch runs in the class of the clients, because they wait for it.
func (p *pass) copyAndSwitch(ctx context.Context, moves []*move, empty []ais.Slot) int {
	copied := make(chan ais.Slot, switchSlots) // the workers wait while it is full
	go func() {
		defer close(copied)
		defer p.watch(ctx)()
		ctx := disktime.With(ctx, disktime.Move)
		for step := range slices.Chunk(p.precopy(ctx, moves), stepSlots) {
			p.copyStep(ctx, step, copied)
		}
	}()
	moved := 0
	for batch := range slices.Chunk(empty, emptySwitchSlots) {
		moved += p.switchAndRest(ctx, batch)
	}
	for first := range copied {
		moved += p.switchAndRest(ctx, gatherBatch(first, copied))
	}
	return moved
}

// switchAndRest draws on the budget once the writes of the slots go on.
func (p *pass) switchAndRest(ctx context.Context, slots []ais.Slot) int {
	began := time.Now()
	moved := p.switchOver(ctx, slots)
	p.opt.Budget.Rest(disktime.With(ctx, disktime.Move), pacing.Step{Began: began, Items: min(moved, switchSlots)})
	return moved
}

// gatherBatch adds to a slot those that follow it soon.
func gatherBatch(first ais.Slot, copied <-chan ais.Slot) []ais.Slot {
	batch := []ais.Slot{first}
	deadline := time.After(switchEvery)
	for len(batch) < switchSlots {
		select {
		case slot, open := <-copied:
			if !open {
				return batch
			}
			batch = append(batch, slot)
		case <-deadline:
			return batch
		}
	}
	return batch
}

// watch cancels the pass when it becomes obsolete, until stop is called. Its workers may be waiting for bandwidth.
func (p *pass) watch(ctx context.Context) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var watcher sync.WaitGroup
	watcher.Go(func() {
		for flow.Sleep(ctx, resilverPauseMin) == nil {
			if p.obsolete() {
				p.cancel()
			}
		}
	})
	return func() {
		cancel()
		watcher.Wait()
	}
}

// goesOn reports whether the pass may copy more. It cancels one that is obsolete.
func (p *pass) goesOn(ctx context.Context) bool {
	if p.obsolete() {
		p.cancel()
	}
	return ctx.Err() == nil
}

func (p *pass) obsolete() bool {
	now := p.views.current()
	return now.m != p.began.m ||
		now.arrangement.Epoch != p.began.arrangement.Epoch ||
		now.arrangement.Aim != p.began.arrangement.Aim ||
		!p.opt.Node.MayResilver()
}
