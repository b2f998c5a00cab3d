package restapi_test

import (
	"net/http"
	"strings"
	"testing"

	api "github.com/ais/ais/api/client"
)

func TestTheSuffixOfAnEmptyObjectIsTheObject(t *testing.T) {
	s := start(t)
	c := s.client(t, rootKey, rootSecret)
	if _, err := c.CreateBucket(t.Context(), api.BucketCreate{Name: "bbb"}); err != nil {
		t.Fatal(err)
	}
	if _, err := c.Put(t.Context(), "bbb", "empty", strings.NewReader(""), 0, nil); err != nil {
		t.Fatal(err)
	}
	for header, want := range map[string]int{"bytes=-5": 200, "bytes=-0": 416, "bytes=0-": 416} {
		status, _, body := s.raw(t, "GET", "/v1/objects/bbb/empty?redirect=false", "", func(r *http.Request) { r.Header.Set("Range", header) })
		if status != want {
			t.Errorf("%s: got %d %q, want %d", header, status, body, want)
		}
	}
}
