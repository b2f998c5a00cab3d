package volume

import (
	"bytes"
	"cmp"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/redundancy/siteorder"
	"github.com/ais/ais/internal/storage/kv"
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
func (s *Store) noncurrentBelow(r kv.Reader, bucket ais.BucketID, name string, stamp ais.Stamp) (row, bool, error) {
	lower := append(versionKey(nil, bucket, name, stamp), 0)
	return s.edgeRow(r, lower, successor(versionPrefix(nil, bucket, name)), kv.Iterator.First)
}

// versionAbove finds the oldest version or delete marker that was created after a stamp.
func (s *Store) versionAbove(r kv.Reader, bucket ais.BucketID, name string, stamp ais.Stamp) (row, bool, error) {
	x, found, err := s.edgeRow(r, versionPrefix(nil, bucket, name), versionKey(nil, bucket, name, stamp), kv.Iterator.Last)
	if err != nil || found {
		return x, found, err
	}
	current, found, err := s.rowAt(r, currentKey(nil, bucket, name))
	return current, found && stamp.Less(current.Created), err
}

// edgeRow reads the row at one end of a range of keys.
func (s *Store) edgeRow(r kv.Reader, lower, upper []byte, end func(kv.Iterator) bool) (x row, found bool, err error) {
	it, err := r.NewIter(lower, upper)
	if err != nil {
		return x, false, s.indexError(err)
	}
	found = end(it)
	if found {
		x, err = decodeRow(it.Value())
	}
	return x, found, cmp.Or(err, s.indexError(it.Close()))
}

// Around returns the versions and delete markers of the key that were created just before and just after a stamp.
func (t *Tx) Around(created ais.Stamp) (h siteorder.History, err error) {
	snap := t.s.db.NewSnapshot()
	below, found, errBelow := t.s.versionBelow(snap, t.bucket, t.name, created)
	if found {
		h.Set(below.record())
	}
	above, found, errAbove := t.s.versionAbove(snap, t.bucket, t.name, created)
	if found {
		h.Set(above.record())
	}
	return h, t.s.readError(cmp.Or(errBelow, errAbove, t.s.indexError(snap.Close())))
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
