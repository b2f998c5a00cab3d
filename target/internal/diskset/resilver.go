package diskset

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/program/flow"
	"github.com/ais/ais/mountpath"
)

const (
	resilverAgain   = 200 * time.Millisecond // slots that could not move are tried again, less and less often
	resilverLongest = 5 * time.Second
)

// ResilverStatus has the fields of target.ResilverStatus.
type ResilverStatus struct {
	Epoch                     ais.Epoch
	Run                       uint64
	Start, End                time.Time
	SlotsTotal, SlotsDone     int
	Objects, Bytes            int64
	SlotsWaiting, SlotsFailed int
	Err                       string
}

// resilver moves slots to the disks of the aim, and takes drained disks out of service.
type resilver struct {
	set     *Set
	waiting atomic.Pointer[ais.SlotSet]

	mu      sync.Mutex
	status  ResilverStatus
	failing ais.SlotSet
	// begun are the slots whose new disks hold only what this process has copied for the aim.
	begun ais.SlotSet
	aim   *mountpath.Layout
	// unverified are the slots whose outdated records wait for a pass, also if nothing is to move.
	unverified ais.SlotSet
}

// Resilver returns the status of the newest run.
func (s *Set) Resilver() ResilverStatus {
	s.resilver.mu.Lock()
	defer s.resilver.mu.Unlock()
	status := s.resilver.status
	if waiting := s.resilver.waiting.Load(); waiting != nil {
		status.SlotsWaiting = waiting.Count()
	}
	status.SlotsFailed = s.resilver.failing.Count()
	return status
}

// Resilvering reports whether slots are moving.
func (s *Set) Resilvering() bool {
	status := s.Resilver()
	return status.running() && status.SlotsDone < status.SlotsTotal
}

func (s ResilverStatus) running() bool { return !s.Start.IsZero() && s.End.IsZero() }

func (r *resilver) locked(f func()) {
	r.mu.Lock()
	defer r.mu.Unlock()
	f()
}

func (r *resilver) failed(slot ais.Slot, err error) {
	r.set.opt.Logger.Debug("cannot move a slot to its mountpath yet", "slot", slot, "err", err)
	r.locked(func() { r.failing.Add(slot); r.status.Err = err.Error() })
}

func (r *resilver) mustVerify(slots []ais.Slot, must bool) {
	r.mu.Lock()
	for _, slot := range slots {
		if r.unverified.Remove(slot); must {
			r.unverified.Add(slot)
		}
	}
	if r.mu.Unlock(); must {
		r.set.opt.Notify()
	}
}

// due returns the slots that need a pass.
func (r *resilver) due(a *mountpath.Arrangement) *ais.SlotSet {
	slots := *a.Astray()
	r.locked(func() {
		for w := range slots {
			slots[w] |= r.unverified[w]
		}
	})
	return &slots
}

func (r *resilver) gained(g Gain) {
	r.locked(func() { r.status.Objects, r.status.Bytes = r.status.Objects+g.Objects, r.status.Bytes+g.Bytes })
}

// note records how many slots are to move. The run ends when there are none, and no disk that is to go is occupied.
func (r *resilver) note(a *mountpath.Arrangement, slots int, occupied bool) {
	running := r.set.Resilver().running()
	busy := slots > 0 || occupied
	r.locked(func() {
		if r.aim != a.Aim || slots == 0 {
			r.aim, r.begun = a.Aim, ais.SlotSet{}
		}
		if busy && (!running || r.status.Epoch != a.Epoch) {
			r.status = ResilverStatus{Epoch: a.Epoch, Run: r.status.Run + 1, Start: r.set.opt.Now()}
		}
		if busy {
			r.status.SlotsTotal = r.status.SlotsDone + slots
		} else if running {
			r.status.End, r.status.Err, r.failing = r.set.opt.Now(), "", ais.SlotSet{}
			r.waiting.Store(nil)
		}
	})
	if running != busy {
		r.set.opt.Notify()
	}
}

func (r *resilver) allowed() bool { return r.set.opt.Resilvering == nil || r.set.opt.Resilvering() }

// even changes the aim if it would fill the disks unevenly.
func (r *resilver) even(ctx context.Context, e *mountpath.Evener) *state {
	s, st := r.set, r.set.state()
	pins := e.Plan(ctx, st.arrangement, st.m, uint32(s.opt.Buckets.InUse()))
	if pins == nil {
		return st
	}
	s.arranging.Lock()
	defer s.arranging.Unlock()
	s.opt.Logger.Info("reassigning slots to fill the mountpaths evenly", "slots", len(pins), "err", s.opt.Paths.Pin(ctx, st.arrangement, pins))
	return s.rearrange(nil)
}

func (r *resilver) run(ctx context.Context) {
	s := r.set
	evener := &mountpath.Evener{Set: s.opt.Paths, Self: s.opt.Self, Reserve: func(size int64) int64 { return s.Config().Reserve(size, 0) }}
	for again, swept := resilverAgain, true; ctx.Err() == nil; {
		changed, st := s.opt.Changed(), r.even(ctx, evener)
		astray, wait := r.due(st.arrangement), time.Duration(0)
		for copies, due := st.most, !s.Unborn(st.m) && s.standIns.Swap(false); due && copies > st.m.FewestAlive(st.m.Version()); copies-- {
			if s.opt.Buckets.InUse().Has(copies) && s.fillStandIns(ctx, copies) != nil {
				s.standIns.Store(true)
				wait = retryAfter
			}
		}
		switch swept = swept && astray.Count() == 0; {
		case s.Unborn(st.m):
		case astray.Count() > 0 && r.allowed():
			if r.note(st.arrangement, astray.Count(), false); r.pass(ctx, st, astray) > 0 {
				again = resilverAgain
				continue
			}
			wait, again = again, min(2*again, resilverLongest)
		case astray.Count() > 0:
			r.note(st.arrangement, 0, false) // it was stopped; the next run counts from zero
			wait = retryAfter
		default:
			retired, occupied := r.finish(ctx, !swept)
			if swept = true; retired {
				continue
			}
			r.note(st.arrangement, 0, occupied)
			if occupied {
				wait = retryAfter
			}
		}
		for waited := time.Duration(0); waited < wait && s.Arrangement() == st.arrangement && ctx.Err() == nil; waited += resilverAgain {
			_ = flow.Sleep(ctx, resilverAgain)
		}
		if wait == 0 {
			flow.Pause(ctx, time.Minute, changed) // a filesystem may have grown
		}
	}
}

// finish takes drained disks out of service. With sweep it first drops the copies that a changed aim has left behind.
// occupied reports that a disk which is to go still holds records or shards.
func (r *resilver) finish(ctx context.Context, sweep bool) (again, occupied bool) {
	s := r.set
	leaving := func(d *Disk) bool {
		return d.Path.Err() == nil && (d.Path.State() == mountpath.Disabling || d.Path.State() == mountpath.Detaching)
	}
	if !sweep && !slices.ContainsFunc(s.Disks(), leaving) {
		return false, false
	}
	s.arranging.Lock()
	defer s.arranging.Unlock()
	if len(s.Arrangement().Earlier) > 0 {
		return true, false // an operator was quicker
	}
	s.untidy.Store(true)
	s.complain(ctx, s.tidyUp(ctx))
	for _, d := range s.Disks() {
		if !leaving(d) {
			continue
		}
		if st := d.Store(); st == nil || len(st.HeldSlots()) > 0 || s.state().arrangement.MissedOf(d.Path.ID) != nil || s.opt.Vacant != nil && !s.opt.Vacant(d.Path.ID) {
			occupied = true
			continue
		}
		d.Drained.Store(true)
		d.Path.Disable(ais.Errorf(ais.Unavailable, "removed from service by an operator"))
		d.stop()
		if !flow.Wait(ctx, d.ended) { // and so have its readers
			return false, false
		}
		if err := s.opt.Paths.Retired(ctx, d.Path.ID); err != nil {
			s.opt.Logger.Error("cannot take a drained mountpath out of service", "mountpath", d.Path.Dir, "err", err)
		}
		s.rearrange(nil)
		s.opt.Logger.Info("mountpath drained and taken out of service", "mountpath", d.Path.Dir, "id", d.Path.ID)
		again = true
	}
	return again, occupied
}
