package cli

import (
	"encoding/json"
	"encoding/xml"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/ais/ais/api/client"
)

// deleteServer lists some versions on one page, and records how they are deleted.
type deleteServer struct {
	t      *testing.T
	listed []client.Object
	denied func(client.Deletion) bool
	// cutAfter makes a batch fail with 503 after so many keys, if it is not 0.
	cutAfter int

	mu               sync.Mutex
	deleted          []client.Deletion
	batches, singles int
}

func newDeleteServer(t *testing.T, keys int, versions ...string) *deleteServer {
	s := &deleteServer{t: t, denied: func(client.Deletion) bool { return false }}
	for i := range keys {
		for _, v := range versions {
			s.listed = append(s.listed, client.Object{Name: fmt.Sprintf("k%04d", i), Version: v})
		}
	}
	return s
}

func (s *deleteServer) serve(w http.ResponseWriter, r *http.Request) {
	s.mu.Lock()
	defer s.mu.Unlock()
	one := client.Deletion{Name: strings.TrimPrefix(r.URL.Path, "/v1/objects/bucket/"), Version: r.URL.Query().Get("version")}
	switch r.Method {
	case http.MethodGet:
		if err := json.NewEncoder(w).Encode(client.ObjectPage{Objects: s.listed}); err != nil {
			s.t.Error(err)
		}
	case http.MethodHead:
		if slices.Contains(s.deleted, one) {
			w.WriteHeader(http.StatusNotFound)
		}
	case http.MethodPost:
		s.serveBatch(w, r)
	case http.MethodDelete:
		s.singles++
		if !s.delete(one) {
			w.WriteHeader(http.StatusForbidden)
			_, _ = io.WriteString(w, `{"error":{"message":"Access Denied"}}`)
		}
	}
}

func (s *deleteServer) serveBatch(w http.ResponseWriter, r *http.Request) {
	s.batches++
	var request struct{ Object []client.Deletion }
	if err := xml.NewDecoder(r.Body).Decode(&request); err != nil {
		s.t.Error(err)
	}
	var refused strings.Builder
	for i, d := range slices.Backward(request.Object) {
		if s.cutAfter > 0 && len(request.Object)-i > s.cutAfter {
			w.WriteHeader(http.StatusServiceUnavailable)
			return
		}
		if !s.delete(d) {
			fmt.Fprintf(&refused, "<Error><Key>%s</Key><VersionId>%s</VersionId></Error>", d.Name, d.Version)
		}
	}
	_, _ = fmt.Fprintf(w, "<DeleteResult>%s</DeleteResult>", &refused)
}

func (s *deleteServer) delete(d client.Deletion) bool {
	if s.denied(d) {
		return false
	}
	if slices.Contains(s.deleted, d) {
		s.t.Errorf("%+v is deleted twice", d)
	}
	s.deleted = append(s.deleted, d)
	return true
}

// rm empties the bucket, checks the counts, and returns standard error.
func (s *deleteServer) rm(wantCode, deleted, batches, singles int, flags ...string) string {
	s.t.Helper()
	code, stderr := runAgainst(s.t, s.serve, append([]string{"rm", "-r", "bucket"}, flags...)...)
	if got, want := [...]int{code, len(s.deleted), s.batches, s.singles}, [...]int{wantCode, deleted, batches, singles}; got != want {
		s.t.Errorf("exit status, deletions, batches and single requests: got %v, want %v; %s", got, want, stderr)
	}
	return stderr
}

func TestRemoveDeletesInBatches(t *testing.T) {
	s := newDeleteServer(t, 2500, "current")
	s.rm(0, 0, 0, 0, "--dry-run")
	awkward := []string{"/k0000", "k\x01", "k\r", "k\uffff"}
	for _, name := range awkward {
		s.listed = append(s.listed, client.Object{Name: name})
	}
	s.rm(0, 2504, 3, len(awkward))
	for _, o := range s.listed {
		if !slices.Contains(s.deleted, client.Deletion{Name: o.Name}) {
			t.Errorf("%q is not deleted, or its current version is", o.Name)
		}
	}
}

func TestRemoveReportsEachRefusedKey(t *testing.T) {
	s := newDeleteServer(t, 30, "")
	s.denied = func(d client.Deletion) bool { return d.Name < "k0020" }
	stderr := s.rm(exitFailed, 10, 1, 20, "--parallel", "1")
	if strings.Count(stderr, "access denied; this needs s3:DeleteObject") != 20 || !strings.Contains(stderr, "20 of 30 deletions failed") {
		t.Errorf("got %s", stderr)
	}
}

func TestRemoveThatGivesUpHasDeletedNothing(t *testing.T) {
	s := newDeleteServer(t, 2000, "")
	s.denied = func(d client.Deletion) bool { return d.Name < "k1000" }
	code, stderr := runAgainst(t, s.serve, "rm", "-r", "bucket")
	if code != exitFailed || len(s.deleted) > 0 || !strings.Contains(stderr, "have all failed") {
		t.Errorf("exit %d after %d deletions: %s", code, len(s.deleted), stderr)
	}
}

func TestRemoveNeverMakesAnOldVersionCurrent(t *testing.T) {
	s := newDeleteServer(t, 10, "new", "middle", "old")
	s.denied = func(d client.Deletion) bool { return d == client.Deletion{Name: "k0003", Version: "middle"} }
	s.rm(exitFailed, 28, 3, 1, "--all-versions")
	if slices.Contains(s.deleted, client.Deletion{Name: "k0003", Version: "new"}) {
		t.Error("the newest version is deleted, although an older one has stayed")
	}
}

func TestRemoveAddsNoSecondMarkerAfterAFailedBatch(t *testing.T) {
	s := newDeleteServer(t, 10, "")
	s.cutAfter = 6
	s.rm(0, 10, 1, 4)
}
