package replicate

import (
	"slices"
	"time"

	"github.com/ais/ais/cmap/control"
)

const (
	idleMax = 5 * time.Second // an automatic job waits so long for further changes
	turnMax = time.Minute     // then it gives its worker slot to other buckets
)

// turnEnds reports whether an automatic job ends now. With a backlog it ends only for another job, and finishes the
// transfers that have begun.
func (r *run) turnEnds(age, idle time.Duration) bool {
	b := &r.backlog
	if len(b.keys) == 0 {
		return idle >= idleMax || age >= turnMax || r.awaited()
	}
	if r.awaited() || age >= turnMax && r.othersWait() {
		b.paused.Store(true)
	}
	return b.paused.Load() && b.sending.Load() == 0
}

// othersWait reports whether more buckets are due than have a running job.
func (r *run) othersWait() bool {
	view := r.env.State.View()
	waiting := len(due(view, time.Now()))
	for _, x := range view.Xactions() {
		if x.Kind == Name && x.State == control.XactionRunning {
			waiting--
		}
	}
	return waiting > 0
}

// awaited reports whether another job waits for this one.
func (r *run) awaited() bool {
	return slices.ContainsFunc(r.env.State.View().Xactions(), func(x *control.Xaction) bool {
		return x.Kind == Name && x.Scope == r.task.Job.Scope && x.ID != r.task.Job.ID && !x.State.Finished()
	})
}
