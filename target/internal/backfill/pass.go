package backfill

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/disk/disktime"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/internal/diskset"
	"github.com/ais/ais/target/internal/neighbor"
	"github.com/ais/ais/target/precopy"
)

const (
	// Workers is how many slots are copied concurrently, for each unit of rebalance.multiplier.
	Workers = 4
	// BatchSlots is how many slots are copied one by one before the next bulk comparison.
	BatchSlots = 512
	// UrgentAgain bounds a pre-copy that follows more urgent slots. Some of those may have failed, and need a new pass.
	UrgentAgain = 2 * time.Minute
	// precopyAgain is for how long slots whose pre-copy has failed are copied one by one, before it gets another attempt.
	precopyAgain = 5 * time.Second
)

// Pass is one attempt at all slots that are due, under one map. Its stages are exported so that scenarios can put
// faults between them.
type Pass struct {
	opt      *Options
	progress *progress
	claiming *atomic.Int32
	m        *cmap.Map
	claims   *diskset.Backfill
	cancel   func()

	copied    copiedSlots
	differing *ais.SlotSet // by their last comparison; without those that wait for their home
	refused   atomic.Bool  // some slot did not fit
	// A slot with an object that no reachable replica can read gets all its other objects, but no claim. A claim would let
	// the map settle, and an absent node would then drop what may be the last intact copy.
	blocked diskset.BlockedSlots
}

// NewPass begins a pass. It calls cancel when it cannot go on.
func (r *Runner) NewPass(ctx context.Context, m *cmap.Map, due *ais.SlotSet, cancel func()) *Pass {
	return &Pass{opt: r.opt, progress: &r.progress, claiming: &r.claiming, m: m, claims: r.opt.Disks.Backfill(ctx, m, due), cancel: cancel}
}

// run first catches up on missed writes, which takes little time. It then copies whole slots, the least redundant first.
func (p *Pass) run(ctx context.Context, due *ais.SlotSet) {
	defer p.flush(ctx, 1)
	p.differing = neighbor.SetOf(p.Compare(ctx, due))
	groups := order{p.opt, p.m}.groups(ctx, due)
	for class := disktime.Rescue; class <= disktime.Move; class++ {
		p.copySlots(disktime.With(ctx, class), groups[class].behind, never)
	}
	afterUrgent := false
	for class := disktime.Rescue; class <= disktime.Move && ctx.Err() == nil; class++ {
		g := &groups[class]
		if class > disktime.Rescue && len(g.unstarted) > 0 && p.overflows(ctx) {
			return
		}
		if p.copyGroup(disktime.With(ctx, class), g, afterUrgent) {
			return
		}
		afterUrgent = afterUrgent || len(g.behind)+len(g.unstarted) > 0
	}
}

// overflows reports whether the slots that are not down to their last copy wait for a new disk.
func (p *Pass) overflows(ctx context.Context) bool {
	err := p.opt.Disks.Overflow()
	if err != nil {
		p.refused.Store(true)
		p.progress.failed(ctx, err, p.opt.Now())
	}
	return err != nil
}

func never() bool { return false }

// Compare claims the slots that need no transfer. It returns the others, except those that wait for their home.
func (p *Pass) Compare(ctx context.Context, slots *ais.SlotSet) []ais.Slot {
	same := comparison{p.opt, p.m}.same(ctx, slots)
	others := slices.DeleteFunc(slices.Collect(slots.All()), same.Has)
	empty, rest := sieve{p.opt, p.m}.sift(ctx, others)
	p.flush(ctx, 1)
	for batch := range slices.Chunk(slices.AppendSeq(empty, same.All()), claimComparedSlots) {
		p.opt.Budget.Yield(ctx)
		for _, slot := range batch {
			p.copied.add(slot, 0)
		}
		rest = append(rest, p.flush(ctx, 1)...)
	}
	slices.Sort(rest)
	return rest
}

// compareAgain returns those of some slots that still differ.
func (p *Pass) compareAgain(ctx context.Context, slots []ais.Slot) []ais.Slot {
	for _, slot := range slots {
		p.differing.Remove(slot)
	}
	rest := p.Compare(ctx, neighbor.SetOf(slots))
	for _, slot := range rest {
		p.differing.Add(slot)
	}
	return rest
}

// copyGroup pre-copies the unstarted slots of a group, and then verifies each. It reports whether a new pass should begin.
func (p *Pass) copyGroup(ctx context.Context, g *group, afterUrgent bool) (again bool) {
	copying, interrupt := context.WithCancel(ctx)
	defer interrupt()
	if afterUrgent {
		defer time.AfterFunc(UrgentAgain, interrupt).Stop()
	}
	var stored atomic.Bool
	unfinished := precopy.Run(copying, precopy.Options{
		Source: precopySource{p.opt, p.m},
		Pages:  precopy.PagesPerUnit * p.opt.Settings().Multiplier,
		Budget: p.opt.Budget,
		Takes: func(store *volume.Store, log precopy.Log) bool {
			return p.opt.Disks.View(log.Slot, int(log.Copies)).Fills(store, int(log.Copies))
		},
		Stored: func(gain volume.Filled) {
			if gain.Objects > 0 {
				stored.Store(true)
				p.progress.precopied(gain)
			}
		},
		Advanced: p.progress.advanced,
	}, g.tasks)
	if copying.Err() != nil {
		return true
	}
	if stored.Load() {
		p.compareAgain(ctx, g.unstarted)
	}
	p.copySlots(ctx, slices.DeleteFunc(slices.Clone(g.unstarted), unfinished.Has), never)

	// If these succeed, then whatever has stopped their pre-copy may be over.
	began := time.Now()
	return p.copySlots(ctx, slices.Collect(unfinished.All()), func() bool { return time.Since(began) > precopyAgain })
}

// copySlots copies the differing ones of some slots, each by itself. After each success it asks enough whether to stop,
// and reports whether it has.
func (p *Pass) copySlots(ctx context.Context, slots []ais.Slot, enough func() bool) bool {
	defer p.flush(ctx, 1)
	slots = slices.DeleteFunc(slots, func(slot ais.Slot) bool { return !p.differing.Has(slot) })
	var stopped atomic.Bool
	for batch := range slices.Chunk(slots, BatchSlots) {
		if ctx.Err() != nil || stopped.Load() {
			break
		}
		if len(slots) > BatchSlots {
			// The first comparison leaves every slot over if a peer was slow or the takeover was not done.
			batch = p.compareAgain(ctx, batch)
		}
		pages := p.firstPages(ctx, batch)
		_ = flow.Each(ctx, Workers*p.opt.Settings().Multiplier, batch, func(ctx context.Context, slot ais.Slot) error {
			if !stopped.Load() && p.attempt(ctx, slot, pages[slot]) && enough() {
				stopped.Store(true)
			}
			return nil
		})
	}
	return stopped.Load()
}

func (p *Pass) attempt(ctx context.Context, slot ais.Slot, pages firstPages) (copied bool) {
	if !p.opt.Settings().allows(p.m) {
		p.cancel()
		return false
	}
	above, err := p.CopySlot(ctx, slot, pages)
	if ais.NounOf(err) == ais.NounSpace {
		p.refused.Store(true)
	}
	p.blocked.Note(slot, err)
	if err != nil {
		if ctx.Err() == nil {
			p.progress.failed(ctx, fmt.Errorf("slot %d: %w", slot, err), p.opt.Now())
		}
		return false
	}
	p.copied.add(slot, above)
	p.flush(ctx, claimCopiedSlots)
	return true
}
