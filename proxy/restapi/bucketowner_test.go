package restapi_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
)

func TestStatusListsKeptOwnersUntilTheyAreReviewed(t *testing.T) {
	s := start(t)
	for _, c := range []control.Command{
		control.UserPut{User: control.User{Name: "ann", ID: "a1"}},
		control.BucketCreate{Bucket: ais.Bucket{Name: "kept", Owner: "a1"}},
		control.BucketCreate{Bucket: ais.Bucket{Name: "taken", Owner: "a1"}},
		control.ClusterLevel{Level: control.Level},
	} {
		if _, _, err := s.state.Propose(t.Context(), c); err != nil {
			t.Fatal(err)
		}
	}
	s.wantReply(t, "GET", "/v1/cluster", "", http.StatusOK, "s3:CreateBucket: kept (ann), taken (ann).")
	s.wantReply(t, "PATCH", "/v1/buckets/kept", `{"owner":"ann"}`, http.StatusOK, `"owner_assigned":true`)
	s.wantReply(t, "GET", "/v1/cluster", "", http.StatusOK, "s3:CreateBucket: taken (ann).")
	s.wantReply(t, "PATCH", "/v1/buckets/taken", `{"owner":"root"}`, http.StatusOK, "")
	if _, _, status := s.raw(t, "GET", "/v1/cluster", "", nil); strings.Contains(status, "the upgrade has kept") {
		t.Errorf("the note outlasts the review: %s", status)
	}
}
