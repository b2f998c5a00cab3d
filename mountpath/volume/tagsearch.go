package volume

import (
	"bytes"
	"errors"
	"slices"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/kv"
)

// listTagged is List for a request with tags: the current versions that match.
func (s *Store) listTagged(r *ais.ListRequest, keep func(ais.Slot) bool) (*ais.ListPage, error) {
	page, bucket := &ais.ListPage{}, r.Bucket.ID
	q := &tagSearch{sieve: s.newSieve(bucket, keep), filter: *r.Tags, prefix: r.Prefix, after: r.After, limit: r.Limit}
	err := q.run(func(snap kv.Reader, name string) (bool, error) {
		x, ok, err := s.rowAt(snap, currentKey(nil, bucket, name))
		if err != nil || !ok || q.drops && s.facts.GivenUp(s.opt.Slot(bucket, name), bucket, x.LSN) {
			return false, err
		}
		tags, err := s.tagsOf(snap, bucket, name, x.version())
		if err != nil || !q.filter.Matches(tags) {
			return false, err
		}
		e := entryOf(&x)
		e.Name = name
		page.Entries = append(page.Entries, e)
		return true, nil
	})
	if q.more {
		page.Truncated, page.Next = true, q.last
	}
	return page, err
}

// listTaggedRaw is ListRaw for a request with tags. It returns the names of which a version may match, and nothing else about them.
func (s *Store) listTaggedRaw(r *RawListRequest) (entries []RawEntry, next string, more bool, err error) {
	q := &tagSearch{sieve: s.newSieve(r.Bucket, r.Keep), filter: *r.Tags, prefix: r.Prefix, after: r.After, limit: r.Limit}
	err = q.run(func(_ kv.Reader, name string) (bool, error) {
		entries = append(entries, RawEntry{Item: Item{Kind: ItemEntry, Copies: s.opt.Copies(r.Bucket), Bucket: r.Bucket, Name: name}})
		return true, nil
	})
	return entries, q.last, q.more, err
}

// tagSearch intersects the names that have each tag of a filter. Every list skips ahead to the furthest of them, so the number of
// steps follows the shortest list.
type tagSearch struct {
	*sieve
	filter        ais.TagFilter
	prefix, after string
	limit         int

	lists []*tagList
	last  string // all names up to it have been examined
	more  bool
}

// tagList is the names with one tag, in order.
type tagList struct {
	it   kv.Iterator
	base []byte
	name string
}

// seek moves to the first name that is not below from, and reports whether there is one.
func (l *tagList) seek(from string) (bool, error) {
	key := appendEscaped(bytes.Clone(l.base), from)
	if !l.it.SeekGE(key[:len(key)-2]) { // without the end mark
		return false, nil // Close returns the error, if there is one
	}
	name, _, ok := cutEscaped(l.it.Key()[len(l.base):])
	if !ok {
		return false, ais.Errorf(ais.Corrupt, "malformed tag key %x", l.it.Key())
	}
	l.name = string(name)
	return true, nil
}

// run calls visit for each name in all lists, until visit has accepted limit names.
func (q *tagSearch) run(visit func(snap kv.Reader, name string) (accepted bool, err error)) (err error) {
	s := q.s
	if len(q.filter) == 0 {
		return ais.Errorf(ais.Invalid, "a tag search needs a tag")
	}
	if s.tags.hasBacklog(q.bucket) && !q.filter.OfArchive() {
		return ais.Errorf(ais.Unavailable, "the tags of objects stored before the upgrade are still being indexed on mountpath %s: try again later", s.opt.Mountpath)
	}
	snap := s.db.NewSnapshot()
	defer func() {
		for _, l := range q.lists {
			err = errors.Join(err, s.indexError(l.it.Close()))
		}
		err = s.readError(errors.Join(err, s.indexError(snap.Close())))
	}()
	for _, tag := range q.filter {
		base := tagPrefix(nil, q.bucket, tag)
		lower := appendEscaped(bytes.Clone(base), q.prefix)
		lower = lower[:len(lower)-2]
		it, err := snap.NewIter(lower, successor(bytes.Clone(lower)))
		if err != nil {
			return s.indexError(err)
		}
		q.lists = append(q.lists, &tagList{it: it, base: base})
	}
	return q.intersect(func(name string) (bool, error) { return visit(snap, name) })
}

func (q *tagSearch) intersect(visit func(name string) (bool, error)) error {
	from := max(q.prefix, q.after+"\x00")
	for accepted := 0; ; {
		for _, l := range q.lists {
			if l.name >= from {
				continue
			}
			if ok, err := l.seek(from); !ok {
				return err
			}
		}
		if accepted == q.limit || q.skips >= skipsMax {
			q.more = true
			return nil
		}
		byName := func(a, b *tagList) int { return strings.Compare(a.name, b.name) }
		q.last, from = slices.MinFunc(q.lists, byName).name, slices.MaxFunc(q.lists, byName).name
		if q.last != from {
			q.skips++
			continue
		}
		from += "\x00"
		ok := q.keep == nil || q.keep(q.s.opt.Slot(q.bucket, q.last))
		if ok {
			var err error
			if ok, err = visit(q.last); err != nil {
				return err
			}
		}
		if ok {
			accepted++
		} else {
			q.skips++
		}
	}
}
