package restapi_test

import (
	"context"
	"net/http"
	"strings"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/test/jobtest"
	"github.com/ais/ais/xact"
	"github.com/ais/ais/xact/rollback"
)

// recordedSnapshots changes the control state, and waits for no target.
type recordedSnapshots struct{ state rollback.State }

func (s recordedSnapshots) Take(ctx context.Context, b *ais.Bucket, name string) (ais.Snapshot, error) {
	at, _, err := s.state.Propose(ctx, control.BucketFreeze{ID: b.ID, Snapshot: name})
	if err != nil {
		return ais.Snapshot{}, err
	}
	_, result, err := s.state.Propose(ctx, control.BucketThaw{ID: b.ID, Freeze: at, Snapshot: name})
	if err != nil {
		return ais.Snapshot{}, err
	}
	return result.Bucket.Snapshot(name)
}

func (s recordedSnapshots) Remove(ctx context.Context, b *ais.Bucket, name string) error {
	_, _, err := s.state.Propose(ctx, control.BucketUnsnapshot{ID: b.ID, Snapshot: name})
	return err
}

type allowingStarter struct{ rollback.Starter }

func (allowingStarter) AllowDelete(context.Context, map[string]string, *ais.Bucket, string) error {
	return nil
}

// newRollbacks returns a service for which every bucket has one object that is newer than its snapshots.
func newRollbacks(state rollback.State) *rollback.Service {
	newer := ais.ListEntry{Name: "new", Version: ais.VersionID{0x7f}}
	return &rollback.Service{State: state, Objects: &jobtest.Listing{Entries: []ais.ListEntry{newer}}, Starter: allowingStarter{}, NewID: xact.NewID,
		Cut: func(_ context.Context, b *ais.Bucket) (ais.Cut, error) { return b.Cut, nil }}
}

func visitSnapshots(t *testing.T, s *service) {
	want := func(status int, method, path, body, part string) {
		t.Helper()
		if got, _, reply := s.raw(t, method, "/v1/buckets"+path, body, nil); got != status || !strings.Contains(reply, part) {
			t.Errorf("%s %s %s: got %d %s, want %d with %q", method, path, body, got, reply, status, part)
		}
	}
	want(http.StatusCreated, "POST", "", `{"name":"past"}`, "")
	want(http.StatusBadRequest, "POST", "/past/snapshots", `{"name":"one"}`, "need versioning")
	want(http.StatusBadRequest, "POST", "/past/rollback", `{"to":"2020-01-01T00:00:00Z"}`, "need versioning")
	want(http.StatusOK, "PATCH", "/past", `{"versioning":"enabled"}`, "")
	want(http.StatusCreated, "POST", "/past/snapshots", `{"name":"one"}`, "past--one")
	want(http.StatusCreated, "POST", "/past/snapshots", `{"name":"two"}`, "past--two")
	want(http.StatusOK, "GET", "/past/snapshots", "", "past--one")
	want(http.StatusOK, "GET", "/past%40one/sizes", "", `"objects"`)
	want(http.StatusOK, "GET", "/past%40one/actions", "", `"actions":[]`)

	want(http.StatusOK, "GET", "/past/rollback?snapshot=one", "", `"delete"`)
	want(http.StatusNotFound, "GET", "/past/rollback?snapshot=three", "", "no snapshot")
	want(http.StatusBadRequest, "POST", "/past/rollback", `{}`, "either a snapshot or a time")
	want(http.StatusBadRequest, "POST", "/past/rollback", `{"to":"2020-01-01T00:00:00Z"}`, "begins at")
	want(http.StatusBadRequest, "POST", "/past/rollback", `{"to":"2920-01-01T00:00:00Z"}`, "in the future")
	want(http.StatusForbidden, "POST", "/past--one/rollback", `{"snapshot":"one"}`, "read-only")
	want(http.StatusCreated, "POST", "/past/rollback", `{"snapshot":"one"}`, "rollback")
	want(http.StatusOK, "POST", "/past/rollback", `{"snapshot":"one"}`, "rollback")
	want(http.StatusConflict, "POST", "/past/rollback", `{"snapshot":"two"}`, "already rolling back")
	want(http.StatusPreconditionFailed, "DELETE", "/past/snapshots/one", "", "is rolling bucket")
	want(http.StatusNoContent, "DELETE", "/past/snapshots/two", "", "")
}
