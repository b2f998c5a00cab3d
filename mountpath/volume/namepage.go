package volume

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/kv"
)

// NamePageRequest asks for a part of what a store holds of a name. Versions are numbered by their ids, except the null
// version, which is in every page.
type NamePageRequest struct {
	Bucket ais.BucketID
	Name   string
	From   ais.Stamp // the highest id; zero begins with the newest
	Limit  int       // of numbered versions, delete markers and tombstones; at least 1
	// Uploads adds all uploads and parts. A page that has all versions has them in any case.
	Uploads bool
}

// NamePage is what a store holds of a name from one version id down.
type NamePage struct {
	Items []Item
	Rest  ais.Stamp // the highest id below the page; zero if there is none
	Above ais.Stamp // when the oldest version or delete marker above the page was created; zero if there is none
}

// NamePage reads one page of a name. Its cost does not depend on the number of versions.
func (s *Store) NamePage(r NamePageRequest) (page NamePage, err error) {
	page.Items, err = s.itemsOfName(r.Bucket, r.Name, func(snap kv.Reader) (rows []logged, err error) {
		numbered, err := s.numberedRows(snap, &r)
		if err != nil {
			return nil, err
		}
		if len(numbered) > r.Limit {
			page.Rest = numbered[r.Limit].Created
			numbered = numbered[:r.Limit]
		}
		if rows, err = s.rowsOfVersion(snap, r.Bucket, r.Name, ais.NullVersion); err != nil {
			return nil, err
		}
		for _, x := range numbered {
			rows = append(rows, logged{kind: logEntry, bucket: r.Bucket, name: r.Name, row: x})
		}
		if !r.From.IsZero() {
			_, above, err := s.neighbors(r.Bucket, r.Name, r.From)
			if err != nil {
				return nil, err
			}
			page.Above = above.Created
		}
		if !r.Uploads && (!r.From.IsZero() || !page.Rest.IsZero()) {
			return rows, nil
		}
		uploads, err := s.uploadsOf(snap, r.Bucket, r.Name)
		return append(rows, uploads...), err
	})
	return page, err
}

// numberedRows gives the rows of a page by descending id, and at least one more if there is one.
func (s *Store) numberedRows(snap kv.Reader, r *NamePageRequest) (rows []row, err error) {
	from := r.From
	if from.IsZero() {
		from = ais.Stamp(bytes.Repeat([]byte{0xff}, len(from)))
	}
	end := successor(versionPrefix(nil, r.Bucket, r.Name))
	if s.isBuried(r.Bucket) {
		lower := tombKey(nil, r.Bucket, r.Name, ais.NullVersion)
		upper := append(tombKey(nil, r.Bucket, r.Name, ais.VersionID(from)), 0)
		if rows, err = s.takeNumbered(snap, lower, upper, r.Limit+1, kv.Iterator.Last, kv.Iterator.Prev); err != nil {
			return nil, err
		}
	}
	if len(rows) > r.Limit { // so that the deleted versions behind the page cost no steps
		end = versionKey(nil, r.Bucket, r.Name, rows[r.Limit].Created)
	}
	if s.isVersioned(r.Bucket) {
		older, err := s.takeNumbered(snap, versionKey(nil, r.Bucket, r.Name, from), end, r.Limit+1, kv.Iterator.First, kv.Iterator.Next)
		if err != nil {
			return nil, err
		}
		rows = append(rows, older...)
	}
	current, found, err := s.rowAt(snap, currentKey(nil, r.Bucket, r.Name))
	if found && !current.Null && !from.Less(current.Created) {
		rows = append(rows, current)
	}
	slices.SortFunc(rows, func(a, b row) int { return b.Created.Compare(a.Created) })
	return rows, err
}

// takeNumbered reads up to limit rows of a range of keys, without that of the null version.
func (ix *index) takeNumbered(r kv.Reader, lower, upper []byte, limit int, first, next func(kv.Iterator) bool) (rows []row, err error) {
	it, err := r.NewIter(lower, upper)
	if err != nil {
		return nil, ix.indexError(err)
	}
	for move := first; err == nil && len(rows) < limit && move(it); move = next {
		var x row
		if x, err = decodeRow(it.Value()); !x.Null {
			rows = append(rows, x)
		}
	}
	return rows, cmp.Or(err, ix.indexError(it.Close()))
}

// rowsOfVersion gives the row of a version id, if there is one.
func (s *Store) rowsOfVersion(r kv.Reader, bucket ais.BucketID, name string, v ais.VersionID) ([]logged, error) {
	x, at, _, _, err := s.find(r, nil, bucket, name, v)
	if err != nil || at == nowhere {
		return nil, err
	}
	return []logged{{kind: logEntry, bucket: bucket, name: name, at: at, row: x}}, nil
}

// ItemsLike gives what the store holds that could be an item or replace it: the row of its version, or else the uploads
// of its name.
func (s *Store) ItemsLike(it Item) ([]Item, error) {
	return s.itemsOfName(it.Bucket, it.Name, func(snap kv.Reader) ([]logged, error) {
		if it.Upload.IsZero() {
			return s.rowsOfVersion(snap, it.Bucket, it.Name, it.Version)
		}
		return s.uploadsOf(snap, it.Bucket, it.Name)
	})
}

// IndexedVersion gives the row that Open would use for v, also that of a delete marker. The object has only the
// attributes of the index, and is nil if there is no such row.
func (s *Store) IndexedVersion(bucket ais.BucketID, name string, v *ais.VersionID) (Item, *ais.Object, error) {
	if err := s.enter(); err != nil {
		return Item{}, nil, err
	}
	defer s.leave()
	x, latest, err := s.lookup(bucket, name, v)
	switch {
	case err == nil, ais.NounOf(err) == ais.NounMarker:
		o := x.object(bucket, name)
		o.Latest = latest
		return rowItem(bucket, name, &x), o, nil
	case ais.IsKind(err, ais.NotFound):
		return Item{}, nil, nil
	}
	return Item{}, nil, err
}

// NameRowsRead counts the rows that the store has read, since it opened, to tell what it holds of names.
func (s *Store) NameRowsRead() int64 { return s.counters.nameRows.Load() }
