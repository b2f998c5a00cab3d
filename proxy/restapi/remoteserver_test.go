package restapi_test

import (
	"archive/zip"
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/ais/ais/internal/sockets"
	"github.com/ais/ais/xact/remote"
)

func (a anyRemote) Client(_ context.Context, name string) (*remote.Client, error) {
	r, err := a.view().Remote(name)
	if err != nil {
		return nil, err
	}
	return remote.NewClient(sockets.OS(), r, remote.Keys{Access: "hidden-key", Secret: "hidden-secret"}, 1)
}

// smallMinIO has one bucket with one object, and lets nobody read its policy.
func smallMinIO(w http.ResponseWriter, r *http.Request) {
	w.Header().Set("Server", "MinIO")
	w.Header().Set("Connection", "close")
	var body string
	switch query := r.URL.Query(); {
	case r.URL.Path == "/":
		body = "<ListAllMyBucketsResult><Buckets><Bucket><Name>photos</Name></Bucket></Buckets></ListAllMyBucketsResult>"
	case strings.HasSuffix(r.URL.Path, "/export-iam"):
		_ = zip.NewWriter(w).Close() // the client reports a failure
	case query.Has("list-type"):
		body = "<ListBucketResult><Contents><Key>cat</Key><Size>3</Size><LastModified>2020-01-01T00:00:00Z</LastModified></Contents></ListBucketResult>"
	case query.Has("versioning"):
		body = "<VersioningConfiguration/>"
	case query.Has("policy"):
		w.WriteHeader(http.StatusForbidden)
		body = "<Error><Code>AccessDenied</Code></Error>"
	default:
		w.WriteHeader(http.StatusNotFound)
		body = "<Error><Code>NoSuchTagSet</Code></Error>"
	}
	_, _ = io.WriteString(w, body) // likewise
}

func visitRemoteServer(t *testing.T, s *service) {
	source := httptest.NewServer(http.HandlerFunc(smallMinIO))
	defer source.Close()
	s.raw(t, "POST", "/v1/remotes", `{"name":"small","url":"`+source.URL+`","access_key":"hidden-key","secret_key":"hidden-secret"}`, nil)
	for path, want := range map[string]string{
		"/buckets": "photos", "/buckets/photos": "s3:GetBucketPolicy", "/buckets/photos/versions": "cat", "/users": "export",
	} {
		if status, _, body := s.raw(t, "GET", "/v1/remotes/small"+path, "", nil); status != 200 || !strings.Contains(body, want) || strings.Contains(body, "hidden") {
			t.Errorf("%s: got %d %s, want %q", path, status, body, want)
		}
	}
	s.exchange(t, "PATCH /v1/remotes/small/ledger", `{"entries":{"user ann":"1 2","user bob":"3 4"}}`, 200, "")
	s.exchange(t, "PATCH /v1/remotes/small/ledger", `{"entries":{"user ann":""}}`, 200, "")
	s.exchange(t, "GET /v1/remotes/small/ledger", "", 200, `{"entries":{"user bob":"3 4"}}`)
	s.raw(t, "DELETE", "/v1/remotes/small", "", nil)
	if ledger := s.state.View().ImportLedger("small"); ledger != nil {
		t.Errorf("a removed remote has the ledger %v", ledger)
	}
}
