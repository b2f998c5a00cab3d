package restapi_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
)

func TestASnapshotThatAnEarlierReleaseHasHiddenIsNamed(t *testing.T) {
	s := start(t)
	want := func(method, path, body, part string, count int) {
		t.Helper()
		if status, _, reply := s.raw(t, method, "/v1/"+path, body, nil); status >= http.StatusBadRequest || strings.Count(reply, part) != count {
			t.Errorf("%s %s: got %d %s, want %q %d times", method, path, status, reply, part, count)
		}
	}
	s.fleet.propose(t, control.ClusterLevel{Level: 14}) // release 0.5.0
	want("POST", "buckets", `{"name":"past","undo":"7d"}`, `"past"`, 1)
	want("POST", "buckets/past/snapshots", `{"name":"one"}`, "past--one", 1)
	want("POST", "buckets/past/snapshots", `{"name":"two"}`, "past--two", 1)
	want("GET", "cluster", "", "is hidden from S3 clients", 0)

	s.fleet.propose(t, control.BucketCreate{Bucket: ais.Bucket{Name: "past--one"}})
	s.fleet.propose(t, control.ClusterLevel{Level: control.Level})
	want("GET", "buckets/past/snapshots", "", `"hidden":true`, 1)
	want("GET", "cluster", "", `"text":"snapshot past@one is hidden from S3 clients`, 1)
	want("GET", "cluster", "", "past@two", 0)

	want("PATCH", "buckets/past--one", `{"name":"other"}`, `"other"`, 1)
	want("GET", "buckets/past/snapshots", "", `"hidden":true`, 0)
	want("GET", "cluster", "", "is hidden from S3 clients", 0)
}
