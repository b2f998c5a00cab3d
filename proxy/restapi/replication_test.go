package restapi_test

import (
	"strings"
	"testing"

	api "github.com/ais/ais/api/client"
)

// visitReplication needs the newest command level.
func visitReplication(t *testing.T, s *service, c *api.Client) {
	for _, name := range []string{"copied", "second"} {
		if _, err := c.CreateBucket(t.Context(), api.BucketCreate{Name: name}); err != nil {
			t.Fatal(err)
		}
	}
	const bucket, status = "/v1/buckets/copied", "/v1/buckets/copied/replication"
	for _, step := range []struct {
		method, path, body string
		status             int
		says               string
	}{
		{"GET", status, "", 404, "is not replicated"},
		{"PATCH", bucket, `{"replicate":"old/there"}`, 400, "ais remote add"},
		{"POST", "/v1/remotes", remoteBody + "}", 201, ""},
		{"PATCH", bucket, `{"replicate":"old"}`, 400, "REMOTE/BUCKET"},
		{"PATCH", bucket, `{"replicate":"old/there//a"}`, 400, "segment"},
		{"PATCH", bucket, `{"replicate":"old/there/a"}`, 200, `"old/there/a/"`},
		{"GET", bucket, "", 200, `"feed":true`},
		{"GET", status, "", 200, `"syncing"`},
		{"GET", bucket + "/pairing", "", 200, `"site"`},
		{"PUT", bucket + "/pairing", `{}`, 400, "cannot pair"},
		{"POST", bucket + "/pairing", `{"from":"1"}`, 200, `"site"`},
		{"PUT", "/v1/replicas/absent/key?digest=0", "x", 404, ""},
		{"PATCH", bucket, `{"feed":false}`, 400, "needs its change feed"},
		{"PATCH", "/v1/buckets/second", `{"replicate":"old/there"}`, 400, "overlaps"},
		{"PATCH", "/v1/buckets/second", `{"replicate":"old/there/ab"}`, 200, ""},
		{"PATCH", bucket, `{"replicate":"","feed":false}`, 200, ""},
		{"GET", status, "", 404, ""},
		{"DELETE", "/v1/buckets/second", "", 204, ""},
		{"DELETE", bucket, "", 204, ""},
		{"DELETE", "/v1/remotes/old", "", 204, ""},
	} {
		if got, _, body := s.raw(t, step.method, step.path, step.body, nil); got != step.status || !strings.Contains(body, step.says) {
			t.Errorf("%+v: got %d %s", step, got, body)
		}
	}
	if left := s.state.View().Replications(); len(left) > 0 {
		t.Errorf("the control state still has the replications %v", left)
	}
}
