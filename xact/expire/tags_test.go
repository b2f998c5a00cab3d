package expire

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/lifecycle"
	"github.com/ais/ais/xact/job"
)

// taggedBucket lists its versions in small pages, and records which are read.
type taggedBucket struct {
	twoSites
	versions  []ais.Object
	searchErr error
	read      []string
}

func (b *taggedBucket) List(_ context.Context, r *ais.ListRequest) (*ais.ListPage, error) {
	if r.Tags != nil && b.searchErr != nil {
		return nil, b.searchErr
	}
	page := &ais.ListPage{}
	for _, o := range b.versions {
		if o.Name <= r.After || r.Tags != nil && (!o.Latest || !r.Tags.Matches(o.Attributes.Tags)) {
			continue
		}
		if len(page.Entries) >= 3 && o.Name != page.Next {
			page.Truncated = true
			break
		}
		page.Entries = append(page.Entries, ais.ListEntry{Name: o.Name, Version: o.Version, Latest: o.Latest, ModifiedUnix: o.ModifiedUnix})
		page.Next = o.Name
	}
	return page, nil
}

func (b *taggedBucket) ListUploads(context.Context, *ais.UploadListRequest) (*ais.UploadPage, error) {
	return &ais.UploadPage{}, nil
}

func (b *taggedBucket) Stat(_ context.Context, _ *ais.Bucket, key string, v *ais.VersionID) (*ais.Object, error) {
	b.read = append(b.read, key)
	return &b.versions[slices.IndexFunc(b.versions, func(o ais.Object) bool { return o.Name == key && o.Version == *v })], nil
}

func TestTagRuleReadsOnlyWhatIsDue(t *testing.T) {
	rules, err := lifecycle.Parse([]byte(`<LifecycleConfiguration><Rule><Status>Enabled</Status>
		<Filter><Tag><Key>temporary</Key><Value>yes</Value></Tag></Filter><Expiration><Days>7</Days></Expiration>
		<NoncurrentVersionExpiration><NoncurrentDays>7</NoncurrentDays></NoncurrentVersionExpiration></Rule></LifecycleConfiguration>`))
	if err != nil {
		t.Fatal(err)
	}
	now := time.Now()
	tagged := ais.Attributes{Tags: []ais.Pair{{Name: "temporary", Value: "yes"}}}
	var versions []ais.Object
	var due, old []string
	for i := range 40 {
		o := ais.Object{Name: fmt.Sprintf("k%02d", i), Version: ais.VersionID{2}, Latest: true, ModifiedUnix: now.UnixMilli()}
		if i%2 == 0 {
			o.Attributes = tagged
		}
		if i%3 != 0 {
			o.ModifiedUnix = 2000
			old = append(old, o.Name)
		}
		if i%2 == 0 && i%3 != 0 {
			due = append(due, o.Name)
		}
		versions = append(versions, o)
	}
	versions = append(versions, ais.Object{Name: "z", Version: ais.VersionID{2}, Latest: true, ModifiedUnix: 2000},
		ais.Object{Name: "z", Version: ais.VersionID{1}, ModifiedUnix: 1000, Attributes: tagged})
	due = append(due, "z")
	old = append(old, "z", "z")

	for name, c := range map[string]struct {
		searchErr error
		wantRead  []string
	}{"with the tag index": {nil, due}, "without it": {ais.Errorf(ais.Unavailable, "still being indexed"), old}} {
		store := &taggedBucket{versions: versions, searchErr: c.searchErr}
		r, _ := undoRig(t)
		r.Env.Objects = store
		b := r.Apply(control.BucketCreate{Bucket: ais.Bucket{Name: "tagged", CreatedUnix: 1, Policy: "copies=1"}}).Bucket
		task := job.NewRun(&control.Xaction{Scope: control.XactionScope{Bucket: b.ID}}).Task
		err := job.EachBucket(t.Context(), r.Env, task, inUse, func(scan *job.Scan) error {
			s := sweep{Needs: Needs{Metadata: store}, env: r.Env, task: taskAtHome(), scan: scan, rules: rules, now: now}
			return s.run(t.Context())
		})
		if err != nil {
			t.Fatal(err)
		}
		var deleted []string
		for _, r := range store.deleted {
			deleted = append(deleted, r.Name)
		}
		if !slices.Equal(deleted, due) {
			t.Errorf("%s: deleted %v, want %v", name, deleted, due)
		}
		if !slices.Equal(store.read, c.wantRead) {
			t.Errorf("%s: read %v, want %v", name, store.read, c.wantRead)
		}
	}
}
