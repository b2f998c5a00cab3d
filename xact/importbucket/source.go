package importbucket

import (
	"cmp"
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/xact/job"
	"github.com/ais/ais/xact/remote"
)

// source is the remote bucket.
type source struct {
	Needs
	env       *job.Env
	at        remote.Location
	versioned bool
	locks     bool
	detailed  bool // its listing shows tags and locks
	noTags    bool // they cannot be read, so an import neither copies nor changes them
	noLocks   bool // likewise
}

func (s *source) connect(ctx context.Context) (remote.Bucket, error) {
	c, err := s.Remote(ctx, s.at.Remote)
	return c.Bucket(s.at.Bucket), err
}

// survey finds out what the source has, and what of it can be read.
func (s *source) survey(ctx context.Context) (remote.Survey, error) {
	b, err := s.connect(ctx)
	if err != nil {
		return remote.Survey{}, err
	}
	found, err := b.Survey(ctx, s.at.Prefix)
	s.versioned = found.Versioned
	s.locks = found.Lock != ""
	s.detailed = found.Detailed
	s.noTags = found.NoTags
	s.noLocks = found.NoLocks
	return found, err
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
