package importbucket

import (
	"cmp"
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/jobs/remote"
	"github.com/ais/ais/xact/job"
)

// source is the remote bucket.
type source struct {
	Needs
	env       *job.Env
	at        remote.Location
	versioned bool
	locks     bool
	detailed  bool // its listing shows tags and locks
}

func (s *source) connect(ctx context.Context) (remote.Bucket, error) {
	c, err := s.Remote(ctx, s.at.Remote)
	return c.Bucket(s.at.Bucket), err
}

// readSettings finds out whether the source has versions and locks. It returns the value for ais.PropertyObjectLock, or "".
func (s *source) readSettings(ctx context.Context) (lock string, err error) {
	b, err := s.connect(ctx)
	if err != nil {
		return "", err
	}
	if s.versioned, err = b.Versioned(ctx); err != nil || !s.versioned {
		return "", err
	}
	lock, err = b.ObjectLock(ctx)
	s.locks = lock != ""
	return lock, err
}

// probe reports whether the source lists nothing. It also checks that tags may be read: without that permission, S3
// hides that an object has any.
func (s *source) probe(ctx context.Context) (empty bool, err error) {
	b, err := s.connect(ctx)
	if err != nil {
		return false, err
	}
	const keysMax, askedMax = 1000, 8 // a bucket policy may deny single objects
	var keys, asked int
	var denial error
	for h, err := range s.list(ctx, remote.Query{Prefix: s.at.Prefix, Versions: s.versioned}) {
		if err != nil {
			return false, err
		}
		if keys++; keys > keysMax || asked == askedMax {
			break
		}
		v := h.versions[0]
		if v.Marker {
			continue
		}
		s.detailed, asked = v.Details != "", asked+1
		switch _, err := b.Tags(ctx, h.key, v.ID); {
		case fatal(err):
			return false, err
		case ais.NounOf(err) == remote.NounDenied:
			denial = job.Refuse(ais.Denied, "the remote's keys may not read tags (they need s3:GetObjectTagging and s3:GetObjectVersionTagging): %w", err)
			if _, err := b.Stat(ctx, h.key, remote.Read{Version: v.ID}); err == nil { // otherwise the pass names this object
				return false, denial
			}
		case err == nil, ais.NounOf(err) == remote.NounUnsupported:
			return false, nil
		}
	}
	return keys == 0, denial
}

// object is one version at the source. Every read is pinned to its version id and ETag.
type object struct {
	*source
	remote remote.Bucket
	key    string
	version
}

// reply is the answer to a GET. The caller closes it.
type reply struct{ *remote.Object }

func (r *reply) close() { _ = r.Body.Close() } // it was only read

func (o *object) pinned() remote.Read { return remote.Read{Version: o.ID, ETag: o.ETag} }

func (o *object) get(ctx context.Context, read remote.Read, size int64) (*reply, error) {
	return replyOf(o.remote.GetExactly(ctx, o.key, read, size))
}

func replyOf(got *remote.Object, err error) (*reply, error) {
	if err != nil {
		return nil, listedError(err)
	}
	return &reply{got}, nil
}

// listedError is for the reads of a listed version, whose absence means that the listing is out of date.
func listedError(err error) error {
	if remote.VerdictOf(err) == remote.Absent {
		return ais.NounErrorf(ais.Precondition, remote.NounChanged, "the source lists it but does not return it: %w", err)
	}
	return err
}

// gone returns nil if the source, asked directly, confirms that it no longer has an imported version. listed says that the
// listing has other versions of the key, one of which may have taken the place of a null version.
func (s *source) gone(ctx context.Context, key string, m mark, modified int64, listed bool) error {
	version := m.versionID()
	if s.versioned {
		version = cmp.Or(version, "null")
	}
	there, err := s.peek(ctx, key, version)
	if there == nil || listed && (!m.hasETag(there.ETag) || there.Modified.Unix() != modified/1000) {
		return err
	}
	return ais.NounErrorf(ais.Precondition, remote.NounChanged, "the source has it but does not list it, so it was not deleted here")
}

// peek reads the headers of a version or of the current object, and returns nil if there is none.
func (s *source) peek(ctx context.Context, key, version string) (*remote.Object, error) {
	b, err := s.connect(ctx)
	if err != nil {
		return nil, err
	}
	there, err := b.Stat(ctx, key, remote.Read{Version: version})
	if remote.VerdictOf(err) == remote.Absent {
		return nil, nil
	}
	return there, err
}
