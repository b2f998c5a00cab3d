package archive

import (
	"cmp"
	"context"
	"errors"

	"github.com/ais/ais"
	steps "github.com/ais/ais/internal/lifecycle/archivestate"
	"github.com/ais/ais/xact/job"
	"github.com/ais/ais/xact/remote"
)

// sweepBatch is how many unused copies are deleted after one call of checkSafe.
const sweepBatch = 256

// errShared marks an archive that has the token of another cluster.
var errShared = errors.New("another cluster uses the archive")

// sweep is one pass over an archive.
type sweep struct {
	cleaner
	store  *store
	bucket *ais.Bucket // nil if no bucket uses the archive
	unused []garbage
	kept   bool // the remote has refused to delete a copy
}

// garbage is an unused copy, or an unfinished upload of one.
type garbage struct {
	copy   remoteCopy
	upload string
	size   int64
}

// sweep deletes the copies in an archive to which no version of b refers. It leaves objects that are not copies.
func (c cleaner) sweep(ctx context.Context, location string, b *ais.Bucket) error {
	store, err := c.openStore(ctx, location)
	if err != nil {
		return err
	}
	s := &sweep{cleaner: c, store: store, bucket: b}
	if err := s.checkSafe(ctx); err != nil {
		return err
	}
	prefix := store.at.Prefix + "/"
	for e, err := range store.remote.List(ctx, remote.Query{Prefix: prefix}) {
		if err != nil {
			return err
		}
		if err := s.examine(ctx, e.Key, garbage{size: e.Size}); err != nil {
			return err
		}
	}
	for u, err := range store.remote.Uploads(ctx, prefix) {
		if err != nil {
			return cmp.Or(s.flush(ctx), err)
		}
		if err := s.examine(ctx, u.Key, garbage{upload: u.ID}); err != nil {
			return err
		}
	}
	if err := s.flush(ctx); err != nil || b != nil {
		return err
	}
	if s.kept {
		return ais.Errorf(ais.Precondition, "the remote has refused to delete some copies") // so the archive is not forgotten
	}
	return store.removeTokens(ctx)
}

func (s *sweep) examine(ctx context.Context, path string, g garbage) (err error) {
	s.task.Pulse()
	var ours bool
	if g.copy, ours = s.store.parse(path); !ours {
		return nil
	}
	if s.bucket != nil {
		used, err := s.used(ctx, path, g.copy)
		if err != nil && !job.General(err) && !ofRemote(err) {
			s.task.Leave(path, err)
			return nil
		}
		if err != nil || used {
			return err
		}
	}
	if s.unused = append(s.unused, g); len(s.unused) < sweepBatch {
		return nil
	}
	return s.flush(ctx)
}

// used reports whether a copy may still be needed. A version gets its locator before the upload begins, and never gets the
// same one twice, so a copy that is unused once stays so.
func (s *sweep) used(ctx context.Context, path string, c remoteCopy) (_ bool, err error) {
	if c.key == "" {
		if c.key, err = s.store.longKey(ctx, path); remote.VerdictOf(err) == remote.Absent {
			return true, nil // an unfinished upload has no readable metadata
		} else if err != nil || c.key == "" {
			return true, err
		}
	}
	r, err := s.env.Objects.Open(ctx, s.bucket, c.key, &c.version)
	if steps.Overtaken(err) {
		return false, nil
	}
	if err != nil {
		return true, err
	}
	a := r.Object().Attributes.Archive
	return a != nil && a.Locator == c.locator, r.Close()
}

// checkSafe refuses to go on if a copy without a stub may be needed, by this cluster or by another.
func (s *sweep) checkSafe(ctx context.Context) error {
	if err := s.checkIntact(); err != nil {
		return err
	}
	shared, err := s.Tokens.check(ctx, s.env, s.store, s.bucket, 0)
	switch {
	case !shared:
		return err
	case s.bucket == nil:
		return ais.Errorf(ais.Precondition, "%w %s, so its copies stay: delete them on the remote once nobody needs them", errShared, s.store.at)
	}
	return ais.Errorf(ais.Precondition, "the cleanup is suspended, because %w %s: stop the cluster that is a copy, then run 'ais start %s %s --force' on the other",
		errShared, s.store.at, CleanName, s.bucket.Name)
}

// checkIntact refuses to go on after a loss of data, when a missing stub no longer proves a deletion.
func (s *sweep) checkIntact() error {
	if s.bucket == nil {
		return nil
	}
	b, err := s.env.Bucket(s.bucket.ID)
	if err != nil || b.ArchiveIntact(s.env.State.View().Map().Generation()) {
		return err
	}
	return ais.Errorf(ais.Precondition, "the cleanup is suspended, because bucket %q may have lost objects whose last copy is in %s, or another cluster uses that archive: save what you need, then run 'ais start %s %s --force'",
		b.Name, s.store.at, CleanName, b.Name)
}

// flush deletes what was found. A loss is recorded before it takes effect, so the targets that answered know of it.
func (s *sweep) flush(ctx context.Context) error {
	if len(s.unused) == 0 {
		return nil
	}
	if err := s.agree(ctx); err != nil {
		return err
	}
	if err := s.checkSafe(ctx); err != nil {
		return err
	}
	for _, g := range s.unused {
		var err error
		if g.upload == "" {
			err = s.store.remove(ctx, g.copy)
		} else {
			err = s.store.remote.Abort(ctx, s.store.path(g.copy), g.upload)
		}
		switch {
		case remote.VerdictOf(err) == remote.Bad:
			s.task.Leave(s.store.path(g.copy), err)
			s.kept = true
		case err != nil:
			return err
		default:
			s.task.Done(1, g.size)
		}
	}
	s.unused = s.unused[:0]
	return nil
}
