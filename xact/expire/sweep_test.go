package expire

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/control"
	"github.com/ais/ais/lifecycle"
	"github.com/ais/ais/xact/job"
)

// twoSites records the deletions at one site, and has the versions of the other.
type twoSites struct {
	job.Objects
	deleted []*ais.DeleteRequest
	there   []ais.VersionID
	err     error
	behind  error
}

func (s *twoSites) DeleteFor(_ context.Context, _ job.Pass, requests []*ais.DeleteRequest) []ais.DeleteOutcome {
	s.deleted = append(s.deleted, requests...)
	return make([]ais.DeleteOutcome, len(requests))
}

func (s *twoSites) HasVersion(_ context.Context, _ *control.View, _ *ais.Bucket, _ string, id ais.VersionID) (bool, error) {
	return slices.Contains(s.there, id), s.err
}

func (s *twoSites) CaughtUp(context.Context, *control.View, *ais.Bucket) error { return s.behind }

func TestRemovalSparesWhatMayBeCurrent(t *testing.T) {
	rules, err := lifecycle.Parse([]byte(`<LifecycleConfiguration><Rule><Status>Enabled</Status><Filter/>
		<Expiration><ExpiredObjectDeleteMarker>true</ExpiredObjectDeleteMarker></Expiration>
		<NoncurrentVersionExpiration><NoncurrentDays>1</NoncurrentDays></NoncurrentVersionExpiration></Rule></LifecycleConfiguration>`))
	if err != nil {
		t.Fatal(err)
	}
	page := []ais.ListEntry{{Name: "a", Version: ais.VersionID{3}}, {Name: "a", Version: ais.VersionID{2}}, {Name: "a", Version: ais.VersionID{1}},
		{Name: "b", Version: ais.NullVersion, DeleteMarker: true, ModifiedUnix: 1000}}
	for name, c := range map[string]struct {
		sites twoSites
		want  []ais.VersionID
	}{
		"equal":          {twoSites{there: []ais.VersionID{{3}, {2}, {1}}}, []ais.VersionID{{2}, {1}, ais.NullVersion}},
		"rolled back":    {twoSites{there: []ais.VersionID{{2}, {1}}}, []ais.VersionID{{1}, ais.NullVersion}},
		"cut off":        {twoSites{err: ais.Errorf(ais.Unavailable, "away")}, []ais.VersionID{ais.NullVersion}},
		"being refilled": {twoSites{there: []ais.VersionID{{3}, {2}, {1}}, behind: ais.Errorf(ais.Unavailable, "behind")}, nil},
	} {
		task := job.NewRun(&control.Xaction{Kind: Name}).Task
		s := sweep{env: &job.Env{Objects: &c.sites, State: control.NewNewest(control.NewView())}, task: task, scan: &job.Scan{Bucket: &ais.Bucket{}}, rules: rules, now: time.Now(),
			other: &otherSite{Destination: &c.sites, task: task}}
		s.other.greet(t.Context())
		if _, err := s.page(t.Context(), page, true); err != nil {
			t.Fatal(err)
		}
		var got []ais.VersionID
		for _, r := range c.sites.deleted {
			got = append(got, *r.Version)
			if want := r.Name == "a"; r.Noncurrent != want {
				t.Errorf("%s: the removal of %s has Noncurrent = %t", name, r.Version, r.Noncurrent)
			}
			if r.Version.IsNull() && r.Condition.Check(&ais.Object{Size: 1, ModifiedUnix: 2000}) == nil {
				t.Errorf("%s: the removal of a null marker would delete a write that has replaced it", name)
			}
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: removed %v, want %v", name, got, c.want)
		}
	}
}

func TestVersionIsNotNoncurrentBeforeItWasWritten(t *testing.T) {
	rules, err := lifecycle.Parse([]byte(`<LifecycleConfiguration><Rule><Status>Enabled</Status><Filter/>
		<NoncurrentVersionExpiration><NoncurrentDays>1</NoncurrentDays></NoncurrentVersionExpiration></Rule></LifecycleConfiguration>`))
	if err != nil {
		t.Fatal(err)
	}
	now := time.Now()
	page := []ais.ListEntry{{Name: "a", Version: ais.NullVersion, ModifiedUnix: 1000}, {Name: "a", Version: ais.VersionID{1}, ModifiedUnix: now.UnixMilli()}}
	store := &twoSites{}
	s := sweep{env: &job.Env{Objects: store, State: control.NewNewest(control.NewView())}, task: job.NewRun(&control.Xaction{Kind: Name}).Task,
		scan: &job.Scan{Bucket: &ais.Bucket{}}, rules: rules, now: now}
	if _, err := s.page(t.Context(), page, true); err != nil || len(store.deleted) != 0 {
		t.Errorf("got %d deletions and %v, want none", len(store.deleted), err)
	}
}
