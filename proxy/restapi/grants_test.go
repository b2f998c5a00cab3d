package restapi_test

import (
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"
)

// visitGrants gives many grants at once, none of which may be lost.
func visitGrants(t *testing.T, s *service) {
	want := func(status int, method, path, body string) string {
		got, _, reply := s.raw(t, method, "/v1/"+path, body, nil)
		if got != status {
			t.Errorf("%s %s %s: got %d %s, want %d", method, path, body, got, reply, status)
		}
		return reply
	}
	want(http.StatusCreated, "POST", "buckets", `{"name":"shared"}`)
	want(http.StatusOK, "PUT", "groups/sharers", `{"policies":[]}`)
	const count = 16
	var all sync.WaitGroup
	for i := range count {
		all.Go(func() {
			want(http.StatusOK, "POST", "buckets/shared/grants", fmt.Sprintf(`{"group":"sharers","prefix":"%d/","read":true}`, i))
		})
	}
	all.Wait()
	if got := strings.Count(want(http.StatusOK, "GET", "buckets/shared/grants", ""), "sharers"); got != count {
		t.Errorf("got %d grants, want %d", got, count)
	}
	want(http.StatusBadRequest, "POST", "buckets/shared/grants", `{"group":"sharers"}`)
	want(http.StatusBadRequest, "POST", "buckets/shared/grants", `{"group":"sharers","user":"root","read":true}`)
	want(http.StatusOK, "POST", "buckets/shared/grants/revoke", `{"group":"sharers","read":true}`)
	want(http.StatusOK, "GET", "access?action=CreateBucket&bucket=new&user="+otherKey, "")
	want(http.StatusNoContent, "DELETE", "groups/sharers", "")
	want(http.StatusNoContent, "DELETE", "buckets/shared", "")
}
