package volume

import (
	"bytes"
	"cmp"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/kv"
	"github.com/ais/ais/internal/siteorder"
	"github.com/ais/ais/mountpath/volume/internal/vacancy"
)

// lookupAt finds the newest version of a key below a cut. A delete marker counts as no object.
func (s *Store) lookupAt(bucket ais.BucketID, name string, cut ais.Cut) (row, error) {
	x, found, err := s.newestBelow(bucket, name, cut)
	if err != nil {
		return row{}, s.readError(err)
	}
	if !found || x.Kind == rowMarker {
		return row{}, ais.NounErrorf(ais.NotFound, ais.NounObject, "no object %q", name)
	}
	return x, nil
}

// newestBelow is versionBelow for the present index. A version moves between two rows when a newer one comes or goes, so
// both must be read at one moment. That takes a snapshot of the index, which bypasses the row cache, unless a current
// version above the cut has stayed meanwhile and so kept all older ones in place.
func (s *Store) newestBelow(bucket ais.BucketID, name string, cut ais.Cut) (row, bool, error) {
	key := currentKey(nil, bucket, name)
	before, hasCurrent, err := s.rowAt(s.db, key)
	if err != nil || hasCurrent && cut.Follows(before.version()) {
		return before, hasCurrent, err
	}
	if hasCurrent {
		x, found, errOlder := s.noncurrentBelow(s.db, bucket, name, cut.Stamp())
		after, stayed, err := s.rowAt(s.db, key)
		if err != nil || stayed && after.version() == before.version() {
			return x, found, cmp.Or(err, errOlder)
		}
	}
	snap := s.db.NewSnapshot()
	x, found, err := s.versionBelow(snap, bucket, name, cut.Stamp())
	return x, found, cmp.Or(err, s.indexError(snap.Close()))
}

// versionBelow finds the newest version or delete marker that was created before a stamp.
func (s *Store) versionBelow(r kv.Reader, bucket ais.BucketID, name string, stamp ais.Stamp) (row, bool, error) {
	current, found, err := s.rowAt(r, currentKey(nil, bucket, name))
	if err != nil || found && current.Created.Less(stamp) {
		return current, found, err
	}
	return s.noncurrentBelow(r, bucket, name, stamp)
}

// noncurrentBelow is versionBelow without the current version.
func (ix *index) noncurrentBelow(r kv.Reader, bucket ais.BucketID, name string, stamp ais.Stamp) (x row, found bool, err error) {
	lower := append(versionKey(nil, bucket, name, stamp), 0)
	it, err := ix.openVersions(r, lower, successor(versionPrefix(nil, bucket, name)))
	if err != nil {
		return x, false, ix.indexError(err)
	}
	found = it.First()
	if found {
		x, err = decodeRow(it.Value())
	}
	return x, found, cmp.Or(err, ix.indexError(it.Close()))
}

// versionCursor is a kv.Iterator or a vacancy.Cursor.
type versionCursor interface {
	First() bool
	Next() bool
	Value() []byte
	Close() error
}

// openVersions opens a range of noncurrent versions. In the present index it skips those that were deleted.
func (ix *index) openVersions(r kv.Reader, lower, upper []byte) (versionCursor, error) {
	if r == kv.Reader(ix.db) {
		return ix.gaps.Open(ix.db, lower, upper)
	}
	return r.NewIter(lower, upper)
}

// neighbors finds the versions or delete markers that were created just before and just after a stamp. A row that does
// not exist is zero. Its cursors skip the versions that a purge has left behind on either side.
func (ix *index) neighbors(bucket ais.BucketID, name string, stamp ais.Stamp) (below, above row, err error) {
	key, prefix := currentKey(nil, bucket, name), versionPrefix(nil, bucket, name)
	current, older, err := ix.gaps.OpenPair(ix.db, vacancy.Range{Lower: key, Upper: append(bytes.Clone(key), 0)},
		vacancy.Range{Lower: prefix, Upper: successor(bytes.Clone(prefix))})
	if err != nil {
		return below, above, ix.indexError(err)
	}
	take := func(c *vacancy.Cursor, found bool) (x row) {
		failed := ix.indexError(c.Error())
		if found {
			x, failed = decodeRow(c.Value())
		}
		err = cmp.Or(err, failed)
		return x
	}
	at := versionKey(nil, bucket, name, stamp)
	above = take(older, older.SeekLT(at))
	below = take(older, older.SeekGE(append(at, 0)))
	switch newest := take(current, current.First()); {
	case newest.Created.IsZero():
	case newest.Created.Less(stamp):
		below = newest
	case stamp.Less(newest.Created) && above.Created.IsZero():
		above = newest
	}
	return below, above, cmp.Or(err, ix.indexError(current.Close()), ix.indexError(older.Close()))
}

// Around returns the versions and delete markers of the key that were created just before and just after a stamp.
func (t *Tx) Around(created ais.Stamp) (h siteorder.History, err error) {
	below, above, err := t.s.neighbors(t.bucket, t.name, created)
	for _, x := range []row{below, above} {
		if !x.Created.IsZero() {
			h.Set(x.record())
		}
	}
	return h, t.s.readError(err)
}

// fillAt is versionWalk.fill for a listing of the keys as they were at a cut.
func (w *versionWalk) fillAt(cut ais.Cut) error {
	r := w.r
	for {
		name, _, err := w.next()
		if name == nil {
			return err
		}
		if len(w.page.Entries) == r.Limit || w.seeks > seeksMax {
			w.page.Truncated = true
			w.page.Next = w.page.Entries[len(w.page.Entries)-1].Name
			return nil
		}
		name = bytes.Clone(name)
		e, shown, err := w.takeAt(name, cut)
		if err != nil {
			return err
		}
		prefix, folded := w.commonPrefix(name)
		switch {
		case shown && folded:
			if !w.fold(prefix) {
				return nil
			}
		case shown:
			w.page.Entries = append(w.page.Entries, e)
		case w.sieve.spent(name, r):
			w.page.Truncated = true
			w.page.Next = string(name)
			return nil
		}
	}
}

// takeAt moves behind all versions of the next key, and returns what a listing at a cut shows of it.
func (w *versionWalk) takeAt(name []byte, cut ais.Cut) (e ais.ListEntry, shown bool, err error) {
	key := string(name)
	found := false
	take := func(value []byte) {
		e, err = listEntry(value)
		found = err != nil || cut.Follows(e.Version)
		if found && err == nil && !e.DeleteMarker {
			shown, err = w.sieve.shows(name, value)
		}
	}
	if w.cur.Valid() && bytes.Equal(w.cur.Key()[len(w.curBase):], name) {
		take(w.cur.Value())
		w.cur.Next()
	}
	versions := versionPrefix(nil, w.r.Bucket.ID, key)
	inside := func() bool { return w.ver.Valid() && bytes.HasPrefix(w.ver.Key(), versions) }
	if !found && inside() {
		w.ver.SeekGE(versionKey(nil, w.r.Bucket.ID, key, cut.Stamp()))
		if inside() {
			take(w.ver.Value())
		}
	}
	if inside() {
		w.ver.SeekGE(successor(versions))
	}
	if !found || e.DeleteMarker {
		w.sieve.skips++
	}
	e.Name = key
	return e, shown, err
}
