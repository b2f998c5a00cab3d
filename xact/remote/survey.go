package remote

import (
	"context"
	"errors"
	"fmt"

	"github.com/ais/ais"
)

const (
	surveyedMax = 1000 // entries of a listing
	askedMax    = 8    // objects; a bucket policy may deny single ones
)

// Survey is what can be read of a bucket. Only the rights to list it and to get its objects are required.
type Survey struct {
	Empty     bool   // it lists nothing
	Versioned bool   // it has versions, and they can be read
	Lock      string // its object lock as a value for ais.PropertyObjectLock, or ""
	Detailed  bool   // its listing shows tags and locks
	HidesKeys bool   // see Bucket.HidesKeys

	UnknownLock string // the parts of its default retention that Lock lacks

	// The bucket may have these, but they cannot be read. S3 then hides that an object has tags or a lock.
	NoVersions, NoTags, NoLocks bool
}

// Omissions says what an import cannot copy.
func (s Survey) Omissions() (texts []string) {
	if s.NoVersions {
		texts = append(texts, "only current objects are copied: older versions need s3:ListBucketVersions and s3:GetObjectVersion, at a store that lists them as S3 does")
	}
	if s.NoTags {
		texts = append(texts, "tags are not copied: they need s3:GetObjectTagging and s3:GetObjectVersionTagging")
	}
	if s.NoLocks && s.Versioned {
		texts = append(texts, "locks are not copied: they need s3:GetBucketObjectLockConfiguration, s3:GetObjectRetention and s3:GetObjectLegalHold")
	}
	if s.UnknownLock != "" {
		texts = append(texts, fmt.Sprintf("%.100s in the default retention is not copied: ais has no event holds or other such locks, "+
			"so a version that has one gets a legal hold, and new objects get neither", s.UnknownLock))
	}
	return texts
}

// Survey finds out what can be read of the keys with a prefix.
func (b Bucket) Survey(ctx context.Context, prefix string) (s Survey, err error) {
	defer func() { s.HidesKeys = b.HidesKeys() }()
	entries, err := b.surveyVersions(ctx, prefix, &s)
	if err != nil {
		return s, err
	}
	if !s.Versioned {
		entries, err = b.firstEntries(ctx, Query{Prefix: prefix})
	}
	if err != nil {
		return s, err
	}
	s.Empty = len(entries) == 0
	objects := firstObjects(entries)
	s.Detailed = len(objects) > 0 && objects[0].Header != nil
	if s.NoTags, err = b.deniesTags(ctx, objects); err != nil || !s.Versioned {
		s.NoLocks = s.NoVersions
		return s, err
	}
	s.Lock, s.UnknownLock, err = b.objectLock(ctx)
	if denied(err) {
		s.NoLocks = true
		return s, nil
	}
	return s, err
}

// surveyVersions sets Versioned or NoVersions if the bucket may have versions. It returns the first ones in the former case.
func (b Bucket) surveyVersions(ctx context.Context, prefix string, s *Survey) ([]Entry, error) {
	enabled, err := b.versioned(ctx)
	hidden := denied(err)
	if !enabled && !hidden {
		return nil, err
	}
	if b.client.dialect.google.Load() { // its generations come oldest first, and have no delete markers
		s.NoVersions = true
		return nil, nil
	}
	entries, err := b.firstEntries(ctx, Query{Prefix: prefix, Versions: true})
	switch {
	case len(entries) == 0 && (denied(err) || ais.NounOf(err) == NounUnsupported): // on a later page it is a fault
		s.NoVersions = true
		return nil, nil
	case err != nil:
		return nil, err
	case hidden && !hasVersionIDs(entries):
		s.NoVersions = len(entries) == surveyedMax // later keys may have some
		return nil, nil
	}
	s.NoVersions, err = b.deniesVersions(ctx, firstObjects(entries))
	s.Versioned = !s.NoVersions
	return entries, err
}

func (b Bucket) firstEntries(ctx context.Context, q Query) (entries []Entry, _ error) {
	q.Details = true
	for e, err := range b.List(ctx, q) {
		if err != nil {
			return entries, err
		}
		entries = append(entries, e)
		enough := len(firstObjects(entries)) == askedMax && (!q.Versions || hasVersionIDs(entries))
		if enough || len(entries) == surveyedMax {
			break
		}
	}
	return entries, nil
}

func hasVersionIDs(entries []Entry) bool {
	for _, e := range entries {
		if e.Version != "" && e.Version != "null" {
			return true
		}
	}
	return false
}

// firstObjects returns the current versions of the first keys that are not deleted.
func firstObjects(entries []Entry) (objects []Entry) {
	for i := 0; i < len(entries) && len(objects) < askedMax; i++ {
		if !entries[i].Marker && (i == 0 || entries[i].Key != entries[i-1].Key) {
			objects = append(objects, entries[i])
		}
	}
	return objects
}

// deniesVersions reports whether an object can be read, but not by its version id.
func (b Bucket) deniesVersions(ctx context.Context, objects []Entry) (bool, error) {
	return denies(objects, func(e Entry) error {
		_, err := b.Stat(ctx, e.Key, Read{Version: e.Version})
		return err
	}, func(e Entry) error {
		_, err := b.Stat(ctx, e.Key, Read{})
		return err
	})
}

// deniesTags reports whether an object can be read, but not its tags.
func (b Bucket) deniesTags(ctx context.Context, objects []Entry) (bool, error) {
	return denies(objects, func(e Entry) error {
		_, err := b.Tags(ctx, e.Key, e.Version)
		return err
	}, func(e Entry) error {
		_, err := b.Stat(ctx, e.Key, Read{Version: e.Version})
		return err
	})
}

// denies reports whether a request is denied for an object that a simpler one can read, and succeeds for none.
func denies(objects []Entry, request, simpler func(Entry) error) (found bool, _ error) {
	for _, e := range objects {
		err := request(e)
		if ais.NounOf(err) == NounDenied {
			err = simpler(e)
			found = found || err == nil
		} else if err == nil || ais.NounOf(err) == NounUnsupported {
			return false, nil
		}
		if verdict := VerdictOf(err); err != nil && verdict != Bad && verdict != Absent {
			return false, err
		}
	}
	return found, nil
}

// denied reports whether valid keys lack the permission for a request about the bucket.
func denied(err error) bool {
	f, failed := errors.AsType[*failure](err)
	return failed && !errors.As(err, new(exchangeError)) && judge(&request{}, f).finding == denial(&request{})
}
