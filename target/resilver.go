package target

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/volume"
)

// Rhythm of the resilver.
const (
	resilverAgain   = 200 * time.Millisecond // what could not be moved is tried again, less and less often
	resilverLongest = 5 * time.Second
	resilverWorkers = 16                     // for each unit of rebalance.multiplier; on a disk that is not cached each waits for its reads
	shiftSlots      = 512                    // slots that change their mountpath together: writers of them wait meanwhile
	shiftEvery      = 250 * time.Millisecond // and those that are ready do after this at the latest
)

// ResilverStatus is how slots move among the mountpaths of this target.
type ResilverStatus struct {
	Epoch      ais.Epoch // of the target's life, and
	Run        uint64    // the number of the run in it
	Start, End time.Time // End zero: it goes on; Start zero: there was none
	SlotsTotal int
	SlotsDone  int
	Objects    int64 // entries and parts copied, and the bytes of them as clients sent them
	Bytes      int64

	// Of those that have not moved: what lacks something that other targets may have moves later; what failed is tried
	// again, and Err says why the newest did.
	SlotsWaiting int
	SlotsFailed  int
	Err          string
}

type resilvering struct {
	mu sync.Mutex
	ResilverStatus
	waiting, failing ais.SlotSet
}

// Resilver is how the newest run fares, or has ended.
func (t *Target) Resilver() ResilverStatus {
	t.resilver.mu.Lock()
	defer t.resilver.mu.Unlock()
	s := t.resilver.ResilverStatus
	s.SlotsWaiting, s.SlotsFailed = t.resilver.waiting.Count(), t.resilver.failing.Count()
	return s
}

// runs reports whether slots move.
func (r *resilvering) runs() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return !r.Start.IsZero() && r.End.IsZero()
}

// begin notes how many slots are to move, and reports whether that is a new run.
func (r *resilvering) begin(e ais.Epoch, slots int, now time.Time) (anew bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if anew = r.Start.IsZero() || !r.End.IsZero() || r.Epoch != e; anew {
		r.ResilverStatus = ResilverStatus{Epoch: e, Run: r.Run + 1, Start: now}
	}
	r.SlotsTotal = r.SlotsDone + slots
	return anew
}

// end notes that no slot is to move, and reports whether that is new.
func (r *resilvering) end(now time.Time) (news bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if news = !r.Start.IsZero() && r.End.IsZero(); news {
		r.End, r.Err = now, ""
	}
	r.waiting, r.failing = ais.SlotSet{}, ais.SlotSet{}
	return news
}

func (r *resilvering) moved(slots *ais.SlotSet) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.SlotsDone += slots.Count()
	for w := range slots {
		r.failing[w] &^= slots[w]
	}
	if r.failing.Count() == 0 {
		r.Err = ""
	}
}

// wait notes which slots cannot move yet.
func (r *resilvering) wait(slots *ais.SlotSet) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.waiting = *slots
}

func (r *resilvering) copied(objects, bytes int64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.Objects, r.Bytes = r.Objects+objects, r.Bytes+bytes
}

func (r *resilvering) failed(slot ais.Slot, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.failing.Add(slot)
	r.Err = err.Error()
}

// runResilver moves slots to the mountpaths on which they are to lie, whenever some do not, and takes those out of
// service that are to go and are empty.
func (t *Target) runResilver(ctx context.Context) {
	again, swept := resilverAgain, true
	for ctx.Err() == nil {
		changed := t.news.next()
		g := t.ground.Load()
		astray := g.astray()
		swept = swept && astray.Count() == 0
		wait := time.Duration(0)
		switch {
		case !t.begun.Load() || t.unborn.Load():
		case astray.Count() > 0 && (t.opt.Resilvering == nil || t.opt.Resilvering()):
			if t.resilver.begin(g.arrangement.Epoch, astray.Count(), t.opt.Now()) {
				t.news.tell()
			}
			if t.resilverAll(ctx, g, astray) > 0 {
				again = resilverAgain
				continue
			}
			wait, again = again, min(2*again, resilverLongest)
		case astray.Count() > 0:
			if t.resilver.end(t.opt.Now()) { // it was stopped; the next run counts from zero
				t.news.tell()
			}
			wait = fillLater
		case !swept: // a change of plan leaves copies behind that never became a slot's location
			t.applying.Lock()
			err := t.sweep(ctx, t.cluster.Load())
			t.applying.Unlock()
			if swept = true; err != nil && ctx.Err() == nil {
				t.opt.Logger.Error("cannot drop the data of moved slots", "err", err)
			}
			continue
		default:
			any, full := t.retireEmpty(ctx)
			if any {
				continue
			}
			if t.resilver.end(t.opt.Now()) {
				t.news.tell()
			}
			if full {
				wait = fillLater
			}
		}
		if wait > 0 {
			for waited := time.Duration(0); waited < wait && t.ground.Load() == g && ctx.Err() == nil; waited += resilverAgain {
				t.pause(ctx, resilverAgain)
			}
			continue
		}
		select {
		case <-changed:
		case <-ctx.Done():
		}
	}
}

// astray are the slots that do not lie where they are to lie, or of which a mountpath that is back holds what was missed.
func (g *ground) astray() *ais.SlotSet {
	all := &ais.SlotSet{}
	for i := range g.earlier {
		for w := range all {
			all[w] |= g.earlier[i].slots[w]
		}
	}
	for _, back := range g.back() {
		for w := range all {
			all[w] |= back.Slots[w]
		}
	}
	return all
}

// back is what was missed, of mountpaths that serve again.
func (g *ground) back() (all []mountpath.Missed) {
	for _, missed := range g.arrangement.Missed {
		if m := g.mountOf(missed.Mountpath); m != nil && m.path.State().Readable() && m.store.Load() != nil {
			all = append(all, missed)
		}
	}
	return all
}

// resilverAll moves slots, until all are, or the ground changes by another's doing. It gives how many have moved.
func (t *Target) resilverAll(ctx context.Context, g *ground, astray *ais.SlotSet) (moved int) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	if n := t.skipUnused(g, astray); n > 0 {
		return n
	}
	m, classes := t.cluster.Load(), t.classes()
	var free []*shift
	var copies []ais.Slot
	waiting := &ais.SlotSet{}
	for slot := range astray.All() {
		x := t.plan(m, g, slot, classes)
		switch {
		case x == nil:
			waiting.Add(slot)
		case !x.back && (len(x.lacks) == 0 || x.there()):
			free = append(free, x)
		default:
			copies = append(copies, slot)
		}
	}
	t.resilver.wait(waiting)
	ready, throttle := make(chan *shift, shiftSlots), t.newThrottle()
	moved += t.shiftFree(ctx, throttle, free)
	var shifting, workers sync.WaitGroup
	shifting.Go(func() { moved += t.shiftReady(ctx, ready) })
	var taken atomic.Int64
	next := func() *shift {
		for ctx.Err() == nil {
			i, now := int(taken.Add(1))-1, t.ground.Load()
			if i >= len(copies) {
				break
			}
			if t.cluster.Load() != m || now.arrangement.Epoch != g.arrangement.Epoch || now.arrangement.Aim != g.arrangement.Aim || t.opt.Resilvering != nil && !t.opt.Resilvering() {
				cancel() // it begins anew
			} else if x := t.plan(m, now, copies[i], classes); x != nil {
				return x
			}
		}
		return nil
	}
	for range min(len(copies), resilverWorkers*max(1, t.opt.Filling().Multiplier)) {
		workers.Go(func() {
			ctx, s := throttle.stepper(ctx)
			for more := true; more && s.next(ctx) == nil; {
				var copied []*shift
				copied, more = t.copyStep(ctx, next, s.stepBytes())
				s.rest(ctx)
				for _, x := range copied {
					ready <- x
				}
			}
			s.rest(ctx)
		})
	}
	workers.Wait()
	close(ready)
	shifting.Wait()
	return moved
}

// shiftFree switches slots that need no copying. Their writers wait meanwhile, so with clients the batches are smaller.
func (t *Target) shiftFree(ctx context.Context, p *throttle, free []*shift) (moved int) {
	s := &stepper{of: p} // not in ctx: nothing may rest while writers wait
	defer s.rest(ctx)
	for len(free) > 0 && s.next(ctx) == nil {
		n := min(len(free), 8*shiftSlots)
		if s.yielding() {
			n = min(n, shiftSlots)
		}
		moved, free = moved+t.shiftTogether(ctx, free[:n]), free[n:]
	}
	return moved
}

// copyStep copies slots from next until they have so many bytes. It returns those that may switch their mountpaths,
// and whether next may have more.
func (t *Target) copyStep(ctx context.Context, next func() *shift, bytes int) (copied []*shift, more bool) {
	failed := func(x *shift, err error) bool { // the others go on
		if err != nil && ctx.Err() == nil {
			t.resilver.failed(x.slot, err)
			t.opt.Logger.Debug("cannot move a slot to its mountpath yet", "slot", x.slot, "err", err)
		}
		return err != nil
	}
	var bulk bulkCopy
	for more = true; more && bulk.bytes < bytes && len(copied) < bulkSlotsMax; {
		x := next()
		if more = x != nil; more && !failed(x, t.cleanNewPlaces(ctx, x)) {
			bulk.add(x, bytes)
			copied = append(copied, x)
		}
	}
	bulk.run(ctx, t)
	return slices.DeleteFunc(copied, func(x *shift) bool { return failed(x, t.bringOver(ctx, x)) }), more
}

// skipUnused takes slots for moved that there are not, in a test of few slots.
func (t *Target) skipUnused(g *ground, astray *ais.SlotSet) int {
	if t.opt.few == nil {
		return 0
	}
	unused := *astray
	for _, slot := range t.opt.few {
		unused.Remove(slot)
	}
	if unused.Count() == 0 {
		return 0
	}
	t.arranging.Lock()
	defer t.arranging.Unlock()
	if err := t.opt.Disks.Moved(t.life, g.arrangement, &unused); err != nil {
		return 0
	}
	t.rearrange(t.mounts())
	return unused.Count()
}

// shiftReady has slots change their mountpaths, many together.
func (t *Target) shiftReady(ctx context.Context, ready <-chan *shift) (moved int) {
	var batch []*shift
	tick := time.NewTicker(shiftEvery)
	defer tick.Stop()
	for {
		select {
		case x, ok := <-ready:
			if !ok {
				return moved + t.shiftTogether(ctx, batch)
			}
			if batch = append(batch, x); len(batch) < shiftSlots {
				continue
			}
		case <-tick.C: // it may have waited for long: whatever is ready goes with the rest
			for more := true; more && len(batch) < shiftSlots; {
				select {
				case x, ok := <-ready:
					if !ok {
						return moved + t.shiftTogether(ctx, batch)
					}
					batch = append(batch, x)
				default:
					more = false
				}
			}
		}
		moved += t.shiftTogether(ctx, batch)
		batch = nil
	}
}

// retireEmpty takes mountpaths out of service that are to go and on which nothing lies any more. full: on some only others than
// the stores keep something still.
func (t *Target) retireEmpty(ctx context.Context) (any, full bool) {
	t.arranging.Lock()
	defer t.arranging.Unlock()
	if t.ground.Load().astray().Count() > 0 {
		return true, false // an operator was quicker: slots lie there again, or still
	}
	for _, m := range t.mounts() {
		if s := m.path.State(); s != mountpath.Disabling && s != mountpath.Detaching || m.path.Err() != nil {
			continue
		}
		if t.opt.Vacant != nil && !t.opt.Vacant(m.path.ID) {
			full = true
			continue
		}
		m.path.Disable(ais.Errorf(ais.Unavailable, "removed from service by an operator"))
		if m.stop != nil {
			m.stop()
			select {
			case <-m.ended: // who reads from it still has ended, too
			case <-ctx.Done():
				return false, false
			}
		}
		if err := t.opt.Disks.Retired(ctx, m.path.ID); err != nil {
			t.opt.Logger.Error("cannot take a drained mountpath out of service", "mountpath", m.path.Dir, "err", err)
		}
		mounts := slices.Clone(t.mounts())
		if t.opt.Disks.Arrangement().Path(m.path.ID) == nil {
			mounts = slices.DeleteFunc(mounts, func(o *mount) bool { return o == m })
		}
		t.rearrange(mounts)
		t.opt.Logger.Info("mountpath drained and taken out of service", "mountpath", m.path.Dir, "id", m.path.ID)
		any = true
	}
	return any, full
}

// copySlot brings all that a store holds of a slot, for one count of copies, to another: until both hold the same, or a
// few rounds have not been enough because it is written to.
func (t *Target) copySlot(ctx context.Context, from, to *volume.Store, slot ais.Slot, class int) error {
	anew := to.SlotDigest(slot, uint8(class)).Count == 0
	for range copyRounds {
		if sameDigest(from, to, slot, class) {
			return nil
		}
		var after ais.Stamp
		for more := true; more; {
			var items []volume.Item
			var err error
			if items, more, err = from.Log(slot, uint8(class), after, copyItems); err != nil {
				return err
			}
			if len(items) == 0 {
				break
			}
			after = items[len(items)-1].Modified
			if err := t.copyItemsTo(ctx, from, to, items, anew); err != nil {
				return err
			}
		}
		anew = false
	}
	return nil
}

const (
	copyRounds = 3
	copyItems  = 256 // of one page
)

func sameDigest(a, b *volume.Store, slot ais.Slot, class int) bool {
	x, y := a.SlotDigest(slot, uint8(class)), b.SlotDigest(slot, uint8(class))
	return x.Sum == y.Sum && x.Count == y.Count
}

// copyItemsTo has a store adopt what another holds here, and first what that refers to. anew says that it had nothing of the
// slot.
func (t *Target) copyItemsTo(ctx context.Context, from, to *volume.Store, items []volume.Item, anew bool) error {
	k, s := diskCopy{t: t, storePair: storePair{from, to}, anew: anew}, stepperOf(ctx)
	for len(items) > 0 {
		err := s.next(ctx)
		for bytes := s.stepBytes(); err == nil && len(items) > 0 && k.held < bytes; items = items[1:] {
			var records [][]byte
			if records, err = from.ReadItem(ctx, items[0], true); err == nil {
				err = k.add(ctx, &items[0], records)
			}
		}
		if err = cmp.Or(err, k.wait(ctx)); err != nil {
			return err
		}
	}
	return nil
}

// placesOf is the place of each local copy of a slot among its copies.
func (t *Target) placesOf(m *cmap.Map, slot ais.Slot, n int) []int {
	places := make([]int, n)
	for j := range places {
		places[j] = t.placement(m).LocalPlace(slot, j)
	}
	return places
}
