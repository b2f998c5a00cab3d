package volume

import (
	"bytes"
	"context"
	"errors"
	"maps"
	"time"

	"github.com/ais/ais"
)

// A migrated index lacks the tags of the versions that it had, because tags are stored only in record heads. The migration marks
// the buckets that have such versions, and a background pass reads the heads. It walks the slot logs, where an entry keeps its key
// for as long as it exists. Entries that are added meanwhile get their tag rows like any other.

const (
	backlogStep  = 256              // slot log rows per index batch
	backlogAgain = 10 * time.Second // the pause after a pass that could not read some heads
)

// backlogCursorKey is the row with the slot log key before which all tags are indexed.
func backlogCursorKey() []byte { return []byte{spaceTagCursor} }

// markTagBacklog is the migration step that marks the buckets.
func (m *migration) markTagBacklog() (err error) {
	m.s.tags.reset()
	mark := func(bucket ais.BucketID) {
		m.s.tags.setBacklog(bucket, true)
		err = errors.Join(err, m.put(appendBucket(nil, spaceTagBacklog, bucket), nil))
	}
	scanErr := errors.Join(m.s.forBuckets(spaceCurrent, mark), m.s.forBuckets(spaceVersion, mark))
	return errors.Join(err, scanErr)
}

// runTagBacklog indexes the tags of the marked buckets, and ends when none is left.
func (s *Store) runTagBacklog(ctx context.Context) {
	for {
		s.tags.mu.RLock()
		p := &backlogPass{s: s, buckets: maps.Clone(s.tags.backlog)}
		s.tags.mu.RUnlock()
		if len(p.buckets) == 0 {
			return
		}
		err := p.run(ctx)
		if ctx.Err() != nil || s.broken() != nil {
			return
		}
		if err = errors.Join(err, p.unread); err == nil {
			s.opt.Logger.Info("the tags of existing objects are indexed", "mountpath", s.opt.Mountpath)
			return
		}
		s.opt.Logger.Warn("cannot index the tags of some objects yet", "mountpath", s.opt.Mountpath, "err", err)
		select {
		case <-time.After(backlogAgain):
		case <-ctx.Done():
			return
		}
	}
}

// backlogPass is one walk over the slot logs, from the stored cursor on.
type backlogPass struct {
	s       *Store
	buckets map[ais.BucketID]bool // true until a head of the bucket could not be read
	unread  error                 // the first such failure; the stored cursor stays before it
}

func (p *backlogPass) run(ctx context.Context) error {
	s, from := p.s, []byte{spaceLog}
	err := s.forPrefix(s.db, backlogCursorKey(), func(_, v []byte) error { from = bytes.Clone(v); return nil })
	for err == nil && from != nil {
		if err = ctx.Err(); err == nil {
			from, err = p.step(from)
		}
	}
	if err != nil {
		return err
	}
	maps.DeleteFunc(p.buckets, func(_ ais.BucketID, read bool) bool { return !read })
	err = s.commitFunc(func(b *batch) error {
		for bucket := range p.buckets {
			b.key = appendBucket(b.key[:0], spaceTagBacklog, bucket)
			b.del()
		}
		return nil
	})
	if err != nil {
		return err
	}
	for bucket := range p.buckets {
		s.tags.setBacklog(bucket, false)
	}
	s.unflushed.Add(1) // so that the keeper flushes the result
	return nil
}

// step indexes the tags of some slot log rows. It returns the key of the next row, or nil at the end.
func (p *backlogPass) step(from []byte) (next []byte, err error) {
	s := p.s
	versions, next, err := p.versions(from)
	if err != nil {
		return nil, s.readError(err)
	}
	tags := make([][]ais.Pair, len(versions))
	for i := range versions {
		l := &versions[i]
		// The repair of a damaged record replaces its entry, which indexes the tags.
		if tags[i], err = s.storedTags(l); err != nil && !s.lost(l.row.Place) && (l.row.Place.Volume.Coded() || !ais.IsKind(err, ais.Corrupt)) {
			if p.buckets[l.bucket] = false; p.unread == nil {
				p.unread = err
			}
		}
	}
	s.unflushed.Add(1)
	return next, s.commitFunc(func(b *batch) error {
		for i := range versions {
			l := &versions[i]
			if len(tags[i]) == 0 {
				continue
			}
			x, at, _, _, err := s.find(b.r, nil, l.bucket, l.name, l.row.version())
			if err != nil {
				return err
			}
			if at != nowhere && x.Modified == l.row.Modified {
				b.addTags(l.bucket, l.name, &x, tags[i])
			}
		}
		if next != nil && p.unread == nil {
			b.key, b.val = append(b.key[:0], backlogCursorKey()...), append(b.val[:0], next...)
			b.set()
		}
		return nil
	})
}

// versions returns the object versions of the marked buckets among backlogStep slot log rows.
func (p *backlogPass) versions(from []byte) (versions []logged, next []byte, err error) {
	s := p.s
	it, err := s.db.NewIter(from, []byte{spaceLog + 1})
	if err != nil {
		return nil, nil, s.indexError(err)
	}
	for valid, n := it.First(), 0; valid && err == nil; valid, n = it.Next(), n+1 {
		if n == backlogStep {
			next = bytes.Clone(it.Key())
			break
		}
		var l logged
		var ok bool
		if l, ok, err = s.loggedAt(s.db, it.Value()); ok && l.kind == logEntry && l.row.live() && p.buckets[l.bucket] {
			versions = append(versions, l)
		}
	}
	return versions, next, errors.Join(err, s.indexError(it.Close()))
}

// storedTags reads the tags of a version from its record. It returns none if the version was replaced meanwhile.
func (s *Store) storedTags(l *logged) ([]ais.Pair, error) {
	head, err := s.ReadHead(l.item())
	if err != nil || head == nil {
		return nil, err
	}
	o, err := RecordObject(head)
	if err != nil {
		return nil, err
	}
	return o.Attributes.SearchTags(), nil
}
