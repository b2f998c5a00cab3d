package expire

import (
	"context"
	"errors"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/lifecycle"
	"github.com/ais/ais/internal/lifecycle/archivestate"
	"github.com/ais/ais/xact/job"
	"github.com/ais/ais/xact/replicate"
)

// archives reports whether transitions act on a bucket. Without an archive they do not, whatever its rules say.
func archives(b *ais.Bucket) bool { return b.Archive() != "" && !b.ArchiveClosing() && inUse(b) }

// transition queues the held version for the archive if a rule wants that. The archive job or an agent moves it.
func (s *sweep) transition(ctx context.Context) error {
	e, b := s.held, s.scan.Bucket
	class := s.archiveClass(s.rules, &s.facts)
	if class == "" {
		return nil
	}
	return s.apply(ctx, s.task, b, e, func(o *ais.Object, a ais.Archive) (*ais.Archive, error) {
		if a.State != 0 || o.ModifiedUnix != e.ModifiedUnix || o.Attributes.ETag != e.ETag {
			return nil, archivestate.ErrUnchanged // on its way already, or overwritten since the listing
		}
		if o.Latest && !s.facts.Current {
			return nil, archivestate.ErrUnchanged // it has become current since the listing
		}
		if !replicate.Passed(s.env.State.View(), b, o) {
			return nil, archivestate.ErrUnchanged // a stub cannot be replicated, so the next pass decides again
		}
		return archivestate.Request(b, class)(o, a)
	})
}

// archiveClass returns the class to which rules move the held version, given its facts, or "".
func (s *sweep) archiveClass(rules *lifecycle.Configuration, facts *lifecycle.Version) string {
	b := s.scan.Bucket
	if !archives(b) || archivestate.IsClass(s.held.StorageClass) {
		return ""
	}
	minSize := int64(lifecycle.SmallObject)
	if b.Properties[lifecycle.SizeProperty] != "" {
		minSize = 0
	}
	return rules.Archives(facts, minSize, s.now)
}

// endRestores releases the restored versions whose time is over.
func (n Needs) endRestores(ctx context.Context, env *job.Env, t *job.Task, b *ais.Bucket, now time.Time) error {
	return job.EachArchived(ctx, env, b, ais.ArchiveRestored, func(e *ais.ListEntry) error {
		return n.apply(ctx, t, b, e, archivestate.Expire(b, now))
	})
}

func (n Needs) apply(ctx context.Context, t *job.Task, b *ais.Bucket, e *ais.ListEntry, step archivestate.Step) error {
	t.Pulse()
	_, err := n.Store.Amend(ctx, &ais.AmendRequest{Bucket: b, Name: e.Name, Version: &e.Version, Change: step.Change})
	switch {
	case err == nil:
		t.Done(1, 0)
	case errors.Is(err, archivestate.ErrUnchanged), archivestate.Overtaken(err):
	case job.General(err):
		return err
	default:
		t.Leave(e.Name, err)
	}
	return nil
}
