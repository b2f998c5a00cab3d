package runner

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/lifecycle"
	"github.com/ais/ais/xact"
)

// rules are of one day for logs/, of one day for old versions of old/ but the newest of them, for what is tagged so below tagged/, and
// for uploads.
const rules = `<LifecycleConfiguration xmlns="http://s3.amazonaws.com/doc/2006-03-01/">
<Rule><ID>a</ID><Filter><Prefix>logs/</Prefix></Filter><Status>Enabled</Status><Expiration><Days>1</Days></Expiration></Rule>
<Rule><ID>b</ID><Filter><Prefix>old/</Prefix></Filter><Status>Enabled</Status><NoncurrentVersionExpiration><NoncurrentDays>1</NoncurrentDays><NewerNoncurrentVersions>1</NewerNoncurrentVersions></NoncurrentVersionExpiration></Rule>
<Rule><ID>c</ID><Filter><And><Prefix>tagged/</Prefix><Tag><Key>k</Key><Value>v</Value></Tag></And></Filter><Status>Enabled</Status><Expiration><Days>1</Days></Expiration></Rule>
<Rule><ID>d</ID><Filter><Prefix></Prefix></Filter><Status>Enabled</Status><AbortIncompleteMultipartUpload><DaysAfterInitiation>1</DaysAfterInitiation></AbortIncompleteMultipartUpload></Rule>
</LifecycleConfiguration>`

// tagged returns, in order, the keys that have all tags of a filter.
func (s *shelf) tagged(filter ais.TagFilter) (names []string) {
	for name, tags := range s.tags {
		if !slices.ContainsFunc(filter, func(tag ais.Pair) bool { return !slices.Contains(tags, tag) }) {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// shelfHome is the shelf as its only target lists it.
type shelfHome struct{ shelf *shelf }

func (h shelfHome) List(ctx context.Context, _ ais.MapVersion, r *ais.ListRequest) (*ais.ListPage, error) {
	return h.shelf.List(ctx, r)
}

func (h shelfHome) ListUploads(ctx context.Context, _ ais.MapVersion, r *ais.UploadListRequest) (*ais.UploadPage, error) {
	return h.shelf.ListUploads(ctx, r)
}

// TestExpire: what is due goes, by the version that was judged, over the ends of pages.
func TestExpire(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t, 1)
		now := time.Now()
		days := func(n int) int64 { return now.AddDate(0, 0, -n).UnixMilli() }
		entry := func(name string, version byte, age int) ais.ListEntry {
			return ais.ListEntry{Name: name, Version: ais.VersionID{version}, Size: 7, ModifiedUnix: days(age), ETag: ais.ETag{Sum: [16]byte{version}}}
		}
		c.shelf.versions = []ais.ListEntry{
			entry("logs/new", 1, 0), entry("logs/old", 1, 5),
			entry("old/a", 4, 3), entry("old/a", 3, 4), entry("old/a", 2, 5), entry("old/a", 1, 6), // 2 and 1 are beyond the newest that is not current
			entry("old/b", 2, 3), entry("old/b", 1, 6),
			entry("tagged/no", 1, 9), entry("tagged/yes", 1, 9),
		}
		c.shelf.tags = map[string][]ais.Pair{"tagged/yes": {{Name: "k", Value: "v"}}}
		c.shelf.uploads = []ais.Upload{{Name: "u/new", InitiatedUnix: days(0)}, {Name: "u/old", InitiatedUnix: days(4)}}
		b, _ := c.state.View().Bucket("one")
		change := *b
		change.Properties = map[string]string{lifecycle.Property: rules}
		c.propose(control.BucketUpdate{Bucket: change})
		x := c.await(c.ask(xact.Request{Kind: xact.Expire, Bucket: "one"}), control.XactionCompleted)
		var got []string
		for _, r := range c.shelf.requests {
			text := r.Name
			if r.Noncurrent != (r.Version != nil) {
				t.Errorf("the delete of %s: got Noncurrent = %t, want it only for an old version", r.Name, r.Noncurrent)
			}
			if r.Version != nil {
				text += fmt.Sprint("#", r.Version[0])
			} else if r.Condition.IfMatch == nil || *r.Condition.IfSize != 7 || r.Condition.IfModifiedTime == 0 {
				t.Errorf("%s is deleted whatever it is now: %+v", r.Name, r.Condition)
			}
			got = append(got, text)
		}
		if s, want := strings.Join(got, " "), "logs/old old/a#2 old/a#1 tagged/yes"; s != want {
			t.Errorf("deleted: got %s, want %s", s, want)
		}
		if s := strings.Join(c.shelf.aborted, " "); s != "u/old" || x.Progress.Objects != 5 {
			t.Errorf("given up: got %s, want u/old; job %+v", s, x.Progress)
		}
	})
}
