package target

import (
	"context"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/program/flow"
	"github.com/ais/ais/internal/redundancy/precopy"
	"github.com/ais/ais/internal/storage/disktime"
	"github.com/ais/ais/target/internal/neighbor"
	"github.com/ais/ais/volume"
)

// precopyAgain is for how long slots whose pre-copy has failed are filled one by one, before it gets another attempt.
const precopyAgain = 5 * time.Second

// urgentAgain bounds a pre-copy that follows more urgent slots. Some of those may have failed, and need a new pass.
const urgentAgain = 2 * time.Minute

// fillPass is one attempt at all slots that are due, under one map.
type fillPass struct {
	t      *Target
	m      *cmap.Map
	marks  *marking
	cancel func()

	differing *ais.SlotSet // by their last comparison; without those that wait for their home
}

// fillGroup is the slots of one disk class.
type fillGroup struct {
	behind    []ais.Slot // they lack only the writes that they have missed
	unstarted []ais.Slot
	tasks     []precopy.Task // for unstarted
}

// run first catches up on missed writes, which takes little time. It then copies whole slots, the least redundant first.
func (p *fillPass) run(ctx context.Context, due *ais.SlotSet) {
	p.differing = neighbor.SetOf(p.t.compare(ctx, p.m, due, p.marks))
	groups := p.group(ctx, due)
	for class := disktime.Rescue; class <= disktime.Move; class++ {
		p.fillSlots(disktime.With(ctx, class), groups[class].behind, func() bool { return false })
	}
	afterUrgent := false
	for class := disktime.Rescue; class <= disktime.Move && ctx.Err() == nil; class++ {
		g := &groups[class]
		if again := p.copyGroup(disktime.With(ctx, class), g, afterUrgent); again {
			return
		}
		afterUrgent = afterUrgent || len(g.behind)+len(g.unstarted) > 0
	}
}

func (p *fillPass) group(ctx context.Context, due *ais.SlotSet) (groups [disktime.Move + 1]fillGroup) {
	counts := p.t.classes()
	holders := p.askOldHolders(ctx, due, counts)
	pass := p.t.pacer.SlotPass()
	for slot := range due.All() {
		pass.Next(ctx)
		s := p.t.lockSlot(slot)
		tasks, class := p.plan(s, counts, holders)
		s.mu.Unlock()
		g := &groups[class]
		if len(tasks) == 0 {
			g.behind = append(g.behind, slot)
		} else {
			g.unstarted = append(g.unstarted, slot)
			g.tasks = append(g.tasks, tasks...)
		}
	}
	return groups
}

// plan returns what must be copied of a slot from its beginning, and the class of its most urgent copy count. s.mu is held.
func (p *fillPass) plan(s *slotState, counts []int, holders oldHolders) (tasks []precopy.Task, class disktime.Class) {
	t := p.t
	class = disktime.Move
	if s.m != p.m {
		return nil, class
	}
	above := max(t.index(s), t.disks.View(s.slot, 1).Unfilled(countSet(counts)))
	for _, copies := range counts {
		v := t.disks.View(s.slot, copies)
		if copies <= above || v.Full.Has(copies) {
			continue
		}
		class = min(class, holders.urgency(v, s.tenure(copies).standing(), t.opt.Self))
		task := precopy.Task{Log: precopy.Log{Slot: s.slot, Copies: uint8(copies)}, From: t.sourcesOf(s, copies),
			InSyncOnly: s.home() != t.opt.Self, To: v.Unstarted(s.slot, copies)}
		if len(task.From) > 0 && len(task.To) > 0 {
			tasks = append(tasks, task)
		}
	}
	return tasks, class
}

// copyGroup pre-copies the unstarted slots of a group, and then verifies each. It reports whether a new pass should begin.
func (p *fillPass) copyGroup(ctx context.Context, g *fillGroup, afterUrgent bool) (again bool) {
	t := p.t
	copying, interrupt := context.WithCancel(ctx)
	defer interrupt()
	if afterUrgent {
		defer time.AfterFunc(urgentAgain, interrupt).Stop()
	}
	var copied atomic.Bool
	unfinished := precopy.Run(copying, precopy.Options{
		Source: backfillSource{t, p.m},
		Pages:  precopy.PagesPerUnit * diskHost{t}.Multiplier(),
		Pace:   t.pacer.Precopy(disktime.Of(ctx)),
		Takes: func(store *volume.Store, log precopy.Log) bool {
			return t.disks.View(log.Slot, int(log.Copies)).Fills(store, int(log.Copies))
		},
		Stored: func(f volume.Filled) {
			if f.Objects > 0 {
				copied.Store(true)
				t.fills.precopied(f)
			}
		},
		Advanced: t.fills.advanced,
	}, g.tasks)
	if copying.Err() != nil {
		return true
	}
	if copied.Load() {
		p.compareAgain(ctx, g.unstarted)
	}
	p.fillSlots(ctx, slices.DeleteFunc(slices.Clone(g.unstarted), unfinished.Has), func() bool { return false })

	// If these succeed, then whatever has stopped their pre-copy may be over.
	began := time.Now()
	return p.fillSlots(ctx, slices.Collect(unfinished.All()), func() bool { return time.Since(began) > precopyAgain })
}

// compareAgain returns those of some slots that still differ.
func (p *fillPass) compareAgain(ctx context.Context, slots []ais.Slot) []ais.Slot {
	for _, slot := range slots {
		p.differing.Remove(slot)
	}
	rest := p.t.compare(ctx, p.m, neighbor.SetOf(slots), p.marks)
	for _, slot := range rest {
		p.differing.Add(slot)
	}
	return rest
}

// fillSlots fills the differing ones of some slots, each by itself. After each success it asks enough whether to stop,
// and reports whether it has.
func (p *fillPass) fillSlots(ctx context.Context, slots []ais.Slot, enough func() bool) bool {
	defer p.marks.flush(ctx, 1)
	slots = slices.DeleteFunc(slots, func(slot ais.Slot) bool { return !p.differing.Has(slot) })
	var stopped atomic.Bool
	for batch := range slices.Chunk(slots, fillBatch) {
		if ctx.Err() != nil || stopped.Load() {
			break
		}
		if len(slots) > fillBatch {
			// The first comparison leaves every slot over if a peer was slow or the takeover was not done.
			batch = p.compareAgain(ctx, batch)
		}
		pages := p.firstPages(ctx, batch)
		_ = flow.Each(ctx, fillWorkers*diskHost{p.t}.Multiplier(), batch, func(ctx context.Context, slot ais.Slot) error {
			if !stopped.Load() && p.fillOne(ctx, slot, pages[slot]) && enough() {
				stopped.Store(true)
			}
			return nil
		})
	}
	return stopped.Load()
}

func (p *fillPass) fillOne(ctx context.Context, slot ais.Slot, pages firstPages) (filled bool) {
	t := p.t
	if !t.opt.Filling().Enabled && !trivial(p.m) {
		p.cancel()
		return false
	}
	above, err := t.fillSlot(ctx, p.m, slot, pages)
	if err != nil {
		if ctx.Err() == nil {
			t.fills.failed(ctx, t.opt.Logger, fmt.Errorf("slot %d: %w", slot, err), t.opt.Now())
		}
		return false
	}
	p.marks.add(slot, above)
	p.marks.flush(ctx, marksEvery)
	return true
}
