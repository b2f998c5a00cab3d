package claims

import (
	"fmt"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume/format"
	"github.com/ais/ais/target/internal/uncommitted"
)

type rowKind uint8

const (
	noRow rowKind = iota
	entryRow
	tombstoneRow
	commitRow // the object that a completion has made
	uploadRow
	partRow
	abortRow
	completionRow // closes the upload, and answers a repeated completion
)

// The places of a keyStore. A row replaces an older one in its place.
const (
	objectPlace = iota
	uploadPlace
	partPlace
	closingPlace
	places
)

// row is one record of the key.
type row struct {
	kind    rowKind
	stamp   uint8
	under   uint8 // the map version in the stamp
	value   uint8
	damaged bool
}

func (x row) place() int {
	switch x.kind {
	case uploadRow:
		return uploadPlace
	case abortRow, completionRow:
		return closingPlace
	case partRow:
		return partPlace
	}
	return objectPlace
}

func (x row) closes() bool { return x.place() == closingPlace }

func stampOf(n uint8) (s ais.Stamp) {
	s[len(s)-1] = n
	return s
}

// item is a row as the production code sees it.
func (x row) item() format.Item {
	kinds := [...]format.ItemKind{0, format.ItemEntry, format.ItemTombstone, format.ItemEntry, format.ItemUpload, format.ItemPart,
		format.ItemClosed, format.ItemClosed}
	it := format.Item{Kind: kinds[x.kind], Modified: stampOf(x.stamp)}
	if x.place() != objectPlace {
		it.Upload[0] = 1
	}
	if x.kind == partRow {
		it.Part = 1
	}
	return it
}

func itemsOf(rows []row) (items []format.Item) {
	for _, x := range rows {
		items = append(items, x.item())
	}
	return items
}

func (x row) String() string {
	text := [...]string{"-", "put", "delete", "commit", "upload", "part", "abort", "completion"}[x.kind]
	if x.value != 0 {
		text += fmt.Sprint("=", x.value)
	}
	if x.damaged {
		text += "(damaged)"
	}
	return fmt.Sprint(text, "@", x.stamp)
}

// keyStore is what package volume has of one key, with one upload of one part.
type keyStore [places]row

// adopt stores a record of another replica. It confirms those of a closed upload without storing them.
func (s *keyStore) adopt(x row) {
	old := s[x.place()]
	closed := s[closingPlace].kind != noRow
	switch {
	case closed && (x.kind == uploadRow || x.kind == partRow):
	case x.closes() && !closed:
		s.close(x)
	case old.stamp < x.stamp || old.stamp == x.stamp && old.damaged:
		s[x.place()] = x
	}
	if x.kind == commitRow && !closed {
		s.close(row{kind: completionRow}) // without a record, and so not listed
	}
}

func (s *keyStore) close(by row) {
	s[closingPlace] = by
	s[uploadPlace] = row{}
	s[partPlace] = row{}
}

// drop is the floor of Store.DropName.
func (s *keyStore) drop(upTo uint8) {
	for place, x := range s {
		if x.stamp != 0 && x.stamp <= upTo {
			s[place] = row{}
		}
	}
}

// listed returns the rows after a stamp.
func (s keyStore) listed(after uint8) keyStore {
	for place, x := range s {
		if x.stamp <= after {
			s[place] = row{}
		}
	}
	return s
}

// records is Store.ReadItem. It returns none if the row has been replaced.
func (s keyStore) records(x row) []row {
	stored := s[x.place()]
	closing := s[closingPlace]
	switch {
	case stored.stamp != x.stamp:
		return nil
	case x.kind == commitRow && closing.kind == completionRow && closing.stamp != 0:
		return []row{stored, closing}
	}
	return []row{stored}
}

// digest has the stamps that a slot's digest covers.
func (s keyStore) digest() (stamps [places]uint8) {
	for place, x := range s.listed(0) {
		if !x.closes() {
			stamps[place] = x.stamp
		}
	}
	return stamps
}

func (s keyStore) byStamp() []row {
	rows := slices.DeleteFunc(s[:], func(x row) bool { return x.kind == noRow })
	slices.SortFunc(rows, func(a, b row) int { return int(a.stamp) - int(b.stamp) })
	return rows
}

// inOrder returns the rows in the order in which they are copied one by one.
func (s keyStore) inOrder() []row {
	rows := s.byStamp()
	slices.SortFunc(rows, func(a, b row) int { return uncommitted.Compare(a.item(), b.item()) })
	return rows
}

// note keeps the newer row of a place, as the lists of a backfill do. It reports whether that is x.
func (s *keyStore) note(x row) bool {
	if s[x.place()].stamp >= x.stamp {
		return false
	}
	s[x.place()] = x
	return true
}

func (s keyStore) String() string { return fmt.Sprint(s.byStamp()) }
