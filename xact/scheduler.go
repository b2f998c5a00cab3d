package xact

import (
	"cmp"
	"iter"
	"maps"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/xact/job"
)

// How often the log hears of progress: it is for the next runner, not for those who watch, who ask the runner.
const (
	noteEvery = 5 * time.Second        // of one job
	noteGap   = 100 * time.Millisecond // between two notes of any: ten a second, however many jobs run
)

// Trying again.
const (
	backoff    = time.Second // after the first try; it doubles
	backoffMax = time.Minute
)

// Scheduler decides for the primary of a term what becomes of leased and partitioned jobs. It is stepped by one goroutine. All that
// must outlive it is in the register; what it has in memory (who was heard when, how long nothing has moved) a new one
// learns within LostAfter, and judges nobody before.
type Scheduler struct {
	began  ais.Instant
	heard  map[ais.NodeID]*heard
	jobs   map[string]*tracked // that are not finished
	noted  ais.Instant         // the last progress that went to the register
	nextID func() string
	found  []Candidate // by the primary itself
}

// heard is the last beat of a runner.
type heard struct {
	at   ais.Instant
	beat *Beat
}

// tracked is what the scheduler knows of a job beside the register.
type tracked struct {
	token  uint64
	state  control.XactionState
	since  ais.Instant // seen in this state under this token
	moved  ais.Instant // its figures changed last
	noted  ais.Instant // they went to the register last
	report Report      // the newest under this token; ID is "" before there is one
	unique bool        // it was looked at, and is no duplicate
	seen   bool        // in the register, at the last look

	rest  time.Duration // before the next try of a pending job
	waits string        // why a pending job has not started
}

// NewScheduler begins a term. nextID gives ids for jobs that nobody has asked for.
func NewScheduler(now ais.Instant, nextID func() string) *Scheduler {
	return &Scheduler{began: now, heard: map[ais.NodeID]*heard{}, jobs: map[string]*tracked{}, nextID: nextID}
}

// Beat takes what a runner says.
func (s *Scheduler) Beat(now ais.Instant, b *Beat) {
	s.heard[b.Node] = &heard{now, b}
	for _, r := range b.Jobs {
		j := s.jobs[r.ID]
		if j == nil || j.token != r.Token {
			continue // of a runner that was replaced, or of a job that is over
		}
		if r.Stage != Working || r.At != j.report.At || r.Progress != j.report.Progress || r.Pulse != j.report.Pulse {
			j.moved = now
		}
		j.report = r
	}
}

// Heard gives the last beat of each runner, with when it came.
func (s *Scheduler) Heard() iter.Seq2[ais.Instant, *Beat] {
	return func(yield func(ais.Instant, *Beat) bool) {
		for _, id := range slices.Sorted(maps.Keys(s.heard)) {
			if h := s.heard[id]; !yield(h.at, h.beat) {
				return
			}
		}
	}
}

// Next is the next command that the register lacks; nil if there is none now. Whoever proposes it asks again, whether it
// was taken or not: every decision names the revision on which it rests, so one that is overtaken has no effect. wall is
// in Unix milliseconds.
func (s *Scheduler) Next(now ais.Instant, wall int64, v *control.View) control.Command {
	s.follow(now, v)
	for _, x := range v.Xactions() {
		k, ok := Lookup(x.Kind)
		if !ok || k.Way == job.Fleet || x.State.Finished() {
			continue
		}
		if c := s.step(now, v, k, x); c != nil {
			c.ID, c.Revision, c.Time = x.ID, x.Revision, wall
			return *c
		}
	}
	runners := s.pool(now, v)
	if c := s.assign(now, wall, v, runners); c != nil {
		return c
	}
	if c := s.begin(wall, v, runners); c != nil {
		return c
	}
	return trim(v, time.UnixMilli(wall))
}

// follow brings what is known of jobs in line with the register.
func (s *Scheduler) follow(now ais.Instant, v *control.View) {
	for _, x := range v.Xactions() {
		if x.State.Finished() {
			continue
		}
		j := s.jobs[x.ID]
		if j == nil {
			j = &tracked{state: x.State, token: x.Token, since: now, moved: now, noted: now, rest: pause(CheckpointOf(x).Tries)}
			s.jobs[x.ID] = j
		}
		if j.token != x.Token || j.state != x.State {
			if j.token != x.Token {
				j.report = Report{}
			}
			j.token, j.state, j.since, j.moved = x.Token, x.State, now, now
			j.rest, j.waits = pause(CheckpointOf(x).Tries), ""
		}
		j.seen = true
	}
	for id, j := range s.jobs {
		if !j.seen {
			delete(s.jobs, id)
		}
		j.seen = false
	}
	for id := range s.heard {
		if _, ok := v.Map().Node(id); !ok {
			delete(s.heard, id)
		}
	}
}

// step is what one job lacks, without its id, revision and time.
func (s *Scheduler) step(now ais.Instant, v *control.View, k *job.Kind, x *control.Xaction) *control.XactionUpdate {
	j := s.jobs[x.ID]
	if gone := lostForEver(v, x); gone != "" && !k.RemovesBucket {
		return &control.XactionUpdate{State: control.XactionFailed, Error: gone}
	}
	switch x.State {
	case control.XactionPending:
		if !j.unique {
			if other := duplicateOf(k, x, v.Xactions()); other != nil {
				return &control.XactionUpdate{State: control.XactionDuplicate, Error: duplicateError + other.ID}
			}
			j.unique = true
		}
		return nil
	case control.XactionStuck:
		return &control.XactionUpdate{State: control.XactionPending}
	}
	if InParts(x) {
		return s.finish(now, v, k, x)
	}
	if why := s.lost(now, v, x, j); why != "" {
		if x.Scope.Target != 0 {
			return &control.XactionUpdate{State: control.XactionPending} // it waits for its node: nobody else can do it
		}
		return again(k, x, why, x.Node, false)
	}
	r := &j.report
	switch {
	case r.Stage == Waiting && x.Scope.Target == 0 && !k.Urgent && s.heard[x.Node].beat.Limits.Tasks == 0:
		return &control.XactionUpdate{State: control.XactionPending} // its places were taken back just before it was given the job
	case r.ID == "" || r.Stage == Waiting:
		return nil
	case r.Stage == Broken || r.Stage == Hopeless:
		reported := *x
		reported.Progress = *ProgressOf(x, r)
		u := again(k, &reported, r.Error, x.Node, r.Stage == Hopeless)
		u.Progress = cmp.Or(u.Progress, &reported.Progress)
		return u
	case x.State == control.XactionAssigned:
		return &control.XactionUpdate{State: control.XactionRunning}
	case r.Stage == Done:
		return &control.XactionUpdate{State: control.XactionCompleted, Progress: ProgressOf(x, r)}
	case now-j.moved > ais.Instant(2*s.stepOf(k, x.Node)):
		u := again(k, x, "no progress for "+time.Duration(now-j.moved).Round(time.Second).String(), x.Node, false)
		if u.State == control.XactionPending {
			u.State = control.XactionStuck // for people to see; it goes on from there at once
		}
		return u
	case now-j.noted < ais.Instant(noteEvery) || now-s.noted < ais.Instant(noteGap):
		return nil
	}
	p := ProgressOf(x, r)
	if *p == x.Progress {
		return nil
	}
	j.noted, s.noted = now, now
	return &control.XactionUpdate{State: control.XactionRunning, Progress: p}
}

// lostForEver says that what a job is about is gone; "" if it is not.
func lostForEver(v *control.View, x *control.Xaction) string {
	if id := x.Scope.Target; id != 0 {
		if n, ok := v.Map().Node(id); !ok || n.State == cmap.Out {
			return "node " + id.String() + " is out"
		}
	}
	for _, id := range buckets(x) {
		if _, ok := v.BucketByID(id); !ok {
			return "one of its buckets was deleted"
		}
	}
	return ""
}

// lost says why the runner of a job cannot be counted on; "" if it can.
func (s *Scheduler) lost(now ais.Instant, v *control.View, x *control.Xaction, j *tracked) string {
	n, ok := v.Map().Node(x.Node)
	if !ok || n.State == cmap.Down || n.State == cmap.Out {
		return "node " + x.Node.String() + " is down"
	}
	h, last := s.heard[x.Node], s.began
	if h != nil {
		last = h.at
	}
	switch given := CheckpointOf(x).Epoch; {
	case h != nil && given != 0 && h.beat.Epoch > given:
		return "node " + x.Node.String() + " was restarted"
	case now-last > ais.Instant(LostAfter):
		return "node " + x.Node.String() + " has sent no heartbeat for " + LostAfter.String()
	case j.report.ID == "" && now-max(j.since, s.began) > ais.Instant(2*LostAfter):
		return "node " + x.Node.String() + " has not started it"
	}
	return ""
}

// stepOf is how long a runner takes from one checkpoint to the next, as declared or measured.
func (s *Scheduler) stepOf(k *job.Kind, id ais.NodeID) time.Duration {
	if h := s.heard[id]; h != nil {
		if sp := h.beat.Speeds[k.Name]; sp.Steps > 0 {
			return max(k.Step, time.Duration(sp.Seconds/float64(sp.Steps)*float64(time.Second)))
		}
	}
	return k.Step
}

// ProgressOf is what the register is to keep of a report. Whoever got further than the one before begins to count its
// tries anew.
func ProgressOf(x *control.Xaction, r *Report) *control.Progress {
	p, c := r.Progress, CheckpointOf(x)
	if r.At != c.At {
		c = Checkpoint{At: r.At, Left: r.Left, First: r.First, Epoch: c.Epoch}
	}
	p.Checkpoint = checkpointText(c)
	return &p
}

// again has a job tried by another runner, from its last checkpoint, or ends it.
func again(k *job.Kind, x *control.Xaction, why string, on ais.NodeID, hopeless bool) *control.XactionUpdate {
	c := CheckpointOf(x)
	c.Tries, c.Why, c.Last = c.Tries+1, why, on
	if hopeless || c.Tries >= k.Tries && !job.WaitsForSpace(why) {
		return &control.XactionUpdate{State: control.XactionFailed, Error: cut(why)}
	}
	return &control.XactionUpdate{State: control.XactionPending, Progress: progressWith(x, c)}
}

// pause is how long a job rests that was tried so often.
func pause(tries int) time.Duration {
	if tries == 0 {
		return 0
	}
	return min(backoff<<min(tries-1, 10), backoffMax)
}
