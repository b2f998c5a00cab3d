package importbucket

import (
	"context"
	"iter"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/xact/remote"
)

// history is all versions of a key, oldest first.
type history[V any] struct {
	key      string
	versions []V
}

// list returns keys of the source, in its order. It yields a key only once all its versions are known, and ends
// without an error only if the source said that the listing is complete.
func (s *source) list(ctx context.Context, q remote.Query) iter.Seq2[history[version], error] {
	q.Details = true
	return func(yield func(history[version], error) bool) {
		var h history[version]
		flush := func() bool {
			slices.Reverse(h.versions)
			return len(h.versions) == 0 || yield(h, nil)
		}
		b, err := s.connect(ctx)
		if err != nil {
			yield(history[version]{}, err)
			return
		}
		seen := map[string]bool{}
		for e, err := range b.List(ctx, q) {
			switch {
			case err != nil:
				yield(history[version]{}, err)
				return
			case e.Key == q.After, e.Key == h.key && seen[e.Version]:
				continue
			case e.Key != h.key:
				if !flush() {
					return
				}
				h = history[version]{key: e.Key}
				clear(seen)
			}
			seen[e.Version] = true
			h.versions = append(h.versions, listed(&e))
		}
		flush()
	}
}

func listed(e *remote.Entry) version {
	v := version{ID: e.Version, Modified: max(e.Modified.UnixMilli(), 1), Marker: e.Marker}
	if v.Marker {
		return v
	}
	v.ETag, v.Size = e.ETag, e.Size
	if d, err := lockIn(e.Header); e.Header != nil && err == nil {
		d.tags = pairs(e.Tags)
		v.Details = d.fingerprint()
	}
	return v
}

// sourceKeys is source.list, continued after transient failures.
func (p *pass) sourceKeys(ctx context.Context, q remote.Query) iter.Seq2[history[version], error] {
	return func(yield func(history[version], error) bool) {
		for more := true; more; {
			began := q.After
			err := p.persist(ctx, func() error {
				for h, err := range p.source.list(ctx, q) {
					if transient(err) && q.After != began {
						return nil // it has advanced, so it continues without a pause
					} else if err != nil {
						return err
					}
					if q.After = h.key; !yield(h, nil) {
						break
					}
				}
				more = false
				return nil
			})
			if err != nil && more {
				yield(history[version]{}, err)
				return
			}
		}
	}
}

// localKeys returns the keys of the local bucket that follow after.
func (p *pass) localKeys(ctx context.Context, prefix, after string) iter.Seq2[history[ais.ListEntry], error] {
	return func(yield func(history[ais.ListEntry], error) bool) {
		var h history[ais.ListEntry]
		flush := func() bool {
			slices.Reverse(h.versions)
			return len(h.versions) == 0 || yield(h, nil)
		}
		request := ais.ListRequest{Bucket: p.bucket, Prefix: prefix, After: after, Versions: true, Limit: ais.ListLimitMax}
		for more := true; more; {
			var page *ais.ListPage
			if err := p.persist(ctx, func() (err error) { page, err = p.env.Objects.List(ctx, &request); return err }); err != nil {
				yield(history[ais.ListEntry]{}, err)
				return
			}
			for _, e := range page.Entries {
				if e.Name != h.key {
					if !flush() {
						return
					}
					h = history[ais.ListEntry]{key: e.Name}
				}
				h.versions = append(h.versions, e)
			}
			more, request.After, request.AfterVersion = page.Truncated, page.Next, &page.NextVersion
		}
		flush()
	}
}

// versionsOf returns the versions of a key from a listing that has the key as its prefix.
func versionsOf[V any](key string, keys iter.Seq2[history[V], error]) ([]V, error) {
	for h, err := range keys {
		if err != nil || h.key == key {
			return h.versions, err
		}
		break
	}
	return nil, nil
}

// pair is a key with its versions on both sides.
type pair struct {
	key    string
	source []version
	local  []ais.ListEntry

	stale  bool // local must be listed again
	unsure bool // source must be listed again
}

// hasCurrent reports whether the newest local version has the time and size of the source's.
func (p *pair) hasCurrent() bool {
	if len(p.local) == 0 {
		return false
	}
	l, s := &p.local[len(p.local)-1], p.source[len(p.source)-1]
	return !l.DeleteMarker && l.ModifiedUnix == s.Modified && l.Size == s.Size
}

// join merges two listings that begin after a key. An error of either ends it, so a failed listing never looks like missing keys.
//
// The source may list in any order. A key that comes late is stale, and its local versions have come before as a pair of their own.
func join(after string, source iter.Seq2[history[version], error], local iter.Seq2[history[ais.ListEntry], error]) iter.Seq2[pair, error] {
	return func(yield func(pair, error) bool) {
		nextSource, stopSource := iter.Pull2(source)
		defer stopSource()
		nextLocal, stopLocal := iter.Pull2(local)
		defer stopLocal()
		s, sourceErr, moreSource := nextSource()
		l, localErr, moreLocal := nextLocal()
		for moreSource || moreLocal {
			for _, err := range [...]error{sourceErr, localErr} {
				if err != nil {
					yield(pair{}, err)
					return
				}
			}
			inSource, inLocal := moreSource && (!moreLocal || s.key <= l.key), moreLocal && (!moreSource || l.key <= s.key)
			var both pair
			if inSource {
				both.key, both.source = s.key, s.versions
			}
			if inLocal {
				both.key, both.local = l.key, l.versions
			}
			both.stale, after = both.key <= after, max(after, both.key)
			if !yield(both, nil) {
				return
			}
			if inSource {
				s, sourceErr, moreSource = nextSource()
			}
			if inLocal {
				l, localErr, moreLocal = nextLocal()
			}
		}
	}
}
