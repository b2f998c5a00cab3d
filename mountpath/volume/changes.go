package volume

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/feed"
	"github.com/ais/ais/internal/kv"
	"github.com/ais/ais/mountpath/volume/format"
)

// The index has one change row for each entry, in the order of the change feed. It has them for all buckets, so that
// turning a feed on needs no scan.

func changeKey(b []byte, bucket ais.BucketID, p feed.Position) []byte {
	return append(appendBucket(b, spaceChange, bucket), p[:]...)
}

// appendChange appends the value of a change row: 0, or 1 and the version id, and then the key.
func appendChange(b []byte, v ais.VersionID, name string) []byte {
	if v.IsNull() {
		return append(append(b, 0), name...)
	}
	return append(append(append(b, 1), v[:]...), name...)
}

func decodeChange(k, v []byte) (e feed.Entry, err error) {
	d := decoder{b: v}
	if d.byte() != 0 {
		e.Version = ais.VersionID(d.stamp())
	}
	if d.bad || len(k) != 9+feed.PositionLen {
		return e, ais.Errorf(ais.Corrupt, "malformed change row %x", k)
	}
	e.Position, e.Name = feed.Position(k[9:]), string(d.b)
	return e, nil
}

// Changes returns up to limit entries of a bucket after a position, from the slots that keep accepts. They are of one
// moment, and come from the index alone. limit must be positive.
func (s *Store) Changes(bucket ais.BucketID, after feed.Position, limit int, keep func(ais.Slot) bool) (feed.Run, error) {
	if err := s.enter(); err != nil {
		return feed.Run{}, err
	}
	defer s.leave()
	dropping := s.drops.left.Load() > 0 // before the snapshot, as in newSieve
	snap := s.db.NewSnapshot()
	it, err := snap.NewIter(append(changeKey(nil, bucket, after), 0),
		successor(appendBucket(nil, spaceChange, bucket)))
	if err != nil {
		return feed.Run{}, s.readError(s.indexError(errors.Join(err, snap.Close())))
	}
	run := feed.Run{Through: feed.End()}
	for valid := it.First(); valid; valid = it.Next() {
		var e feed.Entry
		if e, err = decodeChange(it.Key(), it.Value()); err != nil {
			break
		}
		if !keep(e.Position.Slot()) {
			continue
		}
		if len(run.Entries) == limit {
			run.Through = run.Entries[limit-1].Position
			break
		}
		var x row
		if x, err = s.describe(snap, bucket, &e); err != nil {
			break
		}
		if !dropping || !s.facts.GivenUp(e.Position.Slot(), bucket, x.LSN) {
			run.Entries = append(run.Entries, e)
		}
	}
	return run, s.readError(errors.Join(err, s.indexError(errors.Join(it.Close(), snap.Close()))))
}

// describe completes an entry from the rows of its key, and returns the row of its version.
func (s *Store) describe(r kv.Reader, bucket ais.BucketID, e *feed.Entry) (row, error) {
	x, at, cur, hasCur, err := s.find(r, nil, bucket, e.Name, e.Version)
	if err == nil && (at == nowhere || x.Modified != e.Position.Stamp()) {
		err = s.indexError(fmt.Errorf("the change row of %q at %s has no entry", e.Name, e.Position.Stamp()))
	}
	e.Kind = rowItem(bucket, e.Name, &x).Kind.ChangeKind()
	if e.SetCurrent(nil); hasCur {
		e.SetCurrent(cur.object(bucket, e.Name))
	}
	return x, err
}

// IndexedCurrent returns what the index has of a key's current object, or nil if there is none.
func (s *Store) IndexedCurrent(bucket ais.BucketID, name string) (*ais.Object, error) {
	if err := s.enter(); err != nil {
		return nil, err
	}
	defer s.leave()
	if err := s.clear(s.opt.Slot(bucket, name)); err != nil {
		return nil, err
	}
	x, ok, err := s.rowAt(s.db, currentKey(nil, bucket, name))
	if !ok {
		return nil, s.readError(err)
	}
	return x.object(bucket, name), nil
}

// forChanges derives the change rows from the slot logs.
func forChanges(scan scanFunc, emit func(key, value []byte) error) error {
	return scan([]byte{spaceLog}, func(k, v []byte) error {
		if len(v) < 25 || v[0] != logEntry {
			return nil
		}
		bucket, version, name := decodeLogEntry(v)
		p := feed.PositionOf(ais.Stamp(k[4:]), ais.Slot(binary.BigEndian.Uint16(k[1:])))
		return emit(changeKey(nil, bucket, p), appendChange(nil, version, name))
	})
}

// indexChanges is the migration step that writes the change rows.
func (m *migration) indexChanges() error { return forChanges(m.scan, m.put) }

// checkChanges compares the change rows with the slot logs. No batch may be committed meanwhile.
func (ix *index) checkChanges() error {
	scan := func(prefix []byte, fn func(k, v []byte) error) error { return ix.forPrefix(ix.db, prefix, fn) }
	surplus := 0
	if err := scan([]byte{spaceChange}, func(_, _ []byte) error { surplus++; return nil }); err != nil {
		return err
	}
	err := forChanges(scan, func(key, want []byte) error {
		got, ok, done, err := get(ix.db, key)
		if ok {
			ok, err = bytes.Equal(got, want), done()
		}
		if surplus--; err == nil && !ok {
			return fmt.Errorf("the change row %x is missing or wrong", key)
		}
		return err
	})
	if err == nil && surplus > 0 {
		return fmt.Errorf("%d change rows have no entry", surplus)
	}
	return err
}

// retains reports whether a change feed still needs a record that is an object's tombstone.
func (s *Store) retains(m *move) bool {
	return m.rec.Type == format.TypeTombstone && !m.isUploadTomb() && s.opt.Retains != nil &&
		s.opt.Retains(m.rec.Bucket, m.rec.Modified, m.rec.Slot)
}

// retainedTombs counts the tombstones that vacuum has copied into a volume because a feed needs them, so that it does not
// take them for garbage again. The count is only in memory: after a restart they are copied once more.
type retainedTombs struct {
	mu      sync.Mutex
	buckets map[ais.BucketID]retainedOf
}

type retainedOf struct {
	bytes  int64
	newest feed.Position
}

func (r *retainedTombs) add(m *move) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.buckets == nil {
		r.buckets = map[ais.BucketID]retainedOf{}
	}
	x := r.buckets[m.rec.Bucket]
	if p := feed.PositionOf(m.rec.Modified, m.rec.Slot); x.newest.Less(p) {
		x.newest = p
	}
	x.bytes += m.to.Size
	r.buckets[m.rec.Bucket] = x
}

// split returns the bytes that are still needed, and whether any others have been released.
func (r *retainedTombs) split(o *Options) (needed int64, released bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for bucket, x := range r.buckets {
		if o.Retains(bucket, x.newest.Stamp(), x.newest.Slot()) {
			needed += x.bytes
		} else {
			released = true
		}
	}
	return needed, released
}
