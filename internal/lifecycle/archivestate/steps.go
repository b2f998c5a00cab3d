package archivestate

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"strings"
	"time"

	"github.com/ais/ais"
)

// The storage classes whose objects must be restored before they are read.
const (
	Glacier     = "GLACIER"
	DeepArchive = "DEEP_ARCHIVE"
)

// IsClass reports whether a storage class is one of the archive classes.
func IsClass(class string) bool { return class == Glacier || class == DeepArchive }

// DaysMax is the longest restore.
const DaysMax = 36500

// ErrUnchanged ends a step that has nothing to do, so that nothing is written.
var ErrUnchanged = errors.New("the archive state is unchanged")

// Step returns the next archive state of a version, or nil if it is to have none. a is a copy of the present state, and
// zero for a resident version.
type Step func(o *ais.Object, a ais.Archive) (*ais.Archive, error)

// Change is an ais.AmendRequest.Change.
func (s Step) Change(o *ais.Object) (ais.Attributes, error) {
	attributes, before := o.Attributes, ais.Archive{}
	if attributes.Archive != nil {
		before = *attributes.Archive
	}
	next, err := s(o, before)
	switch {
	case err != nil:
		return attributes, err
	case next == nil && attributes.Archive == nil, next != nil && *next == before:
		return attributes, ErrUnchanged
	case next == nil:
		return attributes.Unarchived(), nil
	case next.IsStub():
		attributes.StorageClass = next.Class
	}
	attributes.Archive = next
	return attributes, nil
}

// Then runs two steps as one write.
func (s Step) Then(next Step) Step {
	return func(o *ais.Object, a ais.Archive) (*ais.Archive, error) {
		between, err := s(o, a)
		if err != nil {
			return nil, err
		}
		return next(o, *between)
	}
}

// Of restricts a step to the version that the caller has seen. An overwrite reuses the null version id, but not Created.
func (s Step) Of(seen *ais.Object) Step {
	return func(o *ais.Object, a ais.Archive) (*ais.Archive, error) {
		if o.Created != seen.Created {
			return nil, refuse("%q was overwritten meanwhile", o.Name)
		}
		return s(o, a)
	}
}

func refuse(format string, args ...any) error {
	return ais.NounErrorf(ais.Precondition, ais.NounArchived, format, args...)
}

// Overtaken reports whether a step failed because the version is gone, or no longer in the state that the step needs.
func Overtaken(err error) bool {
	noun := ais.NounOf(err)
	return noun == ais.NounArchived || ais.IsKind(err, ais.NotFound) && (noun == ais.NounObject || noun == ais.NounVersion || noun == ais.NounMarker)
}

// accepts refuses to move a version towards the archive unless the bucket has one that stays.
func accepts(b *ais.Bucket, o *ais.Object) error {
	switch {
	case b.Archive() == "":
		return refuse("bucket %q has no archive: set one with 'ais bucket props %s archive=…'", b.Name, b.Name)
	case b.ArchiveClosing():
		return refuse("the archive of bucket %q is being removed", b.Name)
	case o.Size == 0:
		return refuse("%q is empty, so there is nothing to archive", o.Name)
	}
	return nil
}

// Request queues a resident version for the archive, or a restored one for its release.
func Request(b *ais.Bucket, class string) Step {
	return func(o *ais.Object, a ais.Archive) (*ais.Archive, error) {
		if a.State == 0 || a.State == ais.ArchiveRestored || a.State == ais.ArchiveCopied {
			a.State, a.Class, a.Error = ais.ArchivePending, cmp.Or(a.Class, class), ""
		}
		return &a, accepts(b, o)
	}
}

// Begin records where a pending version is about to be uploaded, so that the cleanup leaves that copy alone.
func Begin(b *ais.Bucket, locator string) Step {
	return func(o *ais.Object, a ais.Archive) (*ais.Archive, error) {
		if a.State != ais.ArchivePending {
			return nil, refuse("%q is %s, not pending", o.Name, a.State)
		}
		a.Store, a.Locator, a.SHA256 = b.Archive(), locator, [sha256.Size]byte{}
		return &a, accepts(b, o)
	}
}

// Copied records a copy that was read back, and whose hash equals that of the stored bytes. In an archive that ais manages,
// it must be the copy that Begin recorded last.
func Copied(b *ais.Bucket, locator string, sum [sha256.Size]byte) Step {
	return func(o *ais.Object, a ais.Archive) (*ais.Archive, error) {
		switch {
		case a.IsStub():
			return nil, refuse("%q is released already", o.Name)
		case b.Archive() != ais.ArchiveExternal && (a.State != ais.ArchivePending || a.Locator != locator):
			return nil, refuse("%q no longer waits for this copy", o.Name)
		}
		a.State, a.Class, a.Store, a.Locator, a.SHA256 = ais.ArchiveCopied, cmp.Or(a.Class, Glacier), b.Archive(), locator, sum
		return &a, accepts(b, o)
	}
}

// Release drops the content of a version whose verified copy has this locator.
func Release(b *ais.Bucket, locator string) Step {
	return func(o *ais.Object, a ais.Archive) (*ais.Archive, error) {
		if err := accepts(b, o); err != nil {
			return nil, err
		}
		if !a.Verified() || a.Locator != locator || a.Store != b.Archive() {
			return nil, refuse("%q has no verified copy with this locator", o.Name)
		}
		if !a.IsStub() {
			a.State, a.RestoreDays, a.ExpiryUnix, a.Error = ais.ArchiveReleased, 0, 0, ""
		}
		return &a, nil
	}
}

// failedBefore begins the error of a failed stub while it is restored again, so that Cancel does not forget the damage.
const failedBefore = "before this restore: "

// Restore queues a stub for staging, or sets a new expiry if the content is in the cluster again.
func Restore(days uint32, now time.Time) Step {
	return func(o *ais.Object, a ais.Archive) (*ais.Archive, error) {
		switch {
		case a.State == ais.ArchiveRestoring:
		case a.State == ais.ArchiveFailed:
			a.State, a.RestoreDays, a.Error = ais.ArchiveRestoring, days, shorten(failedBefore+a.Error)
		case a.IsStub():
			a.State, a.RestoreDays, a.Error = ais.ArchiveRestoring, days, ""
		case a.State == ais.ArchiveRestored, a.Verified() && o.Attributes.StorageClass == a.Class:
			a.State, a.RestoreDays, a.ExpiryUnix, a.Error = ais.ArchiveRestored, days, expiry(days, now), ""
		default:
			return nil, refuse("%q is not archived, and can be read as it is", o.Name)
		}
		return &a, nil
	}
}

// Cancel withdraws a restore whose content has not arrived. It leaves any other stub as it is.
func Cancel(b *ais.Bucket) Step {
	return func(o *ais.Object, a ais.Archive) (*ais.Archive, error) {
		switch {
		case a.State == ais.ArchiveRestored:
			return nil, refuse("%q is restored already: release it with 'ais archive add'", o.Name)
		case !a.IsStub():
			return nil, refuse("%q is not archived, so it has no restore to cancel", o.Name)
		case b.ArchiveClosing():
			return nil, refuse("the archive of bucket %q is being removed, which restores every object", b.Name)
		case a.State == ais.ArchiveRestoring && strings.HasPrefix(a.Error, failedBefore):
			a.State, a.RestoreDays, a.Error = ais.ArchiveFailed, 0, a.Error[len(failedBefore):]
		case a.State == ais.ArchiveRestoring:
			a.State, a.RestoreDays, a.Error = ais.ArchiveReleased, 0, ""
		}
		return &a, nil
	}
}

// Awaited refuses a version whose restore was canceled.
func Awaited(o *ais.Object, a ais.Archive) (*ais.Archive, error) {
	if a.State != ais.ArchiveRestoring {
		return nil, refuse("%q no longer waits for a restore", o.Name)
	}
	return &a, nil
}

// expiry is the first midnight UTC after so many days, as in S3.
func expiry(days uint32, now time.Time) int64 {
	return now.UTC().Truncate(24*time.Hour).AddDate(0, 0, int(days)+1).Unix()
}

// Staged ends a stub; the request carries the content. now is called when the content has arrived.
func Staged(now func() time.Time) Step {
	return func(o *ais.Object, a ais.Archive) (*ais.Archive, error) {
		if !a.IsStub() {
			return nil, refuse("the content of %q is in the cluster already", o.Name)
		}
		a.State, a.ExpiryUnix, a.Error = ais.ArchiveRestored, expiry(max(a.RestoreDays, 1), now()), ""
		return &a, nil
	}
}

// Fail records that the copy of a stub is missing or damaged, which ends its restore. The stub keeps its locator, so a restore can
// be tried again.
func Fail(locator, reason string) Step {
	return func(o *ais.Object, a ais.Archive) (*ais.Archive, error) {
		if !a.IsStub() || a.Locator != locator {
			return nil, refuse("%q is not a stub with this locator", o.Name)
		}
		a.State, a.Error = ais.ArchiveFailed, shorten(reason)
		return &a, nil
	}
}

func shorten(reason string) string {
	return strings.ToValidUTF8(reason[:min(len(reason), ais.ArchiveErrorMax)], "")
}

// Note records why a version that waits for a job could not be moved. It keeps waiting.
func Note(reason string) Step {
	return func(_ *ais.Object, a ais.Archive) (*ais.Archive, error) {
		if a.State != ais.ArchivePending && a.State != ais.ArchiveRestoring || strings.HasPrefix(a.Error, failedBefore) {
			return nil, ErrUnchanged
		}
		a.Error = shorten(reason)
		return &a, nil
	}
}

// Intact undoes Fail, after the copy was verified again.
func Intact(locator string) Step {
	return func(_ *ais.Object, a ais.Archive) (*ais.Archive, error) {
		if a.State != ais.ArchiveFailed || a.Locator != locator {
			return nil, ErrUnchanged
		}
		a.State, a.RestoreDays, a.Error = ais.ArchiveReleased, 0, ""
		return &a, nil
	}
}

// Renew is Begin for a restored version whose copy is bad. The restore goes on, and cannot end in a release without a new copy.
func Renew(b *ais.Bucket, locator string) Step {
	return func(o *ais.Object, a ais.Archive) (*ais.Archive, error) {
		if a.State != ais.ArchiveRestored {
			return nil, refuse("%q is %s, not restored", o.Name, a.State)
		}
		a.Store, a.Locator, a.SHA256 = b.Archive(), locator, [sha256.Size]byte{}
		return &a, accepts(b, o)
	}
}

// Renewed records that the copy which Renew has begun was read back and verified.
func Renewed(locator string, sum [sha256.Size]byte) Step {
	return func(o *ais.Object, a ais.Archive) (*ais.Archive, error) {
		if a.State != ais.ArchiveRestored || a.Locator != locator {
			return nil, refuse("%q no longer waits for this copy", o.Name)
		}
		a.SHA256 = sum
		return &a, nil
	}
}

// Expire ends a restore whose time is over. A copy that ais manages is verified again before the release.
func Expire(b *ais.Bucket, now time.Time) Step {
	return func(o *ais.Object, a ais.Archive) (*ais.Archive, error) {
		switch {
		case a.State != ais.ArchiveRestored || now.Unix() < a.ExpiryUnix:
			return nil, ErrUnchanged
		case b.Archive() == ais.ArchiveExternal:
			return Release(b, a.Locator)(o, a)
		}
		return Request(b, a.Class)(o, a)
	}
}

// Recall moves a version away from an archive that is being removed: it queues a stub for staging, and makes any other
// version resident.
func Recall(_ *ais.Object, a ais.Archive) (*ais.Archive, error) {
	if !a.IsStub() {
		return nil, nil
	}
	if a.State == ais.ArchiveReleased {
		a.State = ais.ArchiveRestoring
	}
	return &a, nil
}

// Hash returns the SHA-256 of a version's stored bytes.
func Hash(ctx context.Context, r ais.ObjectReader) ([sha256.Size]byte, error) {
	hash := sha256.New()
	err := r.WriteRange(ctx, hash, 0, r.Object().Size)
	return [sha256.Size]byte(hash.Sum(nil)), err
}
