package xact

import (
	"cmp"
	"iter"
	"maps"
	"slices"
	"time"

	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/xact/job"
)

// RestAfter is how long work that has failed, or was stopped, is not begun again by itself.
const RestAfter = 10 * time.Minute

// urgentRest replaces RestAfter for urgent work that has failed. Its cause may be mended at any time.
const urgentRest = 15 * time.Second

// urgentGap replaces the window of a kind for urgent work. It bounds the jobs that outdated candidates start.
const urgentGap = 300 * time.Millisecond

// automaticGap is the least time between two automatic jobs of a partitioned kind. It bounds their Raft entries by
// time, whatever the amount of work.
const automaticGap = 3 * time.Second

// Due returns the work that the kinds find in the control state, for Scheduler.Found.
func Due(v *control.View, now time.Time) (all []Candidate) {
	for i := range kinds {
		if k := &kinds[i]; k.Due != nil {
			all = append(all, marked(k, k.Due(v, now))...)
		}
	}
	return all
}

// Detect returns the work of one kind that a target finds on its disks.
func Detect(env *job.Env, k *job.Kind, now time.Time) []Candidate {
	if k.Detect == nil {
		return nil
	}
	found := marked(k, k.Detect(env, now))
	for i := range found {
		if c := &found[i]; c.Detected == 0 {
			c.Detected = env.FirstSeen(work{c.Kind, c.Scope}, now).UnixMilli()
		}
	}
	return found
}

// marked gives the candidates of a partitioned or continuous kind the parameter of an automatic job.
func marked(k *job.Kind, found []job.Candidate) (all []Candidate) {
	for _, c := range found {
		if k.Way == job.Partitioned || k.Continuous {
			parameters := map[string]string{job.ParameterAutomatic: "true"}
			maps.Copy(parameters, c.Parameters)
			c.Parameters = parameters
		}
		all = append(all, Candidate(c))
	}
	return all
}

// Found takes the work that the primary has found itself, in place of what it had found before.
func (s *Scheduler) Found(all []Candidate) { s.found = all }

// Candidates is the work that runners have found and that no job does yet, the most urgent first.
func (s *Scheduler) Candidates(v *control.View) []Candidate {
	all, known := []Candidate{}, workOf(v, 0)
	for c := range s.candidates(v) {
		if k, ok := Lookup(c.Kind); ok && !known[workFor(k, c)].taken {
			all = append(all, *c)
		}
	}
	slices.SortFunc(all, func(a, b Candidate) int { return byUrgency(&a, &b) })
	return all
}

func (s *Scheduler) candidates(v *control.View) iter.Seq[*Candidate] {
	return func(yield func(*Candidate) bool) {
		for i := range s.found {
			if !yield(&s.found[i]) {
				return
			}
		}
		nodes := v.Map().Nodes()
		for n := range nodes {
			h := s.heard[nodes[n].ID]
			if h == nil || nodes[n].Still() {
				continue
			}
			for i := range h.beat.Candidates {
				if !yield(&h.beat.Candidates[i]) {
					return
				}
			}
		}
	}
}

func byUrgency(a, b *Candidate) int {
	if c := cmp.Or(cmp.Compare(b.Priority, a.Priority), cmp.Compare(a.Detected, b.Detected)); c != 0 {
		return c
	}
	return cmp.Or(cmp.Compare(a.Kind, b.Kind), cmp.Compare(a.Scope.Target, b.Scope.Target), cmp.Compare(a.Scope.Volume, b.Scope.Volume),
		cmp.Compare(a.Scope.Bucket, b.Scope.Bucket), cmp.Compare(a.Scope.Mountpath, b.Scope.Mountpath))
}

// work identifies what a job does, for comparing it with candidates.
type work struct {
	kind  string
	scope control.XactionScope
}

// workFor is the job that a candidate asks for. One automatic job of a partitioned kind serves all targets.
func workFor(k *job.Kind, c *Candidate) work {
	if k.Way == job.Partitioned {
		return work{kind: c.Kind}
	}
	return work{c.Kind, c.Scope}
}

// workState is what the register says about a piece of work.
type workState struct {
	taken bool  // a job does it
	rests int64 // no job for it starts before this time, in Unix milliseconds

	urgentRests int64 // the same for a candidate with job.ParameterUrgent
}

func (w workState) restsUntil(c *Candidate) int64 {
	if c.Parameters[job.ParameterUrgent] != "" {
		return w.urgentRests
	}
	return w.rests
}

// workOf leaves out the rest of a job that a wrong clock has dated after wall, which could otherwise last for years.
func workOf(v *control.View, wall int64) map[work]workState {
	all := map[work]workState{}
	for _, x := range v.Xactions() {
		k, ok := Lookup(x.Kind)
		if !ok || k.Way == job.Fleet {
			continue
		}
		w, rest := work{x.Kind, x.Scope}, time.Duration(0)
		shared := k.Way == job.Partitioned && x.Scope == control.XactionScope{}
		switch {
		case shared && !job.Automatic(x):
			continue
		case x.State == control.XactionFailed && k.Continuous:
			rest = automaticGap
		case x.State == control.XactionAborted, x.State == control.XactionFailed && !shared:
			rest = RestAfter
		case shared: // a target whose part failed rests by itself, and the others go on
			rest = automaticGap
		case x.State == control.XactionCompleted && k.Window > 0: // a job within the window would be a duplicate
			rest = k.Window + time.Millisecond
		}
		if x.Ended-wall > rest.Milliseconds() {
			rest = 0
		}
		state := all[w]
		if state.taken = state.taken || !x.State.Finished(); rest > 0 && x.State.Finished() {
			state.rests = max(state.rests, x.Ended+rest.Milliseconds())
			if x.State == control.XactionFailed {
				rest = min(rest, urgentRest)
			} else if x.State == control.XactionCompleted && !shared {
				rest = min(rest, urgentGap)
			}
			state.urgentRests = max(state.urgentRests, x.Ended+rest.Milliseconds())
		}
		all[w] = state
	}
	return all
}

// begin makes a job of the most urgent candidate that somebody can do at once: what waits needs no place in the register.
func (s *Scheduler) begin(wall int64, v *control.View, p *pool) control.Command {
	var best *Candidate
	var scope control.XactionScope
	var full []string // kinds that no runner has room for, whatever the bucket
	known := workOf(v, wall)
	for c := range s.candidates(v) {
		if best != nil && byUrgency(c, best) >= 0 || c.Scope.Target == 0 && slices.Contains(full, c.Kind) {
			continue
		}
		k, ok := Lookup(c.Kind)
		if !ok {
			continue
		}
		w := workFor(k, c)
		if state := known[w]; state.taken || wall < state.restsUntil(c) {
			continue
		}
		if k.Way != job.Partitioned {
			r := p.choose(k, &control.Xaction{Kind: c.Kind, Scope: c.Scope})
			if r == nil && c.Scope.Target == 0 && c.Scope.Bucket != 0 && k.Batch == 1 {
				full = append(full, c.Kind)
			}
			if r == nil {
				continue
			}
		}
		best, scope = c, w.scope
	}
	if best == nil {
		return nil
	}
	x := control.Xaction{ID: s.nextID(), Kind: best.Kind, Scope: scope, Parameters: maps.Clone(best.Parameters), Created: wall}
	return control.XactionCreate{Xaction: x}
}
