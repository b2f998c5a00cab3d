package expire

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/lifecycle"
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

// taskAtHome returns a task as a target runs it, for the keys of its own slots.
func taskAtHome() *job.Task {
	return job.ResumeRun(&control.Xaction{Kind: Name}, job.Report{}, &ais.SlotSet{}).Task
}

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
		task := taskAtHome()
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

// A listing begins a key again if its page has ended at a null version that is then deleted.
func TestVersionWrittenBetweenPagesIsNotCountedAsNoncurrent(t *testing.T) {
	rules, err := lifecycle.Parse([]byte(`<LifecycleConfiguration><Rule><Status>Enabled</Status><Filter/><NoncurrentVersionExpiration>
		<NoncurrentDays>1</NoncurrentDays><NewerNoncurrentVersions>2</NewerNoncurrentVersions></NoncurrentVersionExpiration></Rule></LifecycleConfiguration>`))
	if err != nil {
		t.Fatal(err)
	}
	now := time.Now()
	version := func(id byte, modified int64) ais.ListEntry {
		return ais.ListEntry{Name: "a", Version: ais.VersionID{id}, ModifiedUnix: modified}
	}
	null := ais.ListEntry{Name: "a", Version: ais.NullVersion, ModifiedUnix: 4000}
	older := []ais.ListEntry{version(3, 3000), version(2, 2000), version(1, 1000)}
	for _, second := range [][]ais.ListEntry{older, append([]ais.ListEntry{version(5, now.UnixMilli())}, older...)} {
		store := &twoSites{}
		s := sweep{env: &job.Env{Objects: store, State: control.NewNewest(control.NewView())}, task: taskAtHome(),
			scan: &job.Scan{Bucket: &ais.Bucket{}}, rules: rules, now: now}
		for i, page := range [][]ais.ListEntry{{null}, second} {
			if _, err := s.page(t.Context(), page, i == 1); err != nil {
				t.Fatal(err)
			}
		}
		if len(store.deleted) != 1 || *store.deleted[0].Version != (ais.VersionID{1}) {
			t.Errorf("with %d more versions: got %d deletions, want only that of the oldest", len(second), len(store.deleted))
		}
	}
}

func TestEveryJobOfAClusterSparesWhatHasBecomeCurrent(t *testing.T) {
	rules, err := lifecycle.Parse([]byte(`<LifecycleConfiguration><Rule><Status>Enabled</Status><Filter/>
		<NoncurrentVersionExpiration><NoncurrentDays>1</NoncurrentDays></NoncurrentVersionExpiration></Rule></LifecycleConfiguration>`))
	if err != nil {
		t.Fatal(err)
	}
	for name, task := range map[string]*job.Task{
		"partitioned":                  taskAtHome(),
		"leased by an earlier release": job.NewRun(&control.Xaction{Node: 1}).Task,
	} {
		store := &twoSites{}
		s := sweep{env: &job.Env{Self: 1, Objects: store, State: control.NewNewest(control.NewView())}, task: task,
			scan: &job.Scan{Bucket: &ais.Bucket{}}, rules: rules, now: time.Now()}
		page := []ais.ListEntry{{Name: "a", Version: ais.VersionID{2}}, {Name: "a", Version: ais.VersionID{1}}}
		if _, err := s.page(t.Context(), page, true); err != nil || len(store.deleted) != 1 {
			t.Fatalf("%s: got %d deletions and %v, want one", name, len(store.deleted), err)
		}
		if !store.deleted[0].Noncurrent {
			t.Errorf("%s: the deletion does not require a noncurrent version", name)
		}
	}
}
