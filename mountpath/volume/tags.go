package volume

import (
	"encoding/binary"
	"errors"
	"fmt"
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/kv"
)

// The tag index has one row in spaceTag for each tag of each object version, and one row in spaceTagsOf that lists the tags of
// the version. With the second, a version's rows are removed without reading its record.

// tagIndex is what a store keeps in memory about its tag rows.
type tagIndex struct {
	mu      sync.RWMutex
	used    map[ais.BucketID]bool // may have tag rows; no other bucket pays for a lookup
	backlog map[ais.BucketID]bool // has versions from before the index was migrated, whose tags may be missing
}

func (x *tagIndex) reset() {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.used, x.backlog = map[ais.BucketID]bool{}, map[ais.BucketID]bool{}
}

func (x *tagIndex) use(bucket ais.BucketID) {
	x.mu.Lock()
	defer x.mu.Unlock()
	x.used[bucket] = true
}

func (x *tagIndex) isUsed(bucket ais.BucketID) bool {
	x.mu.RLock()
	defer x.mu.RUnlock()
	return x.used[bucket]
}

func (x *tagIndex) setBacklog(bucket ais.BucketID, has bool) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if delete(x.backlog, bucket); has {
		x.backlog[bucket] = true
	}
}

func (x *tagIndex) hasBacklog(bucket ais.BucketID) bool {
	x.mu.RLock()
	defer x.mu.RUnlock()
	return x.backlog[bucket]
}

// load reads the buckets from the index.
func (x *tagIndex) load(s *Store) error {
	x.reset()
	return errors.Join(s.forBuckets(spaceTagsOf, x.use), s.forBuckets(spaceTagBacklog, func(b ais.BucketID) { x.setBacklog(b, true) }))
}

// tagPrefix is what the keys of all versions with a tag begin with.
func tagPrefix(b []byte, bucket ais.BucketID, tag ais.Pair) []byte {
	return appendEscaped(appendEscaped(appendBucket(b, spaceTag, bucket), tag.Name), tag.Value)
}

func tagKey(b []byte, bucket ais.BucketID, tag ais.Pair, name string, v ais.VersionID) []byte {
	return append(appendEscaped(tagPrefix(b, bucket, tag), name), v[:]...)
}

func tagsOfKey(b []byte, bucket ais.BucketID, name string, v ais.VersionID) []byte {
	return append(appendEscaped(appendBucket(b, spaceTagsOf, bucket), name), v[:]...)
}

func appendTags(b []byte, tags []ais.Pair) []byte {
	for _, t := range tags {
		b = append(binary.AppendUvarint(b, uint64(len(t.Name))), t.Name...)
		b = append(binary.AppendUvarint(b, uint64(len(t.Value))), t.Value...)
	}
	return b
}

func decodeTags(v []byte) (tags []ais.Pair, err error) {
	d := decoder{b: v}
	for len(d.b) > 0 {
		tags = append(tags, ais.Pair{Name: d.string(), Value: d.string()})
	}
	if d.bad {
		return nil, ais.Errorf(ais.Corrupt, "malformed tag row of %d bytes", len(v))
	}
	return tags, nil
}

// tagsOf returns the indexed tags of a version.
func (ix *index) tagsOf(r kv.Reader, bucket ais.BucketID, name string, version ais.VersionID) ([]ais.Pair, error) {
	v, ok, done, err := get(r, tagsOfKey(nil, bucket, name, version))
	if err != nil || !ok {
		return nil, ix.indexError(err)
	}
	tags, err := decodeTags(v)
	return tags, ix.indexError(errors.Join(err, done()))
}

// addTags indexes the tags of a version. Doing so twice changes nothing.
func (b *batch) addTags(bucket ais.BucketID, name string, e *row, tags []ais.Pair) {
	if len(tags) == 0 || !e.live() {
		return
	}
	b.s.tags.use(bucket)
	b.key, b.val = tagsOfKey(b.key[:0], bucket, name, e.version()), appendTags(b.val[:0], tags)
	b.set()
	b.val = b.val[:0]
	for _, tag := range tags {
		b.key = tagKey(b.key[:0], bucket, tag, name, e.version())
		b.set()
	}
}

// removeTags removes the tag rows of a version. If they cannot be read, the commit fails.
func (b *batch) removeTags(bucket ais.BucketID, name string, x *row) {
	if !x.live() || !b.s.tags.isUsed(bucket) {
		return
	}
	tags, err := b.s.tagsOf(b.r, bucket, name, x.version())
	if err != nil {
		b.failed = err
	}
	if len(tags) == 0 {
		return
	}
	b.key = tagsOfKey(b.key[:0], bucket, name, x.version())
	b.del()
	for _, tag := range tags {
		b.key = tagKey(b.key[:0], bucket, tag, name, x.version())
		b.del()
	}
}

// checkTags verifies that the two kinds of tag rows agree, and that they belong to live versions.
func (s *Store) checkTags() error {
	unlisted := 0
	err := s.forPrefix(s.db, []byte{spaceTag}, func(_, _ []byte) error { unlisted++; return nil })
	if err != nil {
		return err
	}
	err = s.forPrefix(s.db, []byte{spaceTagsOf}, func(k, v []byte) error {
		bucket, version := ais.BucketID(binary.BigEndian.Uint64(k[1:])), ais.VersionID(k[len(k)-16:])
		name, _, _ := cutEscaped(k[9:])
		x, at, _, _, err := s.find(s.db, nil, bucket, string(name), version)
		if err != nil {
			return err
		}
		if at == nowhere || !x.live() {
			return fmt.Errorf("bucket %d: version %s of %q is gone, and still has tag rows", bucket, version, name)
		}
		tags, err := decodeTags(v)
		for _, tag := range tags {
			if ok, err := s.isKey(s.db, tagKey(nil, bucket, tag, string(name), version)); err != nil || !ok {
				return errors.Join(err, fmt.Errorf("bucket %d: %q lacks the row of its tag %q", bucket, name, tag.Name))
			}
			unlisted--
		}
		return err
	})
	if err == nil && unlisted > 0 {
		return fmt.Errorf("%d tag rows belong to no version", unlisted)
	}
	return err
}
