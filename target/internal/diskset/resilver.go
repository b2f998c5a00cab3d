package diskset

import (
	"context"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk/disktime"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath"
)

const (
	// Slots that could not move are tried again, less and less often.
	resilverPauseMin = 200 * time.Millisecond
	resilverPauseMax = 5 * time.Second
	// idlePause bounds the wait for a change, because a filesystem grows without a signal.
	idlePause = time.Minute
)

// resilver moves slots to the disks of the aim, and takes drained disks out of service.
type resilver struct {
	opt       *Options
	arranging longLock
	views     *views
	claims    *claimWriter
	refs      *relinks
	standIns  *standIns
	losses    *losses

	progress progress
	// prepared are the slots whose new disks hold only what was copied for preparedFor.
	prepared sharedSlots

	// Only the goroutine of run uses these.
	preparedFor *mountpath.Layout
	evener      *mountpath.Evener
	backoff     time.Duration // the pause after the next pass that moves nothing
	sweepDue    bool          // slots were to move, so a changed aim may have left copies behind
}

// outcome is the result of one round of the resilver.
type outcome int

const (
	idle       outcome = iota // nothing can be done before the next change
	progressed                // more may be possible at once
	stalled                   // slots are to move, and none could
	blocked                   // it waits for something that gives no signal
)

func (r *resilver) run(ctx context.Context) {
	for ctx.Err() == nil {
		changed := r.opt.Signal.Changed()
		st := r.balance(ctx)
		switch r.round(ctx, st) {
		case progressed:
			continue
		case idle:
			flow.Pause(ctx, idlePause, changed)
		case stalled:
			r.pause(ctx, st.arrangement, r.backoff)
			r.backoff = min(2*r.backoff, resilverPauseMax)
		case blocked:
			r.pause(ctx, st.arrangement, retryAfter)
		}
	}
}

// pause waits for some time, or until an arrangement is replaced.
func (r *resilver) pause(ctx context.Context, a *mountpath.Arrangement, d time.Duration) {
	for d > 0 && r.views.layout().arrangement == a && ctx.Err() == nil {
		_ = flow.Sleep(ctx, resilverPauseMin)
		d -= resilverPauseMin
	}
}

// balance changes the aim if it would fill the disks unevenly. It returns the state in use.
func (r *resilver) balance(ctx context.Context) *state {
	st := r.views.current()
	pins := r.evener.Plan(ctx, st.arrangement, st.m, uint32(r.opt.Buckets.InUse()))
	if pins == nil {
		return st
	}
	r.arranging.Lock()
	defer r.arranging.Unlock()
	err := r.opt.Paths.Pin(ctx, st.arrangement, pins)
	r.opt.Logger.Info("reassigning slots to fill the mountpaths evenly", "slots", len(pins), "err", err)
	return r.views.rearrange()
}

func (r *resilver) round(ctx context.Context, st *state) outcome {
	due := r.claims.unverified.snapshot()
	addAll(due, st.arrangement.Astray())
	anyDue := due.Count() > 0
	// No sweep follows a mere verification. It would ask for another, without end, if a drop leaves some outdated records
	// to vacuum or to a conversion.
	if len(st.arrangement.Earlier) > 0 {
		r.sweepDue = true
	}
	if r.losses.fences(st.m) || r.losses.pauses.returning(st.layout) {
		return idle
	}
	r.saveProgress(st, due)
	standInErr := r.standIns.fillIfDue(disktime.With(ctx, disktime.Rescue), st)

	var result outcome
	switch {
	case r.losses.fences(st.m): // a disk was lost meanwhile
		result = idle
	case r.losses.pauses.bypassing(st, r.opt.Now()):
		result = blocked
	case anyDue:
		result = r.moveSlots(ctx, st, due)
	default:
		result = r.finish(ctx, st.arrangement)
	}
	if result == idle && standInErr != nil {
		return blocked
	}
	return result
}

// saveProgress carries the copies of the slots that are still to move into this incarnation, and forgets the others.
func (r *resilver) saveProgress(st *state, due *ais.SlotSet) {
	for d, store := range r.views.serving() {
		d.resilvered.Keep(due)
		d.resilvered.SetTag(uint64(st.arrangement.Epoch))
		d.resilvered.Save(store)
	}
}

func (r *resilver) moveSlots(ctx context.Context, st *state, due *ais.SlotSet) outcome {
	if !r.opt.Node.MayResilver() {
		r.prepared.clear()
		r.reportIdle() // it was stopped; the next run counts from zero
		return blocked
	}
	if r.preparedFor != st.arrangement.Aim {
		r.prepared.clear()
		r.preparedFor = st.arrangement.Aim
	}
	r.reportBusy(st.arrangement, due.Count())
	p := &pass{resilver: r, began: st}
	moved := p.moveAll(ctx, due)
	r.reportDamage(&p.blocked, due.Count())
	if moved == 0 {
		return stalled
	}
	r.backoff = resilverPauseMin
	return progressed
}

// finish is a round in which no slot is to move. The run ends once no draining disk is left.
func (r *resilver) finish(ctx context.Context, a *mountpath.Arrangement) outcome {
	result := idle
	if r.sweepDue || slices.ContainsFunc(r.views.layout().disks, (*Disk).draining) {
		result = r.sweep(ctx)
		r.sweepDue = false
	}
	if result == progressed {
		return progressed
	}
	r.prepared.clear()
	if result == blocked {
		r.reportBusy(a, 0)
	} else {
		r.reportIdle()
	}
	return result
}

// sweep drops the copies that a changed aim has left behind, and takes drained disks out of service.
func (r *resilver) sweep(ctx context.Context) outcome {
	r.arranging.Lock()
	defer r.arranging.Unlock()
	if len(r.views.layout().arrangement.Earlier) > 0 {
		return progressed // an operator has changed the aim again
	}
	r.claims.scheduleStep()
	r.claims.logFailure(ctx, r.claims.stepIfDue(ctx))

	var retired, occupied bool
	for _, d := range r.views.layout().disks {
		if !d.draining() {
			continue
		}
		if !r.isEmpty(d) {
			occupied = true
			continue
		}
		if err := r.retire(ctx, d); err != nil {
			return idle
		}
		retired = true
	}
	switch {
	case retired:
		return progressed
	case occupied:
		return blocked
	default:
		return idle
	}
}

// isEmpty reports whether a disk is known to have no records and no shards, and no slot waits for it.
func (r *resilver) isEmpty(d *Disk) bool {
	store := d.Store()
	return store != nil &&
		len(store.HeldSlots()) == 0 &&
		r.views.layout().arrangement.MissedOf(d.Path.ID) == nil &&
		!r.opt.Node.HoldsShards(d.Path.ID)
}

// retire takes an empty disk out of service. It fails only if ctx ends.
func (r *resilver) retire(ctx context.Context, d *Disk) error {
	r.arranging.assertHeld("retirement of a disk")
	d.Drained.Store(true)
	d.Path.Disable(ais.Errorf(ais.Unavailable, "removed from service by an operator"))
	d.stop()
	if !flow.Wait(ctx, d.ended) { // the store ends after its readers
		return ctx.Err()
	}
	if err := r.opt.Paths.Retired(ctx, d.Path.ID); err != nil {
		r.opt.Logger.Error("cannot take a drained mountpath out of service", "mountpath", d.Path.Dir, "err", err)
	}
	r.views.rearrange()
	r.opt.Logger.Info("mountpath drained and taken out of service", "mountpath", d.Path.Dir, "id", d.Path.ID)
	return nil
}

func (r *resilver) reportBusy(a *mountpath.Arrangement, remaining int) {
	wasIdle := r.progress.setBusy(r.opt.Now(), a.Epoch, remaining)
	if wasIdle {
		r.opt.Signal.Notify()
	}
}

func (r *resilver) reportIdle() {
	wasBusy := r.progress.setIdle(r.opt.Now())
	if wasBusy {
		r.opt.Signal.Notify()
	}
}

// reportDamage follows a pass. It names the unreadable objects if nothing else has kept a slot from moving.
func (r *resilver) reportDamage(blocked *BlockedSlots, due int) {
	slots, keys := blocked.Summary()
	if slots < due {
		keys = nil
	}
	if r.progress.setUnreadable(keys) {
		r.opt.Signal.Notify()
	}
}

func (r *resilver) reportFailure(slot ais.Slot, err error) {
	r.opt.Logger.Debug("cannot move a slot to its mountpath yet", "slot", slot, "err", err)
	r.progress.addFailure(slot, err)
}
