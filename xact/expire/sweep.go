package expire

import (
	"context"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/lifecycle"
	"github.com/ais/ais/target/retain"
	"github.com/ais/ais/xact/job"
)

// sweep applies the rules of one bucket.
type sweep struct {
	Needs
	env     *job.Env
	task    *job.Task
	scan    *job.Scan
	rules   *lifecycle.Configuration
	now     time.Time
	sources *sources   // nil unless the bucket is paired
	other   *otherSite // nil unless it replicates in both directions, or in a ring

	searches []*tagSearch // one for each rule with tags

	// A version is judged once the next one is known, because a rule may ask whether it is the only one of its key.
	held       *ais.ListEntry
	facts      lifecycle.Version // of held
	successor  ais.VersionID     // the next newer version of held, unless that is current
	noncurrent int               // versions of its key so far that are known not to be current
	// due is deleted only up to the last finished key, so that the listing never continues from a deleted version.
	due []deletion
}

// deletion is what a rule wants of one version.
type deletion struct {
	request   *ais.DeleteRequest
	size      int64
	successor *ais.VersionID // the version that has made it noncurrent, or nil
}

func (s *sweep) run(ctx context.Context) error {
	if s.scan.After == "" {
		if err := s.scan.Uploads(ctx, func(u *ais.Upload) error { return s.abort(ctx, u) }); err != nil {
			return err
		}
	}
	s.searches = newTagSearches(s.rules)
	prefixes := s.rules.Prefixes()
	if archives(s.scan.Bucket) {
		prefixes = s.rules.ArchivePrefixes()
	}
	for _, prefix := range prefixes {
		err := s.scan.Versions(ctx, prefix, func(page []ais.ListEntry, last bool) (string, error) { return s.page(ctx, page, last) })
		if err != nil {
			return err
		}
	}
	return nil
}

func (s *sweep) abort(ctx context.Context, u *ais.Upload) error {
	if s.rules.Aborts(u.Name, u.InitiatedUnix, s.now) == nil {
		return nil
	}
	return abortUpload(ctx, s.env, s.task, s.scan.Bucket, u)
}

// page judges the versions of a page, deletes those of finished keys, and returns the last finished key.
func (s *sweep) page(ctx context.Context, entries []ais.ListEntry, last bool) (finished string, err error) {
	ready := 0 // how many of s.due belong to finished keys
	for i := range entries {
		e := &entries[i]
		next := lifecycle.Version{Name: e.Name, Size: e.Size, ModifiedUnix: e.ModifiedUnix, DeleteMarker: e.DeleteMarker, Current: true, Sole: true}
		sameKey := s.held != nil && s.held.Name == e.Name
		if sameKey {
			s.facts.Sole, next.Current, next.Sole = false, false, false
			// A version that was written during the listing can follow an older null version.
			next.SucceededUnix = max(s.facts.ModifiedUnix, e.ModifiedUnix)
			next.Newer = s.noncurrent
			if i > 0 || !s.mayBeCurrent(e) {
				s.noncurrent++
			}
		} else {
			s.noncurrent = 0
		}
		if s.held != nil {
			if err := s.judge(ctx); err != nil {
				return "", err
			}
			s.successor = s.held.Version
			if !sameKey {
				finished, ready = s.held.Name, len(s.due)
			}
		}
		s.held, s.facts = e, next
	}
	if last && s.held != nil {
		if err := s.judge(ctx); err != nil {
			return "", err
		}
		finished, ready, s.held = s.held.Name, len(s.due), nil
	}
	if err := s.remove(ctx, ready); err != nil {
		return "", err
	}
	return finished, nil
}

// mayBeCurrent reports whether the first entry of a page may have taken the place of the held version of its key. A listing
// begins a key again if its last page has ended at a null version that was deleted since.
func (s *sweep) mayBeCurrent(e *ais.ListEntry) bool {
	return s.facts.Current && s.held.Version.IsNull() && e.ModifiedUnix > s.held.ModifiedUnix
}

// judge adds the held version to s.due if a rule expires it, and otherwise applies the transitions.
func (s *sweep) judge(ctx context.Context) error {
	e, b := s.held, s.scan.Bucket
	needed, err := s.needsTags(ctx)
	if err != nil {
		return err
	}
	if needed {
		a, err := s.attributes(ctx, s.env, s.task, b, e)
		if ais.IsKind(err, ais.NotFound) {
			return nil
		}
		if err != nil {
			return err
		}
		s.facts.Tags = a.Tags
	}
	r := &ais.DeleteRequest{Bucket: b, Name: e.Name}
	switch verdict, _ := s.rules.Judge(&s.facts, s.now); verdict {
	case lifecycle.Keep:
		return s.transition(ctx)
	case lifecycle.Remove:
		if s.retained() {
			return s.transition(ctx)
		}
		r.Version = new(e.Version)
		r.Noncurrent = !s.facts.Current // a client may delete the newer versions meanwhile
	}
	// Without an id of its own, the version may be replaced after the listing. The condition also has the home order
	// a delete marker directly above this version.
	if r.Version == nil || r.Version.IsNull() {
		r.Condition = s.unchanged()
	}
	if s.sources != nil {
		if theirs, err := s.sources.expire(ctx, e); err != nil || theirs {
			return err
		}
	}
	d := deletion{request: r, size: e.Size}
	if !s.facts.Current {
		d.successor = new(s.successor)
	}
	s.due = append(s.due, d)
	return nil
}

// retained reports whether the home would refuse to delete the held version.
func (s *sweep) retained() bool {
	v := retain.Version{ID: s.held.Version, Marker: s.held.DeleteMarker, Oldest: s.facts.Sole}
	if !s.facts.Current {
		v.Next = &retain.Successor{ID: s.successor, ModifiedUnix: s.facts.SucceededUnix}
	}
	return retained(s.scan.Bucket, v, s.now)
}

// unchanged returns the condition that no write has replaced the held version.
func (s *sweep) unchanged() ais.Condition {
	e := s.held
	c := ais.Condition{IfSize: new(e.Size), IfModifiedTime: e.ModifiedUnix / 1000}
	switch {
	case !e.DeleteMarker:
		c.IfMatch = []ais.ETag{e.ETag}
	case s.facts.Current: // it can be due within the second in which it was made
		c.IfNewest = &ais.Newest{Version: e.Version, ModifiedUnix: e.ModifiedUnix}
	}
	return c
}

// remove deletes the first count of s.due.
func (s *sweep) remove(ctx context.Context, count int) error {
	due := s.due[:count]
	s.due = s.due[count:]
	if s.other != nil {
		due = s.other.confirm(ctx, due)
	}
	for batch := range slices.Chunk(due, ais.ListLimitMax) {
		if rollsBack(s.env.State.View(), s.scan.Bucket.ID) {
			return nil
		}
		requests := make([]*ais.DeleteRequest, len(batch))
		for i, d := range batch {
			requests[i] = d.request
		}
		for i, o := range s.env.Objects.DeleteFor(ctx, s.task.Pass(), requests) {
			if err := account(s.task, requests[i].Name, batch[i].size, o.Err); err != nil {
				return err
			}
		}
	}
	return nil
}

// account records the outcome of one delete. It returns an error that the next delete would meet too.
func account(t *job.Task, key string, size int64, err error) error {
	switch {
	case err == nil:
		t.Done(1, size)
	case job.General(err):
		return err
	case ais.IsKind(err, ais.Precondition), ais.IsKind(err, ais.NotFound), ais.IsKind(err, ais.Denied):
		// Overwritten, gone, locked or retained: the next pass decides again.
	default:
		t.Leave(key, err)
	}
	return nil
}
