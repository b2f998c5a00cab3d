package expire

import (
	"context"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/lifecycle"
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

func TestNoncurrentTransitionSparesAVersionThatIsCurrent(t *testing.T) {
	rules, err := lifecycle.Parse([]byte(`<LifecycleConfiguration><Rule><Status>Enabled</Status><Filter/><NoncurrentVersionTransition>
		<NoncurrentDays>0</NoncurrentDays><StorageClass>GLACIER</StorageClass></NoncurrentVersionTransition></Rule></LifecycleConfiguration>`))
	if err != nil {
		t.Fatal(err)
	}
	b := &ais.Bucket{Properties: map[string]string{ais.PropertyArchive: "far/cold/d"}}
	for _, latest := range []bool{false, true} {
		home := &restoredHome{object: ais.Object{Name: "k", Size: 1 << 20, Latest: latest}}
		s := sweep{Needs: Needs{Store: home}, env: &job.Env{State: oneBucket{view: control.NewView()}}, task: job.NewRun(&control.Xaction{Kind: Name}).Task,
			scan: &job.Scan{Bucket: b}, rules: rules, now: time.Now(), held: &ais.ListEntry{Name: "k"}, facts: lifecycle.Version{Name: "k", Size: 1 << 20}}
		err := s.transition(t.Context())
		if queued := home.object.Attributes.Archive != nil; err != nil || queued == latest {
			t.Errorf("latest %t: got queued %t, %v", latest, queued, err)
		}
	}
}
