package volume

import (
	"fmt"
	"slices"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume/format"
)

// auditTags compares the indexed tags of every readable version with those in its record.
func auditTags(s *Store) error {
	return forEntries(s, func(bucket ais.BucketID, name string, r *row) error {
		if !r.live() || s.lost(r.Place) || s.tags.hasBacklog(bucket) {
			return nil
		}
		f, head := s.file(r.Place.Volume), make([]byte, r.Place.HeadLen)
		if r.Place.Volume.Coded() {
			f = s.codedFile(r.Place.Volume)
		}
		if f.readFull(head, r.Place.Off) != nil {
			return nil // a test has damaged it
		}
		rec, _, err := format.DecodeHead(head, f.placeID, r.Place.Off)
		if err != nil {
			return nil // likewise
		}
		m, err := format.DecodeMeta(rec.Meta)
		if err != nil {
			return err
		}
		got, err := s.tagsOf(s.db, bucket, name, r.version())
		if err == nil && !slices.Equal(got, m.Attributes.SearchTags()) {
			return fmt.Errorf("tags of %q: the index has %v, the record %v", name, got, m.Attributes.Tags)
		}
		return err
	})
}

// filterOf makes tags of names and values.
func filterOf(words ...string) *ais.TagFilter {
	var f ais.TagFilter
	for pair := range slices.Chunk(words, 2) {
		f = append(f, ais.Pair{Name: pair[0], Value: pair[1]})
	}
	return &f
}

func (c *script) putTagged(bucket ais.BucketID, name string, tags ...string) {
	c.t.Helper()
	c.must(c.within(nameKey{bucket, name}, func(t *Tx) error {
		_, err := t.Put(Entry{Payload: []byte("x"), Versioned: bucket == versionedBucket, Attributes: ais.Attributes{Tags: *filterOf(tags...)}})
		return err
	}))
}

// search returns the names of all pages.
func (c *script) search(bucket ais.BucketID, prefix string, limit int, tags ...string) (names []string) {
	c.t.Helper()
	for r := (ais.ListRequest{Bucket: &ais.Bucket{ID: bucket}, Prefix: prefix, Limit: limit, Tags: filterOf(tags...)}); ; {
		page, err := c.s.List(&r, nil)
		c.must(err)
		for _, e := range page.Entries {
			names = append(names, e.Name)
		}
		if !page.Truncated {
			return names
		}
		r.After = page.Next
	}
}

func TestTagSearch(t *testing.T) {
	c := newScript(t)
	for _, bucket := range []ais.BucketID{plainBucket, versionedBucket} {
		c.putTagged(bucket, "a", "k", "v", "x", "1")
		c.putTagged(bucket, "a\x00", "k", "v")
		c.putTagged(bucket, "b/1", "x", "1", "k", "v")
		c.putTagged(bucket, "b/2", "k", "vv", "x", "1", "empty", "")
		c.putTagged(bucket, "b/3", "k", "v", "x", "1")
		c.putTagged(bucket, "b/3") // overwritten without tags
		c.putTagged(bucket, "c", "k", "v")
		c.putTagged(bucket, "c", "x", "1") // each tag is on another version
	}
	for range 2 {
		for _, q := range []struct {
			prefix     string
			tags, want []string
		}{
			{"", []string{"k", "v"}, []string{"a", "a\x00", "b/1"}},
			{"b/", []string{"k", "v"}, []string{"b/1"}},
			{"", []string{"k", "v", "x", "1"}, []string{"a", "b/1"}},
			{"", []string{"x", "1"}, []string{"a", "b/1", "b/2", "c"}},
			{"", []string{"empty", ""}, []string{"b/2"}},
			{"", []string{"k", ""}, nil},
			{"", []string{"k", "v", "k", "vv"}, nil},
		} {
			for _, bucket := range []ais.BucketID{plainBucket, versionedBucket} {
				for _, limit := range []int{1, 100} {
					if got := c.search(bucket, q.prefix, limit, q.tags...); !slices.Equal(got, q.want) {
						t.Errorf("bucket %d, prefix %q, tags %q, limit %d: got %q, want %q", bucket, q.prefix, q.tags, limit, got, q.want)
					}
				}
			}
		}
		c.again(false, true)
	}
}

// TestTagSearchCostFollowsMatches counts the index blocks that a search for 5 objects reads, among few and among many.
func TestTagSearchCostFollowsMatches(t *testing.T) {
	cost := func(objects int) (search, listing int64) {
		c := newScript(t)
		c.put("seed", []byte("x"))
		seed, _, err := c.s.rowAt(c.s.db, currentKey(nil, plainBucket, "seed"))
		c.must(err)
		c.must(c.s.commitFunc(func(b *batch) error { // rows without records, which neither request reads
			for i := range objects {
				name, tags := fmt.Sprintf("n%06d", i), filterOf("common", "yes")
				if i%(objects/5) == 0 {
					tags = filterOf("common", "yes", "rare", "yes")
				}
				b.putEntry(plainBucket, name, asCurrent, &seed)
				b.addTags(plainBucket, name, &seed, *tags)
			}
			return nil
		}))
		compactIndex(t, c.s)
		search = 1 << 62
		for range 3 { // background work can only add
			search = min(search, blocksRead(c.s, func() {
				if got := c.search(plainBucket, "", 1000, "common", "yes", "rare", "yes"); len(got) != 5 {
					t.Errorf("among %d objects: got %q, want 5", objects, got)
				}
			}))
		}
		return search, blocksRead(c.s, func() {
			_, err := c.s.List(&ais.ListRequest{Bucket: &ais.Bucket{ID: plainBucket}, Limit: objects}, nil)
			c.must(err)
		})
	}
	few, fewListed := cost(1000)
	many, manyListed := cost(50_000)
	t.Logf("blocks read by a search: %d among 1,000 objects, %d among 50,000; by a listing: %d and %d", few, many, fewListed, manyListed)
	if many > 2*few {
		t.Errorf("a search among 50 times the objects reads %d blocks instead of %d, want at most twice as many", many, few)
	}
}
