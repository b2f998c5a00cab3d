package restapi_test

import (
	"strings"
	"testing"
)

// visitZip asks for dry runs, for TestDocument. The console's tests download zip files from a cluster.
func visitZip(t *testing.T, s *service) {
	s.raw(t, "POST", "/v1/buckets", `{"name":"zipped"}`, nil)
	for _, key := range []string{"a/1", "a/2", "b"} {
		s.raw(t, "PUT", "/v1/objects/zipped/"+key, "abc", nil)
	}
	for query, want := range map[string]string{
		"zipped/zip?dry_run=true&prefix=a%2F": `{"objects":2,"bytes":6}`,
		"zipped/zip?prefix=c":                 "no key starts with",
		"zipped/zip?dry_run=maybe":            `"Invalid"`,
		"absent/zip":                          `"NotFound"`,
	} {
		if _, _, body := s.raw(t, "GET", "/v1/buckets/"+query, "", nil); !strings.Contains(body, want) {
			t.Errorf("%s: got %s, want %s", query, body, want)
		}
	}
	s.raw(t, "DELETE", "/v1/buckets/zipped?force=true", "", nil)
}
