package expire

import (
	"context"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/control"
	"github.com/ais/ais/xact/job"
)

// restoredHome is a target with one restored version.
type restoredHome struct {
	job.Home
	Store
	object ais.Object
}

func (h *restoredHome) List(_ context.Context, _ ais.MapVersion, r *ais.ListRequest) (*ais.ListPage, error) {
	if !r.Tags.Matches(h.object.Attributes.SearchTags()) {
		return &ais.ListPage{}, nil
	}
	return &ais.ListPage{Entries: []ais.ListEntry{{Name: h.object.Name}}}, nil
}

func (h *restoredHome) Amend(_ context.Context, r *ais.AmendRequest) (*ais.Object, error) {
	a, err := r.Change(&h.object)
	if err == nil {
		h.object.Attributes = a
	}
	return &h.object, err
}

type oneBucket struct {
	job.State
	view *control.View
}

func (s oneBucket) View() *control.View { return s.view }

func TestRestoresExpireWithoutLifecycleRules(t *testing.T) {
	state := control.NewMemory(control.NewView())
	if _, _, err := state.Propose(t.Context(), control.ClusterInit{Cluster: 1, HashSeed: 1}); err != nil {
		t.Fatal(err)
	}
	_, created, err := state.Propose(t.Context(), control.BucketCreate{Bucket: ais.Bucket{Name: "cold", CreatedUnix: 1, Policy: "copies=1",
		Properties: map[string]string{ais.PropertyArchive: "far/cold/d"}}})
	if err != nil {
		t.Fatal(err)
	}
	end := time.Date(2020, 1, 5, 0, 0, 0, 0, time.UTC)
	if len(due(state.View(), end)) != 1 {
		t.Errorf("bucket %s gets no daily job", created.Bucket.Name)
	}
	home := &restoredHome{object: ais.Object{Name: "k", Size: 1,
		Attributes: ais.Attributes{Archive: &ais.Archive{State: ais.ArchiveRestored, ExpiryUnix: end.Unix()}}}}
	env := &job.Env{State: oneBucket{view: state.View()}, Home: home}
	for i, want := range []ais.ArchiveState{ais.ArchiveRestored, ais.ArchivePending} {
		run := job.NewRun(&control.Xaction{Kind: Name, Created: end.AddDate(0, 0, i-1).UnixMilli()})
		if err := (Needs{Store: home}).work(t.Context(), env, run.Task); err != nil || home.object.Attributes.Archive.State != want {
			t.Errorf("day %d: got %s, %v, want %s", i, home.object.Attributes.Archive.State, err, want)
		}
	}

	tomorrow := time.Now().AddDate(0, 0, 1)
	home.object.Attributes.Archive = &ais.Archive{State: ais.ArchiveRestored, ExpiryUnix: tomorrow.Unix()}
	run := job.NewRun(&control.Xaction{Kind: Name, Created: tomorrow.AddDate(0, 0, 60).UnixMilli()})
	if err := (Needs{Store: home}).work(t.Context(), env, run.Task); err != nil || home.object.Attributes.Archive.State != ais.ArchiveRestored {
		t.Errorf("a job from a primary whose clock is ahead: got %s, %v", home.object.Attributes.Archive.State, err)
	}
}
