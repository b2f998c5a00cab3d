package integration

import (
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"
)

// versionsAtOnce: when a bucket is said to have versions, and locks, every node goes by it.
func versionsAtOnce(t *testing.T, f *fleet) {
	var raws []*raw
	for _, n := range f.nodes {
		raws = append(raws, newRaw(n))
	}
	const enabled = "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>"
	for i := range raws {
		at := func(k int) *raw { return raws[(i+k)%len(raws)] }
		bucket := fmt.Sprintf("versions-%d", i)
		at(0).makeBucket(t, bucket)
		do := func(k int, status int, c call) reply {
			t.Helper()
			r, err := at(k).do(t.Context(), c)
			if err != nil || r.status != status {
				t.Fatalf("%s %s?%s: got %v, %v, want status %d", c.method, c.path, c.query.Encode(), r, err, status)
			}
			return r
		}
		do(0, http.StatusOK, call{method: "PUT", path: "/" + bucket, query: url.Values{"versioning": {""}}, body: []byte(enabled)})
		for k := range 12 {
			path := fmt.Sprintf("/%s/%d", bucket, k)
			first := do(k, http.StatusOK, call{method: "PUT", path: path, body: []byte("1")}).header.Get("X-Amz-Version-Id")
			do(k+1, http.StatusOK, call{method: "PUT", path: path, body: []byte("2")})
			version := url.Values{"versionId": {first}}
			if got := do(k+2, http.StatusOK, call{method: "GET", path: path, query: version}); string(got.body) != "1" {
				t.Fatalf("%s: the first version is %q", path, got.body)
			}
			do(k, http.StatusNoContent, call{method: "DELETE", path: path, query: version})
			if got := do(k+1, http.StatusOK, call{method: "GET", path: path}); string(got.body) != "2" {
				t.Fatalf("%s: got %q, want 2", path, got.body)
			}
		}
		list := do(1, http.StatusOK, call{method: "GET", path: "/" + bucket, query: url.Values{"versions": {""}}})
		if n := strings.Count(string(list.body), "<Version>"); n != 12 {
			t.Fatalf("%s: %d versions, want 12", bucket, n)
		}
	}
}
