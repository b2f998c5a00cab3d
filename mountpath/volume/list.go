package volume

import (
	"bytes"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/listmerge"
	"github.com/ais/ais/mountpath/volume/internal/vacancy"
)

// seeksMax bounds the seeks over common prefixes in one page, so that a page costs about the same
// whatever lies in the bucket. A page cut by it is Truncated.
const seeksMax = 4096

// skipsMax bounds the names that one page looks at and does not show, because they lie in slots that are not
// asked for. A page cut by it is Truncated, and may be empty; Next is then the last name looked at.
const skipsMax = 16384

// entriesAtFirst is the room with which a page begins: about the share of one disk among many.
const entriesAtFirst = 128

// sieve says which names a list shows: those in slots that keep wants, and of slots that are being emptied only
// what lies above their floor.
type sieve struct {
	s      *Store
	bucket ais.BucketID
	keep   func(ais.Slot) bool
	drops  bool
	skips  int
}

// newSieve must come before the look at the index: what is being emptied then is not shown, even if it has gone
// meanwhile.
func (s *Store) newSieve(bucket ais.BucketID, keep func(ais.Slot) bool) *sieve {
	return &sieve{s: s, bucket: bucket, keep: keep, drops: s.drops.left.Load() > 0}
}

// open reports whether all names are shown.
func (v *sieve) open() bool { return v.keep == nil && !v.drops }

// shows reports whether the entry of a name with this row is shown; one that is not is counted.
func (v *sieve) shows(name, value []byte) (bool, error) {
	if v.open() {
		return true, nil
	}
	slot := v.s.opt.Slot(v.bucket, string(name))
	if v.keep != nil && !v.keep(slot) {
		v.skips++
		return false, nil
	}
	if !v.drops {
		return true, nil
	}
	// Whether the slot is still being emptied does not matter: the list may look at rows that have gone meanwhile.
	x, err := decodeRow(value)
	if err != nil {
		return false, err
	}
	if v.s.facts.GivenUp(slot, v.bucket, x.LSN) { // not the floor of the name: its successor may be newer than this iterator
		v.skips++
		return false, nil
	}
	return true, nil
}

// spent reports whether a page has looked at as many names as it may, the last of them this one. A name that
// is a common prefix does not end a page: the next one would begin behind all that it folds.
func (v *sieve) spent(name []byte, r *ais.ListRequest) bool {
	return v.skips >= skipsMax && (r.Delimiter == "" || !isCommonPrefix(string(name), r))
}

// List gives one page of a bucket in name order: of the names in slots that keep accepts, nil: of all.
func (s *Store) List(r *ais.ListRequest, keep func(ais.Slot) bool) (*ais.ListPage, error) {
	if err := s.enter(); err != nil {
		return nil, err
	}
	defer s.leave()
	if r.Limit <= 0 {
		return &ais.ListPage{}, nil
	}
	if r.Tags != nil && r.Tags.OfArchive() {
		return s.listArchived(r, keep)
	}
	if r.Tags != nil {
		return s.listTagged(r, keep)
	}
	if r.Versions || !r.At.IsZero() {
		return s.listVersions(r, keep)
	}
	base := appendBucket(nil, spaceCurrent, r.Bucket.ID)
	lower := append(bytes.Clone(base), r.Prefix...)
	upper := successor(bytes.Clone(lower))
	if r.After >= r.Prefix && r.After != "" {
		lower = startAfter(bytes.Clone(base), r)
		if lower == nil {
			return &ais.ListPage{}, nil
		}
	}
	v := s.newSieve(r.Bucket.ID, keep)
	it, err := s.gaps.Open(s.db, lower, upper)
	if err != nil {
		return nil, s.readError(s.indexError(err))
	}
	page, err := fillPage(it, len(base), base, r, v)
	if e := it.Close(); err == nil && e != nil {
		err = s.indexError(e)
	}
	return page, s.readError(err)
}

// startAfter gives the first key that a page after r.After may have: nil if there is none.
func startAfter(base []byte, r *ais.ListRequest) []byte {
	if isCommonPrefix(r.After, r) {
		return successor(append(base, r.After...))
	}
	return append(append(base, r.After...), 0)
}

// isCommonPrefix reports whether a list would fold names into this one.
func isCommonPrefix(name string, r *ais.ListRequest) bool {
	rest, ok := strings.CutPrefix(name, r.Prefix)
	if !ok || r.Delimiter == "" {
		return false
	}
	i := strings.Index(rest, r.Delimiter)
	return i >= 0 && i+len(r.Delimiter) == len(rest)
}

// fillPage walks the current rows of a bucket. Names of a page share one string.
func fillPage(it *vacancy.Cursor, skip int, base []byte, r *ais.ListRequest, v *sieve) (*ais.ListPage, error) {
	page := &ais.ListPage{}
	var names []byte
	ends := make([]int, 0, min(r.Limit, 1000))
	seeks := 0
	seek := make([]byte, 0, 256)
	valid := it.First()
	if valid {
		page.Entries = make([]ais.ListEntry, 0, min(r.Limit, entriesAtFirst))
	}
	for valid {
		name := it.Key()[skip:]
		if len(page.Entries) == r.Limit || seeks > seeksMax {
			page.Truncated = true
			break
		}
		if !v.open() {
			shown, err := v.shows(name, it.Value())
			if err != nil {
				return nil, err
			}
			if !shown {
				if v.spent(name, r) {
					page.Truncated, page.Next = true, string(name)
					break
				}
				valid = it.Next()
				continue
			}
		}
		if r.Delimiter != "" {
			if i := bytes.Index(name[len(r.Prefix):], []byte(r.Delimiter)); i >= 0 {
				prefix := name[:len(r.Prefix)+i+len(r.Delimiter)]
				names = append(names, prefix...)
				ends = append(ends, len(names))
				page.Entries = append(page.Entries, ais.ListEntry{IsPrefix: true})
				seek = append(append(seek[:0], base...), prefix...)
				next := successor(seek)
				if next == nil {
					break
				}
				seeks++
				valid = it.SeekGE(next)
				continue
			}
		}
		e, err := listEntry(it.Value())
		if err != nil {
			return nil, err
		}
		names = append(names, name...)
		ends = append(ends, len(names))
		page.Entries = append(page.Entries, e)
		valid = it.Next()
	}
	if err := it.Error(); err != nil {
		return nil, ais.Errorf(ais.Internal, "list: %w", err)
	}
	all, from := string(names), 0
	for i := range page.Entries {
		page.Entries[i].Name = all[from:ends[i]]
		from = ends[i]
	}
	if n := len(page.Entries); page.Truncated && page.Next == "" && n > 0 {
		page.Next = page.Entries[n-1].Name
	}
	return page, nil
}

// listEntry decodes what a listing shows of a row.
func listEntry(v []byte) (ais.ListEntry, error) {
	r, err := decodeRow(v)
	if err != nil {
		return ais.ListEntry{}, err
	}
	return entryOf(&r), nil
}

func entryOf(r *row) ais.ListEntry {
	return ais.ListEntry{DeleteMarker: r.Kind == rowMarker, Latest: true, Version: r.version(), Size: r.Size, Saved: r.Saved,
		ModifiedUnix: r.ModifiedUnix, ETag: r.ETag, Checksum: r.Checksum, Composite: r.Composite, StorageClass: r.StorageClass}
}

// listVersions walks current rows and noncurrent versions side by side: within a name newest first.
func (s *Store) listVersions(r *ais.ListRequest, keep func(ais.Slot) bool) (*ais.ListPage, error) {
	w := &versionWalk{s: s, r: r, sieve: s.newSieve(r.Bucket.ID, keep), curBase: appendBucket(nil, spaceCurrent, r.Bucket.ID), verBase: appendBucket(nil, spaceVersion, r.Bucket.ID)}
	if err := w.open(); err != nil {
		return nil, s.readError(err)
	}
	err := w.start()
	switch {
	case err != nil:
	case r.At.IsZero():
		err = w.fill()
	default:
		err = w.fillAt(r.At)
	}
	for _, it := range []*vacancy.Cursor{w.cur, w.ver} {
		if e := it.Error(); err == nil && e != nil {
			err = s.indexError(e)
		}
		if e := it.Close(); err == nil && e != nil {
			err = s.indexError(e)
		}
	}
	if err != nil {
		return nil, s.readError(err)
	}
	return &w.page, nil
}

type versionWalk struct {
	s                *Store
	r                *ais.ListRequest
	sieve            *sieve
	curBase, verBase []byte
	cur, ver         *vacancy.Cursor
	page             ais.ListPage
	seeks            int
}

func (w *versionWalk) open() (err error) {
	under := func(prefix []byte) vacancy.Range {
		return vacancy.Range{Lower: prefix, Upper: successor(bytes.Clone(prefix))}
	}
	w.cur, w.ver, err = w.s.gaps.OpenPair(w.s.db, under(currentKey(nil, w.r.Bucket.ID, w.r.Prefix)), under(escapedFrom(w.verBase, w.r.Prefix)))
	return w.s.indexError(err)
}

// start moves to the beginning of the page.
func (w *versionWalk) start() error {
	r := w.r
	if r.After == "" || r.After < r.Prefix {
		w.seek(r.Prefix)
		return nil
	}
	// A common prefix has no versions to go on in: callers that hand back what ended a page name one.
	if r.AfterVersion != nil && !isCommonPrefix(r.After, r) {
		return w.seekVersion(r.After, *r.AfterVersion)
	}
	key := startAfter(bytes.Clone(w.curBase), r)
	if key == nil {
		key = successor(bytes.Clone(w.curBase))
	}
	w.cur.SeekGE(key)
	if key := startAfter(nil, r); key == nil {
		w.ver.SeekGE(successor(bytes.Clone(w.verBase)))
	} else {
		w.ver.SeekGE(escapedFrom(w.verBase, string(key)))
	}
	return nil
}

func (w *versionWalk) seek(name string) {
	w.cur.SeekGE(append(bytes.Clone(w.curBase), name...))
	w.ver.SeekGE(escapedFrom(w.verBase, name))
}

// seekVersion goes behind one version of a name.
func (w *versionWalk) seekVersion(name string, v ais.VersionID) error {
	x, at, cur, hasCur, err := w.s.find(w.s.db, nil, w.r.Bucket.ID, name, v)
	if err != nil {
		return err
	}
	created := ais.Stamp(v)
	// Pages name a position in place of null, but a client may send null. If that version is gone it counts as the oldest, which it was unless
	// versioning has been suspended. A client that got the newer ones again would take them for older ones.
	if at == asCurrent || at == asVersion {
		created = x.Created
	}
	if hasCur && cur.Created.Less(created) {
		w.cur.SeekGE(append(bytes.Clone(w.curBase), name...))
	} else {
		w.cur.SeekGE(append(append(bytes.Clone(w.curBase), name...), 0))
	}
	w.ver.SeekGE(append(versionKey(nil, w.r.Bucket.ID, name, created), 0))
	return nil
}

func (w *versionWalk) fill() error {
	r := w.r
	shown := "" // the name whose newest version has been shown
	if r.AfterVersion != nil {
		shown = r.After
	}
	var position ais.VersionID // after the last entry
	for {
		name, it, err := w.next()
		if name == nil {
			return err
		}
		if len(w.page.Entries) == r.Limit || w.seeks > seeksMax {
			w.page.Truncated = true
			if n := len(w.page.Entries); n > 0 {
				w.page.Next = w.page.Entries[n-1].Name
				w.page.NextVersion = position
			}
			return nil
		}
		if !w.sieve.open() {
			shown, err := w.sieve.shows(name, it.Value())
			if err != nil {
				return err
			}
			if !shown {
				if w.sieve.spent(name, r) {
					w.page.Truncated, w.page.Next, w.page.NextVersion = true, string(name), listmerge.EndOfKey()
					return nil
				}
				if it == w.ver { // behind all its versions: a page must not end among them
					it.SeekGE(successor(versionPrefix(nil, r.Bucket.ID, string(name))))
				} else {
					it.Next()
				}
				continue
			}
		}
		if prefix, folded := w.commonPrefix(name); folded {
			if !w.fold(prefix) {
				return nil
			}
			position = ais.NullVersion
			continue
		}
		x, err := decodeRow(it.Value())
		if err != nil {
			return err
		}
		position = ais.VersionID(x.Created)
		e := entryOf(&x)
		e.Name = string(name)
		e.Latest = e.Name != shown
		shown = e.Name
		w.page.Entries = append(w.page.Entries, e)
		it.Next()
	}
}

// next returns the name of the next row, and the cursor that is at it. The name is nil at the end and after an error.
func (w *versionWalk) next() (name []byte, at *vacancy.Cursor, err error) {
	if w.ver.Valid() {
		var ok bool
		if name, _, ok = cutEscaped(w.ver.Key()[len(w.verBase):]); !ok {
			return nil, nil, ais.Errorf(ais.Corrupt, "cannot decode version key %x", w.ver.Key())
		}
	}
	current := func() []byte { return w.cur.Key()[len(w.curBase):] }
	if w.r.Noncurrent && name == nil {
		return nil, nil, nil
	}
	if w.r.Noncurrent && w.cur.Valid() && bytes.Compare(current(), name) < 0 {
		w.cur.SeekGE(append(bytes.Clone(w.curBase), name...))
	}
	if w.cur.Valid() && (name == nil || bytes.Compare(current(), name) <= 0) {
		return current(), w.cur, nil
	}
	return name, w.ver, nil
}

// commonPrefix returns the entry into which the listing folds a name, if there is one.
func (w *versionWalk) commonPrefix(name []byte) (string, bool) {
	r := w.r
	i := bytes.Index(name[len(r.Prefix):], []byte(r.Delimiter))
	if r.Delimiter == "" || i < 0 {
		return "", false
	}
	return string(name[:len(r.Prefix)+i+len(r.Delimiter)]), true
}

// fold shows a common prefix and moves behind its names. It reports whether any name can follow.
func (w *versionWalk) fold(prefix string) bool {
	w.page.Entries = append(w.page.Entries, ais.ListEntry{Name: prefix, IsPrefix: true})
	next := successor([]byte(prefix))
	if next == nil {
		return false
	}
	w.seeks++
	w.seek(string(next))
	return true
}
