package importbucket

import (
	"context"
	"iter"
	"net/http"
	"slices"

	"github.com/minio/minio-go/v7"

	"github.com/ais/ais"
	"github.com/ais/ais/control"
)

// history is all versions of a key, oldest first.
type history[V any] struct {
	key      string
	versions []V
}

// repeatsMax is how many entries a listing may repeat before it counts as endless.
const repeatsMax = 5000

// list returns the keys of the source that follow after. It yields a key only once all its versions are known, and ends
// without an error only if the source said that the listing is complete.
func (s *source) list(ctx context.Context, prefix, after string) iter.Seq2[history[version], error] {
	return func(yield func(history[version], error) bool) {
		var h history[version]
		flush := func() bool {
			slices.Reverse(h.versions)
			return len(h.versions) == 0 || yield(h, nil)
		}
		fail := func(err error) { yield(history[version]{}, err) }
		c, err := s.client(ctx)
		if err != nil {
			fail(err)
			return
		}
		seen, repeats := map[string]bool{}, 0
		options := minio.ListObjectsOptions{Prefix: prefix, StartAfter: after, Recursive: true, WithVersions: s.versioned, WithMetadata: true, FetchOwner: new(false)}
		for o := range c.ListObjectsIter(ctx, s.at.Bucket, options) {
			switch {
			case o.Err != nil:
				fail(needs(c.Error(o.Err), "list the bucket", "s3:ListBucket and s3:ListBucketVersions"))
				return
			case o.Key <= after || o.Key == h.key && seen[o.VersionID]:
				if repeats++; o.Key != after && repeats > repeatsMax {
					fail(ais.NounErrorf(ais.Invalid, control.NounRemote, "the listing of %s keeps repeating itself at %q", s.at, o.Key))
					return
				}
				continue
			case o.Key < h.key:
				fail(ais.NounErrorf(ais.Invalid, control.NounRemote, "the listing of %s is not in order: %q follows %q", s.at, o.Key, h.key))
				return
			case o.Key != h.key:
				if !flush() {
					return
				}
				h = history[version]{key: o.Key}
				clear(seen)
			}
			seen[o.VersionID], repeats = true, 0
			h.versions = append(h.versions, listed(&o))
		}
		if ctx.Err() != nil { // minio-go ends a canceled listing as it ends a complete one
			fail(context.Cause(ctx))
			return
		}
		flush()
	}
}

func listed(o *minio.ObjectInfo) version {
	v := version{ID: o.VersionID, Modified: max(o.LastModified.UnixMilli(), 1), Marker: o.IsDeleteMarker}
	if v.Marker {
		return v
	}
	v.ETag, v.Size = o.ETag, o.Size
	if len(o.UserMetadata) > 0 { // MinIO's extension
		header := http.Header{}
		for name, value := range o.UserMetadata {
			header.Set(name, value)
		}
		if d, err := lockIn(header); err == nil {
			d.tags = pairs(o.UserTags)
			v.Details = d.fingerprint()
		}
	}
	return v
}

// sourceKeys is source.list, continued after transient failures.
func (p *pass) sourceKeys(ctx context.Context, prefix, after string) iter.Seq2[history[version], error] {
	return func(yield func(history[version], error) bool) {
		for more := true; more; {
			began := after
			err := p.persist(ctx, func() error {
				for h, err := range p.source.list(ctx, prefix, after) {
					if transient(err) && after != began {
						return nil // it has advanced, so it continues without a pause
					} else if err != nil {
						return err
					}
					if after = h.key; !yield(h, nil) {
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
}

// join merges two listings. An error of either ends it, so a failed listing never looks like missing keys.
func join(source iter.Seq2[history[version], error], local iter.Seq2[history[ais.ListEntry], error]) iter.Seq2[pair, error] {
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
