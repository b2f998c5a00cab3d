package bulk

import (
	"context"
	"slices"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/xact/cutoff"
	"github.com/ais/ais/xact/job"
)

// beforeAllWrites as ais.CopyRequest.Before keeps every object of the destination.
const beforeAllWrites = 1

var errChanged = ais.Errorf(ais.Precondition, "it was changed during the copy, so it keeps its old name too")

// transfer copies or renames one key. It is safe to repeat.
func (s *step) transfer(ctx context.Context, key string) error {
	renames := s.parameters[parameterAction] == Rename
	as := s.parameters[parameterToPrefix] + strings.TrimPrefix(key, s.parameters[job.ParameterPrefix])
	if as == "" { // the marker of a folder whose contents go to the top of a bucket
		return ais.Errorf(ais.NotFound, "it has no new name")
	}
	source, err := s.allowTransfer(ctx, key, as, renames)
	if err != nil {
		return err
	}
	if err := s.copy(ctx, key, source, as); err != nil || !renames {
		return err
	}
	return s.deleteCopied(ctx, key, source)
}

// allowTransfer returns the object to copy. It refuses beforehand what would fail halfway.
func (s *step) allowTransfer(ctx context.Context, key, as string, renames bool) (*ais.Object, error) {
	if err := ais.CheckName(as); err != nil {
		return nil, err
	}
	if s.to.ID == s.from.ID && strings.HasPrefix(as, s.parameters[job.ParameterPrefix]) {
		return nil, ais.Errorf(ais.Invalid, "its new name %q is in the old folder", as)
	}
	source, err := s.starter.Stat(ctx, s.parameters, s.from, key)
	if err != nil {
		return nil, err
	}
	if renames && !cutoff.Of(s.task.Job).Includes(s.from, source) {
		return nil, cutoff.ErrLater
	}
	if err := s.starter.AllowCopy(ctx, s.parameters, s.from, key, source, s.to, as); err != nil {
		return nil, err
	}
	if err := s.checkNullVersion(ctx, s.to, as); err != nil || !renames {
		return source, err
	}
	if err := s.starter.AllowDelete(ctx, s.parameters, s.from, key); err != nil {
		return nil, err
	}
	return source, s.checkNullVersion(ctx, s.from, key)
}

// checkNullVersion protects a noncurrent null version, which any write or delete replaces while versioning is suspended.
func (s *step) checkNullVersion(ctx context.Context, b *ais.Bucket, key string) error {
	if b.Versioning != ais.VersioningSuspended {
		return nil
	}
	null, err := s.stat(ctx, b, key, &ais.VersionID{})
	if null != nil && !null.DeleteMarker && !null.Latest {
		return ais.Errorf(ais.Precondition, "versioning is suspended, so an older version of %q would be lost", key)
	}
	return err
}

func (s *step) copy(ctx context.Context, key string, source *ais.Object, as string) error {
	if err := s.env.Transfer(ctx, s.task, source.Size); err != nil {
		return err
	}
	request := &ais.CopyRequest{From: s.from, To: s.to, Names: []string{key}, As: []string{as}, Before: beforeAllWrites}
	outcome := s.env.Objects.CopyFor(ctx, s.task.Pass(), request, func(_, _ int64) { s.task.Pulse() })[0]
	if outcome.Err != nil || outcome.Copied {
		return outcome.Err
	}
	found, err := s.stat(ctx, s.to, as, nil)
	switch {
	case err != nil:
		return err
	case found == nil || found.DeleteMarker: // the source or the obstacle has just been deleted
		return ais.Errorf(ais.Unavailable, "%q changed during the copy", key)
	case s.isEarlierCopy(found, source):
		return nil
	}
	return ais.Errorf(ais.Exists, "%q exists", as)
}

// isEarlierCopy recognizes the work of a run that ended before its checkpoint.
func (s *step) isEarlierCopy(found, source *ais.Object) bool {
	a, b := &found.Attributes, &source.Attributes
	sameContent := found.Size == source.Size && a.ETag == b.ETag
	sameMetadata := a.ContentType == b.ContentType && slices.Equal(a.User, b.User) && slices.Equal(a.Tags, b.Tags)
	return sameContent && sameMetadata && found.ModifiedUnix >= max(s.task.Job.Created, source.ModifiedUnix)
}

// deleteCopied deletes a key unless it has changed since before the copy. The second look finds any change during
// the copy, also one of the tags. The condition covers the moment after it.
func (s *step) deleteCopied(ctx context.Context, key string, copied *ais.Object) error {
	current, err := s.starter.Stat(ctx, s.parameters, s.from, key)
	if err != nil {
		return err
	}
	if !s.isSame(current, copied) {
		return errChanged
	}
	unchanged := ais.Condition{IfMatch: []ais.ETag{copied.Attributes.ETag}, IfModifiedTime: copied.ModifiedUnix / 1000}
	if !s.from.Cached() {
		unchanged.IfNotAfter = copied.Modified
	}
	err = s.env.Objects.DeleteFor(ctx, s.task.Pass(), []*ais.DeleteRequest{{Bucket: s.from, Name: key, Condition: unchanged}})[0].Err
	if ais.IsKind(err, ais.Precondition) && !job.General(err) {
		return errChanged
	}
	return err
}

// isSame reports whether an object has not changed. In a cached bucket its stamps do so as soon as the copy has read it.
func (s *step) isSame(now, then *ais.Object) bool {
	if !s.from.Cached() {
		return now.Modified == then.Modified
	}
	a, b := &now.Attributes, &then.Attributes
	return now.ModifiedUnix == then.ModifiedUnix && a.ETag == b.ETag && slices.Equal(a.Tags, b.Tags)
}

// stat needs no permission, and returns nil for what does not exist.
func (s *step) stat(ctx context.Context, b *ais.Bucket, key string, v *ais.VersionID) (*ais.Object, error) {
	r, err := s.env.Objects.Open(ctx, b, key, v)
	if isMissing(err) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	return new(*r.Object()), r.Close()
}
