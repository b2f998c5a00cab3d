package clusterstore

import (
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/xact/job"
)

const (
	// batchMax is how many names go to a home in one message, and batchBytes after how many bytes of names it
	// ends.
	batchMax   = 1000
	batchBytes = 2 << 20
	// deleteWorkers is how many deletes of one message are under way at once at their home: they share syncs.
	deleteWorkers = 64
)

// Delete deletes at the home of the name.
func (s *Store) Delete(ctx context.Context, r *ais.DeleteRequest) (ais.DeleteResult, error) {
	if home, err := s.home(s.config.Cluster.Map(), r.Bucket, r.Name); err == nil && home == s.config.Self && s.config.Own != nil {
		return s.config.Own.Delete(ctx, r) // whoever has sent the request here sees to the rest
	}
	o := s.DeleteAll(ctx, []*ais.DeleteRequest{r})[0]
	return o.Result, o.Err
}

// DeleteAll deletes many names of one bucket, each at its home, and says of each what became of it: kind
// Unavailable if that is not known. If a name is there twice, the order is not set.
func (s *Store) DeleteAll(ctx context.Context, requests []*ais.DeleteRequest) []ais.DeleteOutcome {
	return s.deleteAll(ctx, nil, requests)
}

// DeleteFor is DeleteAll for a job: whoever has a newer token of it refuses, with kind Precondition.
func (s *Store) DeleteFor(ctx context.Context, p job.Pass, requests []*ais.DeleteRequest) []ais.DeleteOutcome {
	return s.deleteAll(ctx, &p, requests)
}

func (s *Store) deleteAll(ctx context.Context, p *job.Pass, requests []*ais.DeleteRequest) []ais.DeleteOutcome {
	done := make([]ais.DeleteOutcome, len(requests))
	left := make([]int, len(requests))
	for i := range left {
		left[i] = i
	}
	w := wait{s: s}
	defer w.end()
	attempts := newAttempts(requests, s.config.Stamp != nil)
	for len(left) > 0 {
		changed := s.config.Cluster.Changed()
		s.deleteOnce(ctx, s.config.Cluster.Map(), p, attempts, left, done)
		left = slices.DeleteFunc(left, func(i int) bool { return attempts.final(i, &done[i]) })
		if len(left) > 0 && !w.again(ctx, changed) {
			break
		}
	}
	for _, i := range left {
		done[i].Err = ais.Errorf(ais.Unavailable, "no node is serving this key at the moment: %w", done[i].Err)
	}
	return done
}

// batch is names that go to one home.
type batch struct {
	home  ais.NodeID
	which []int
	bytes int
}

// batches divides requests among their homes; those without one have their outcome.
func (s *Store) batches(m *cmap.Map, requests []*ais.DeleteRequest, left []int, done []ais.DeleteOutcome) []*batch {
	var all []*batch
	open := map[ais.NodeID]*batch{}
	for _, i := range left {
		r := requests[i]
		home, err := s.home(m, r.Bucket, r.Name)
		if err != nil {
			done[i].Err = unsent{err}
			continue
		}
		if home != s.config.Self && (r.Noncurrent || r.Freeing || r.Condition.IfNewest != nil) { // no message carries these
			done[i].Err = ais.Errorf(ais.Precondition, "the home of %q has moved to node %s", r.Name, home)
			continue
		}
		b := open[home]
		if b == nil || len(b.which) == batchMax || b.bytes > batchBytes {
			b = &batch{home: home}
			open[home], all = b, append(all, b)
		}
		b.which = append(b.which, i)
		b.bytes += len(r.Name)
	}
	return all
}

// deleteOnce asks each home once.
func (s *Store) deleteOnce(ctx context.Context, m *cmap.Map, p *job.Pass, a *attempts, left []int, done []ais.DeleteOutcome) {
	flow.All(flow.Unlimited, s.batches(m, a.next, left, done), func(_ int, b *batch) {
		var before ais.Stamp
		var err error
		if a.repeats {
			before, err = s.config.Stamp(ctx, b.home, m.Version())
		}
		mine := make([]*ais.DeleteRequest, len(b.which))
		for k, i := range b.which {
			if mine[k] = a.next[i]; err != nil {
				done[i].Err = unsent{err}
			} else if !a.unknown[i] {
				a.before[i] = before
			}
		}
		if err != nil {
			return
		}
		for k, o := range s.deleteAt(ctx, b.home, p, mine) {
			done[b.which[k]] = o
		}
	})
}

func (s *Store) deleteAt(ctx context.Context, home ais.NodeID, p *job.Pass, requests []*ais.DeleteRequest) []ais.DeleteOutcome {
	var outcomes []ais.DeleteOutcome
	var err error
	if home == s.config.Self {
		err = s.guarded(ctx, p, func(ctx context.Context) { outcomes = s.deleteHere(ctx, requests) })
	} else {
		outcomes, err = s.callDelete(ctx, home, p, requests)
	}
	if err == nil {
		return outcomes
	}
	outcomes = make([]ais.DeleteOutcome, len(requests))
	for i := range outcomes {
		outcomes[i].Err = err
	}
	return outcomes
}

// guarded does something for a job, if its runner may; without a job it just does it.
func (s *Store) guarded(ctx context.Context, p *job.Pass, do func(context.Context)) error {
	if p == nil {
		do(ctx)
		return nil
	}
	under, leave, err := s.config.Guard.Enter(ctx, *p)
	if err != nil {
		return err
	}
	defer leave()
	do(under)
	return nil
}

func (s *Store) callDelete(ctx context.Context, home ais.NodeID, p *job.Pass, requests []*ais.DeleteRequest) (outcomes []ais.DeleteOutcome, err error) {
	if q := (deletion{requests: requests}); p != nil {
		outcomes, err = deleteForCall.Call(ctx, caller{s}, home, forJob[deletion]{*p, q})
	} else {
		outcomes, err = s.sendDeletes(ctx, home, q)
	}
	if err == nil && len(outcomes) != len(requests) {
		err = ais.Errorf(ais.Internal, "node %s returned %d results for %d keys", home, len(outcomes), len(requests))
	}
	return outcomes, err
}

// deleteHere deletes what this node is the home of.
func (s *Store) deleteHere(ctx context.Context, requests []*ais.DeleteRequest) []ais.DeleteOutcome {
	return flow.Map(len(requests), deleteWorkers, func(i int) (o ais.DeleteOutcome) {
		if s.config.Own == nil {
			return ais.DeleteOutcome{Err: ais.Errorf(ais.StaleMap, "this node is not a target and stores no objects")}
		}
		o.Result, o.Err = s.config.Own.Delete(ctx, requests[i])
		return o
	})
}

// Abort ends an open upload at the home of its name.
func (s *Store) Abort(ctx context.Context, b *ais.Bucket, name string, id ais.WriteID) error {
	return s.abort(ctx, nil, b, name, id)
}

// AbortFor is Abort for a job: whoever has a newer token of it refuses, with kind Precondition.
func (s *Store) AbortFor(ctx context.Context, p job.Pass, b *ais.Bucket, name string, id ais.WriteID) error {
	return s.abort(ctx, &p, b, name, id)
}

func (s *Store) abort(ctx context.Context, p *job.Pass, b *ais.Bucket, name string, id ais.WriteID) error {
	w := wait{s: s}
	defer w.end()
	for {
		changed := s.config.Cluster.Changed()
		again, err := s.abortOnce(ctx, p, b, name, id)
		switch {
		case !again:
			return err
		case !w.again(ctx, changed):
			return ais.Errorf(ais.Unavailable, "no node is serving this key at the moment: %w", err)
		}
	}
}

// abortOnce also reports whether to try again. If another home has applied an interrupted attempt, the next gets NotFound.
func (s *Store) abortOnce(ctx context.Context, p *job.Pass, b *ais.Bucket, name string, id ais.WriteID) (again bool, err error) {
	home, err := s.home(s.config.Cluster.Map(), b, name)
	if err != nil {
		return true, err
	}
	if home == s.config.Self && s.config.Own != nil {
		refused := s.guarded(ctx, p, func(ctx context.Context) { err = s.config.Own.Abort(ctx, b, name, id) })
		if refused != nil {
			err = refused
		}
		return undone(err), err
	}
	if q := (upload{bucketRef{b.ID, b.Revision}, name, id}); p != nil {
		_, err = abortForCall.Call(ctx, caller{s}, home, forJob[upload]{*p, q})
	} else {
		_, err = abortCall.Call(ctx, caller{s}, home, q)
	}
	return passing(err), err
}
