package xact

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/xact/job"
)

// Waiting returns why each pending job has not started, by job id, as of the last decision.
func (s *Scheduler) Waiting() map[string]string {
	all := map[string]string{}
	for id, j := range s.jobs {
		if j.state == control.XactionPending && j.waits != "" {
			all[id] = j.waits
		}
	}
	return all
}

// assign starts one pending job: of the lane that has the fewest under way, the one that was made first.
func (s *Scheduler) assign(now ais.Instant, wall int64, v *control.View, p *pool) control.Command {
	ready, busy, wide := s.ready(now, v)
	m := v.Map()
	slices.SortStableFunc(ready, func(a, b *control.Xaction) int { return cmp.Compare(busy[laneOf(m, a)], busy[laneOf(m, b)]) })
	for _, x := range ready {
		k, _ := Lookup(x.Kind)
		j, u := s.jobs[x.ID], control.XactionUpdate{ID: x.ID, Revision: x.Revision, Time: wall}
		switch {
		case k.Way == job.Partitioned && isWide(x) && wide[x.Kind] >= k.Batch:
			j.waits = fmt.Sprintf("waits for an earlier %s job to end", x.Kind)
		case k.Way == job.Partitioned:
			u.State = control.XactionRunning
			return u
		default:
			if r := p.choose(k, x); r != nil {
				c := CheckpointOf(x)
				c.Epoch = s.heard[r.node.ID].beat.Epoch
				u.State, u.Node, u.Progress = control.XactionAssigned, r.node.ID, progressWith(x, c)
				return u
			}
			j.waits = p.shortage(x)
		}
	}
	return nil
}

// isWide reports whether an operator asked for a job on all targets. Each such job adds to every target's heartbeat.
func isWide(x *control.Xaction) bool { return x.Scope.Target == 0 && !job.Automatic(x) }

// ready returns the pending jobs that neither rest nor conflict with an earlier job, the jobs under way by lane, and the
// wide ones among them by kind.
func (s *Scheduler) ready(now ais.Instant, v *control.View) (ready []*control.Xaction, busy map[lane]int, wide map[string]int) {
	busy, wide = map[lane]int{}, map[string]int{}
	turns := newBucketTurns()
	first := map[work]string{}
	for _, x := range v.Xactions() {
		k, ok := Lookup(x.Kind)
		if !ok || k.Way == job.Fleet || x.State.Finished() {
			continue
		}
		blocker := ""
		if k.Exclusive {
			blocker = turns.enter(k, x)
		}
		if w := (work{x.Kind, x.Scope}); k.Continuous {
			blocker, first[w] = cmp.Or(blocker, first[w]), cmp.Or(first[w], x.ID)
		}
		j := s.jobs[x.ID]
		switch {
		case x.State != control.XactionPending:
			if busy[laneOf(v.Map(), x)]++; InParts(x) && isWide(x) {
				wide[x.Kind]++
			}
		case blocker != "":
			j.waits = "waits for job " + blocker + ", which uses the same bucket"
		case now-j.since < ais.Instant(j.rest):
			j.waits = "waits " + j.rest.String() + " before the next try"
		default:
			ready = append(ready, x)
		}
	}
	return ready, busy, wide
}

// Backoff is the pause before the next run of a job that has failed so many times without progress.
func Backoff(tries int) time.Duration { return pause(tries) }
