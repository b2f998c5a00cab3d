package archive

import (
	"context"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/test/jobtest"
	"github.com/ais/ais/xact/job"
	"github.com/ais/ais/xact/remote"
)

// oneVersion is a target with a single version.
type oneVersion struct {
	job.Home
	object ais.Object
}

func (v *oneVersion) HoldsArchived(_ *ais.Bucket, state ais.ArchiveState) bool {
	a := v.object.Attributes.Archive
	return a != nil && a.State == state
}

func (v *oneVersion) List(_ context.Context, _ ais.MapVersion, r *ais.ListRequest) (*ais.ListPage, error) {
	if a := v.object.Attributes.Archive; a == nil || !reflect.DeepEqual(r.Tags, ais.ArchiveFilter(a.State)) {
		return &ais.ListPage{}, nil
	}
	return &ais.ListPage{Entries: []ais.ListEntry{{Name: v.object.Name}}}, nil
}

func (v *oneVersion) Stat(context.Context, *ais.Bucket, string, *ais.VersionID) (*ais.Object, error) {
	return new(v.object), nil
}

func (v *oneVersion) Amend(_ context.Context, r *ais.AmendRequest) (*ais.Object, error) {
	a, err := r.Change(new(v.object))
	if err == nil {
		v.object.Attributes = a
	}
	return new(v.object), err
}

// withVersion returns a bucket with a version in a state, whose archive cannot be reached.
func withVersion(t *testing.T, state ais.ArchiveState, closing bool) (*jobtest.Rig, Needs, *ais.Attributes) {
	r := jobtest.New(t, 1)
	properties := map[string]string{ais.PropertyArchive: "far/cold/d"}
	if closing {
		properties[ais.PropertyArchiveClosing] = "true"
	}
	r.CreateBucket("cold", properties)
	v := &oneVersion{object: ais.Object{Name: "k", Size: 1, Attributes: ais.Attributes{Archive: &ais.Archive{State: state, Store: "far/cold/d"}}}}
	r.Env.Home = v
	return r, Needs{Store: v, Index: v, Tokens: NewTokens(), Remote: func(context.Context, string) (*remote.Client, error) {
		return nil, ais.NounErrorf(ais.Unavailable, control.NounRemote, "the remote is away")
	}}, &v.object.Attributes
}

func TestEachKindFindsItsOwnVersions(t *testing.T) {
	for _, c := range []struct {
		state   ais.ArchiveState
		closing bool
		want    []string
	}{
		{ais.ArchivePending, false, []string{Name}},
		{ais.ArchiveRestoring, false, []string{StageName}},
		{ais.ArchiveReleased, false, nil},
		{ais.ArchivePending, true, []string{StageName}},
		{ais.ArchiveReleased, true, []string{StageName}},
	} {
		r, n, _ := withVersion(t, c.state, c.closing)
		var got []string
		for _, found := range slices.Concat(New(n).Detect(r.Env, time.Now()), NewStage(n).Detect(r.Env, time.Now())) {
			got = append(got, found.Kind)
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s, closing %v: got the jobs %v, want %v", c.state, c.closing, got, c.want)
		}
	}
}

func TestAnAbsentRemoteChangesNoVersion(t *testing.T) {
	for state, construct := range map[ais.ArchiveState]func(Needs, *rests) job.Kind{ais.ArchivePending: archiving, ais.ArchiveRestoring: staging} {
		r, n, a := withVersion(t, state, false)
		if got := r.Run(construct(n, quickRests()), jobtest.On(0), ""); !strings.Contains(got.Error, "the remote is away") || a.Archive.State != state {
			t.Errorf("%s: got %+v and the state %s, want a failure that names the remote", state, got, a.Archive.State)
		}
	}
}

func TestAClosingArchiveRecallsPendingVersionsWithoutTheRemote(t *testing.T) {
	r, n, a := withVersion(t, ais.ArchivePending, true)
	if got := r.Run(NewStage(n), jobtest.On(0), ""); got.Stage != job.Done || a.Archive != nil {
		t.Errorf("got %+v and %+v, want a version without an archive state", got, a.Archive)
	}
}
