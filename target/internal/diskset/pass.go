package diskset

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/target/internal/pace"
)

// The batches are shares of all slots, so that a build with few slots still takes several.
const (
	stepSlots        = max(ais.Slots/256, 4) // bounds the slots that one step copies: 256
	switchSlots      = 2 * stepSlots         // slots that switch their disks together, while their writers wait
	emptySwitchSlots = 8 * switchSlots       // the same for slots without records, unless the throttle yields to clients
)

const (
	moveWorkers = 16                     // for each unit of rebalance.multiplier; on a disk that is not cached each waits for its reads
	switchEvery = 250 * time.Millisecond // the longest that a copied slot waits for others
)

// pass is one attempt of the resilver at every slot that is due. Workers copy slots, and one goroutine switches them.
type pass struct {
	*resilver
	began *state // invariant: a slot switches only under the map and the aim of this state

	cancel context.CancelFunc
	queue  []ais.Slot   // the slots that need a worker; fixed before the first starts
	taken  atomic.Int64 // the index in queue of the next
}

// moveAll moves slots until it has tried all, or the map or the aim changes. It returns how many have moved.
func (p *pass) moveAll(ctx context.Context, due *ais.SlotSet) int {
	ctx, p.cancel = context.WithCancel(ctx)
	defer p.cancel()

	outOfScope := *due
	var waiting ais.SlotSet
	var empty []ais.Slot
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
			p.queue = append(p.queue, slot)
		}
	}
	if outOfScope.Count() > 0 {
		return p.moveOutOfScope(ctx, &outOfScope)
	}
	p.progress.setWaiting(&waiting)

	throttle, multiplier := p.opt.Resources.Throttle()
	moved := p.moveEmpty(ctx, throttle, empty)
	moved += p.moveQueued(ctx, throttle, moveWorkers*max(1, multiplier))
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

// moveEmpty switches slots that need no copy beforehand.
func (p *pass) moveEmpty(ctx context.Context, throttle *pace.Throttle, slots []ais.Slot) int {
	_, worker := throttle.Worker(ctx) // not in ctx: nothing may rest while writers wait
	defer worker.Rest(ctx)
	moved := 0
	for len(slots) > 0 && worker.Next(ctx) == nil {
		size := min(len(slots), emptySwitchSlots)
		if worker.Yielding() {
			size = min(size, switchSlots)
		}
		moved += p.switchOver(ctx, slots[:size])
		slots = slots[size:]
	}
	return moved
}

// moveQueued copies and switches the slots of the queue.
func (p *pass) moveQueued(ctx context.Context, throttle *pace.Throttle, workersMax int) int {
	copied := make(chan ais.Slot, switchSlots) // the workers wait while it is full
	var workers sync.WaitGroup
	for range min(len(p.queue), workersMax) {
		workers.Go(func() { p.runWorker(ctx, throttle, copied) })
	}
	go func() {
		workers.Wait()
		close(copied)
	}()
	moved := 0
	for first := range copied {
		moved += p.switchOver(ctx, gatherBatch(first, copied))
	}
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

func (p *pass) runWorker(ctx context.Context, throttle *pace.Throttle, copied chan<- ais.Slot) {
	ctx, worker := throttle.Worker(ctx)
	defer worker.Rest(ctx)
	for worker.Next(ctx) == nil {
		step, more := p.takeStep(ctx, int64(worker.StepBytes()))
		slots := p.copyStep(ctx, step)
		worker.Rest(ctx)
		for _, slot := range slots {
			copied <- slot
		}
		if !more {
			return
		}
	}
}

// takeSlot returns the next slot of the queue. It cancels the pass if that is obsolete.
func (p *pass) takeSlot(ctx context.Context) (slot ais.Slot, ok bool) {
	i := int(p.taken.Add(1)) - 1
	if p.obsolete() {
		p.cancel()
	}
	if i >= len(p.queue) || ctx.Err() != nil {
		return 0, false
	}
	return p.queue[i], true
}

func (p *pass) obsolete() bool {
	now := p.views.current()
	return now.m != p.began.m ||
		now.arrangement.Epoch != p.began.arrangement.Epoch ||
		now.arrangement.Aim != p.began.arrangement.Aim ||
		!p.opt.Node.MayResilver()
}
