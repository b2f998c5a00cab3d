package restapi_test

import (
	"net/http"
	"testing"
)

func visitUndo(t *testing.T, s *service) {
	want := func(status int, method, path, body string) {
		t.Helper()
		if got, _, reply := s.raw(t, method, "/v1/"+path, body, nil); got != status {
			t.Errorf("%s %s %s: got %d %s, want %d", method, path, body, got, reply, status)
		}
	}
	want(http.StatusCreated, "POST", "buckets", `{"name":"undone","undo":"7d"}`)
	want(http.StatusOK, "GET", "buckets/undone/retained", "")
	want(http.StatusBadRequest, "DELETE", "objects/undone/key?erase=true", "")
	want(http.StatusNotFound, "POST", "buckets/undone/erase", "")
	want(http.StatusNoContent, "DELETE", "buckets/undone?force=true", "")
	want(http.StatusOK, "GET", "removed-buckets", "")
	want(http.StatusNotFound, "POST", "buckets/undone/undelete", `{"id":"1"}`)
	want(http.StatusOK, "POST", "buckets/undone/undelete", "")
	want(http.StatusNoContent, "DELETE", "buckets/undone", "")
	want(http.StatusNoContent, "POST", "buckets/undone/erase", "")
	want(http.StatusNotFound, "POST", "buckets/undone/undelete", "")
}
