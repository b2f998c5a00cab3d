package diskset

import (
	"cmp"
	"context"
	"errors"
	"sync/atomic"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/target/internal/claims"
	"github.com/ais/ais/target/replica"
)

// losses gives the slots of failed disks to the others, and ends the record of a loss when it is made good. A disk has
// failed when it stops serving, and is lost once that is recorded durably.
type losses struct {
	opt       *Options
	arranging longLock
	views     *views
	claims    *claimWriter
	standIns  *standIns
	pauses    *pauses

	// incarnation is the one that the last loss began, or 0. Invariant: it is raised before the time of the loss is
	// read, so no write is accepted under a later map until that map has the incarnation.
	incarnation atomic.Uint32
}

// fences is Set.Unborn.
func (l *losses) fences(m *cmap.Map) bool {
	incarnation := ais.Epoch(l.incarnation.Load())
	if incarnation == 0 {
		return false
	}
	self, ok := m.Node(l.opt.Self)
	return !ok || self.Epoch < incarnation
}

func (l *losses) run(ctx context.Context) {
	var handled uint64 // the version of the views before the last successful round
	for ctx.Err() == nil {
		changed := l.opt.Signal.Changed()
		version := l.views.currentVersion()
		now := l.views.layout()
		failed := l.abandonFailed()
		mayRecover := version != handled && (now.hasLossRecords() || now.anyReturning() || l.anyDoubts())
		if len(failed) > 0 || mayRecover || l.claims.stepDue.Load() {
			if err := l.round(ctx); err != nil {
				l.claims.logFailure(ctx, err)
				_ = flow.Sleep(ctx, retryAfter)
				continue
			}
			handled = version
		}
		flow.Wait(ctx, changed)
	}
}

// round runs all three of its parts even if one fails: a loss may be waiting for the Step.
func (l *losses) round(ctx context.Context) error {
	l.arranging.Lock()
	defer l.arranging.Unlock()
	recordErr := l.record(ctx)
	if recordErr != nil && !l.views.layout().anyInService() && ctx.Err() == nil {
		l.opt.Node.AllDisksFailed(recordErr)
	}
	stepErr := l.claims.stepIfDue(ctx)
	clearErr := errors.Join(l.clearRecovered(ctx), l.clearDoubts())
	return cmp.Or(recordErr, stepErr, clearErr)
}

// abandonFailed returns the disks that have failed and are not recorded as lost yet. It ends all waits for them, which
// may be holding the locks.
func (l *losses) abandonFailed() []*Disk {
	var failed []*Disk
	for _, d := range l.views.layout().live {
		if d.recordedLive() && !d.inService() {
			d.abandon()
			failed = append(failed, d)
		}
	}
	return failed
}

// record takes failed disks out of every slot's order. One durable change records which slots need them, and begins a new
// incarnation, because what the target has told others may no longer be true.
func (l *losses) record(ctx context.Context) error {
	l.arranging.assertHeld("loss of a disk")
	failed, err := l.findFailed()
	if err != nil || len(failed) == 0 {
		return err
	}
	l.claims.writing.Lock()
	defer l.claims.writing.Unlock()
	before := l.views.current()
	needed, err := l.neededSlots(before, failed)
	if err != nil {
		return err
	}

	previous := l.incarnation.Swap(uint32(l.opt.Clock.Epoch() + 1))
	lostAt := l.opt.Clock.Moment()
	epoch, err := l.opt.Paths.Lose(ctx, needed, before.dateOfLoss(failed, lostAt), true)
	if err != nil {
		l.incarnation.Store(previous)
		return err
	}
	l.opt.Clock.Renew(epoch)
	l.abandonFailed() // one that hung while the loss was recorded

	for _, d := range failed {
		l.pauses.record(before, d, l.opt.Scope)
	}

	// The successors must be open before they get writes, so the layout is published after the step.
	after := l.views.draftLayout()
	err = l.claims.stepAll(ctx, l.views.draft(before.m, after), claims.Occasion{Next: replica.Moment(lostAt) + 1})
	l.views.publishLayout(after)
	for _, d := range failed {
		l.views.interruptWrites(before, d)
		l.opt.Logger.Error("mountpath lost", "mountpath", d.Path.Dir, "id", d.Path.ID,
			"missed", needed[d.Path.ID].Count(), "life", epoch, "err", d.Path.Err())
	}
	l.standIns.schedule()
	l.opt.Signal.Notify()
	l.opt.Node.NewIncarnation(epoch)
	return err
}

// findFailed is abandonFailed, but if one disk has failed it tests the others. Disks often fail together, and a dead one
// must not pass for the mirror that makes another unneeded.
func (l *losses) findFailed() ([]*Disk, error) {
	if len(l.abandonFailed()) == 0 {
		return nil, nil
	}
	err := l.opt.Paths.Probe()
	failed := l.abandonFailed()
	if !l.views.layout().anyInService() {
		return nil, ais.Errorf(ais.Unavailable, "no mountpath is left in service")
	}
	return failed, err
}

// neededSlots returns, for each failed disk, the slots of which it may hold writes that the other disks lack.
func (l *losses) neededSlots(st *state, failed []*Disk) (map[ais.MountpathID]*ais.SlotSet, error) {
	inUse := l.opt.Buckets.InUse()
	needed := map[ais.MountpathID]*ais.SlotSet{}
	var unrecorded []*Disk
	for _, d := range failed {
		needed[d.Path.ID] = &ais.SlotSet{}
		// A disk that fails while it returns keeps the record of its first loss, where its claims end. After a restore
		// there is no such record.
		keepsRecord := st.returning(d) && st.lastRestore(d) == 0
		if !keepsRecord {
			unrecorded = append(unrecorded, d)
		}
	}
	for _, slot := range l.opt.Scope {
		v := st.view(slot)
		if v.unmigrated() {
			l.claims.scheduleStep()
			return nil, ais.Errorf(ais.Unavailable, "the claims of slot %d are not written yet", slot)
		}
		if !v.Missing.Overlaps(inUse) {
			continue
		}
		for _, d := range unrecorded {
			neverOpened := d.lastOpen.Load() == nil // it may have been a source without a position
			if neverOpened || v.hasRole(st.index(d)) {
				needed[d.Path.ID].Add(slot)
			}
		}
	}
	return needed, nil
}

// dateOfLoss returns the map for the loss record of failed disks. If one was restored and its claims do not say so yet,
// that is the map of the restore, which makes its records outdated when it returns.
func (st *state) dateOfLoss(failed []*Disk, now ais.MapVersion) ais.MapVersion {
	date := now
	for _, d := range failed {
		restored := st.lastRestore(d)
		if st.returning(d) && restored != 0 {
			date = min(date, ais.MapVersion(restored))
		}
	}
	return date
}

// clearRecovered ends the record of a loss for the slots whose disks have its writes again, and for all slots once a map
// that knows of it has settled.
func (l *losses) clearRecovered(ctx context.Context) error {
	l.arranging.assertHeld("end of a loss record")
	st := l.views.current()
	if !st.hasLossRecords() || st.anyReturning() {
		return nil
	}
	self, ok := st.m.Node(l.opt.Self)
	mapKnowsLoss := ok && self.Epoch >= l.opt.Clock.Epoch()
	if mapKnowsLoss && st.m.Settled() == st.m.Version() {
		err := l.opt.Paths.Settled(ctx)
		l.views.rearrange()
		return err
	}

	var err error
	for _, loss := range st.arrangement.Missed {
		recovered := l.recoveredSlots(loss)
		if recovered.Count() > 0 {
			err = errors.Join(err, l.opt.Paths.Returned(ctx, loss.Mountpath, recovered))
			l.views.rearrange()
		}
	}
	return err
}

// recoveredSlots returns the slots to which a lost disk can add nothing. It has no write of a map after its loss.
func (l *losses) recoveredSlots(loss mountpath.Missed) *ais.SlotSet {
	inUse := l.opt.Buckets.InUse()
	missing := map[*View]claims.Counts{}
	recovered := &ais.SlotSet{}
	for slot := range loss.Slots.All() {
		v := l.views.of(slot, 1)
		if _, known := missing[v]; !known {
			missing[v] = v.MissingUpTo(replica.Moment(loss.Since))
		}
		if !missing[v].Overlaps(inUse) {
			recovered.Add(slot)
		}
	}
	return recovered
}
