package restapi_test

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/control"
)

func (s *service) exchange(t *testing.T, request, body string, status int, part string) http.Header {
	t.Helper()
	method, path, _ := strings.Cut(request, " ")
	got, header, reply := s.raw(t, method, path, body, nil)
	absent, negated := strings.CutPrefix(part, "!")
	if got != status || strings.Contains(reply, absent) == negated {
		t.Errorf("%s %s: got %d %s, want %d with %q", request, body, got, reply, status, part)
	}
	return header
}

func (s *service) setProperty(t *testing.T, bucket, name, value string) {
	t.Helper()
	old, _ := s.state.View().Bucket(bucket)
	b := *old
	b.Properties = map[string]string{name: value}
	s.fleet.propose(t, control.BucketUpdate{Bucket: b})
}

func TestCompressionOfBuckets(t *testing.T) {
	s := start(t)
	s.fleet.propose(t, control.ClusterLevel{Level: control.Level})
	s.exchange(t, "POST /v1/buckets", `{"name":"old"}`, 201, "!compression")
	s.exchange(t, "PATCH /v1/config", `{"bucket.compression":"gzip"}`, 400, "want zstd or off")
	s.exchange(t, "PATCH /v1/config", `{"bucket.compression":"zstd"}`, 200, "")
	s.exchange(t, "POST /v1/buckets", `{"name":"logs"}`, 201, `"compression":"zstd"`)
	s.exchange(t, "POST /v1/buckets", `{"name":"films","compression":"off"}`, 201, "!compression")
	s.exchange(t, "GET /v1/buckets/old", "", 200, "!compression")
	s.exchange(t, "PATCH /v1/buckets/logs", `{"versioning":"enabled"}`, 200, `"compression":"zstd"`)

	const wasted = "bucket old has compression and default encryption: encrypted objects gain nothing"
	s.setProperty(t, "old", "encryption", "<ServerSideEncryptionConfiguration/>")
	s.exchange(t, "GET /v1/cluster", "", 200, "!gain nothing")
	header := s.exchange(t, "PATCH /v1/buckets/old", `{"compression":"zstd"}`, 200, `"compression":"zstd"`)
	if got := header.Get(api.HeaderWarning); !strings.Contains(got, wasted) {
		t.Errorf("got the warning %q, want %q", got, wasted)
	}
	s.exchange(t, "GET /v1/cluster", "", 200, wasted)
	s.exchange(t, "PATCH /v1/buckets/old", `{"compression":"off"}`, 200, "!compression")
	s.exchange(t, "GET /v1/cluster", "", 200, "!gain nothing")
}

func TestStatusNamesOverdueBuckets(t *testing.T) {
	s := start(t)
	s.fleet.propose(t, control.ClusterLevel{Level: control.Level})
	s.exchange(t, "POST /v1/buckets", `{"name":"backups","undo":"7d"}`, 201, "!expect_write")
	for _, bad := range []string{"26", "-1h", "500ms", "soon"} {
		s.exchange(t, "PATCH /v1/buckets/backups", `{"expect_write":"`+bad+`"}`, 400, "expect_write")
	}
	s.exchange(t, "PATCH /v1/buckets/backups", `{"expect_write":"26h"}`, 200, `"expect_write":"26h"`)
	s.exchange(t, "GET /v1/cluster", "", 200, "!expects a write")
	s.exchange(t, "GET /v1/buckets/backups", "", 200, "!write_overdue")
	b, _ := s.state.View().Bucket("backups")
	s.fleet.propose(t, control.BucketWritten{ID: b.ID, TimeUnix: time.Now().Add(-27 * time.Hour).UnixMilli()})
	s.exchange(t, "GET /v1/cluster", "", 200, "bucket backups expects a write every 26h, but has had none since")
	s.exchange(t, "GET /v1/buckets/backups", "", 200, `"write_overdue":true`)
	s.exchange(t, "PATCH /v1/buckets/backups", `{"expect_write":"2d"}`, 200, `"expect_write":"2d"`)
	s.exchange(t, "GET /v1/cluster", "", 200, "!expects a write")
	s.exchange(t, "PATCH /v1/buckets/backups", `{"expect_write":"1d"}`, 200, "")
	s.exchange(t, "GET /v1/cluster", "", 200, "expects a write every 1d")
	s.exchange(t, "DELETE /v1/buckets/backups", "", 204, "")
	s.exchange(t, "GET /v1/cluster", "", 200, "!expects a write")
}

func TestStatusNamesBucketsThatAreNotReplicated(t *testing.T) {
	s := start(t)
	for _, name := range []string{"ais-events", "films", "logs", "photos"} {
		s.exchange(t, "POST /v1/buckets", `{"name":"`+name+`"}`, 201, "")
	}
	s.exchange(t, "GET /v1/cluster", "", 200, "!not replicated")
	s.setProperty(t, "logs", ais.PropertyReplicate, "west/logs")
	s.exchange(t, "GET /v1/cluster", "", 200, "not replicated to a remote (films, photos)")
	s.setProperty(t, "films", ais.PropertyReplicate, "west/films")
	s.setProperty(t, "photos", ais.PropertyReplicate, "west/photos")
	s.exchange(t, "GET /v1/cluster", "", 200, "!not replicated")
}
