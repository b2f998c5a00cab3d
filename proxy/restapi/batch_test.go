package restapi_test

import (
	"io"
	"strings"
	"testing"

	"github.com/ais/ais/api/client"
)

// visitBatch checks how requests are read, for TestDocument. Package batch and the integration tests cover the stream.
func visitBatch(t *testing.T, s *service) {
	s.raw(t, "POST", "/v1/buckets", `{"name":"batched"}`, nil)
	s.raw(t, "PUT", "/v1/objects/batched/a", "abc", nil)
	s.raw(t, "PUT", "/v1/objects/batched/z", zipOf(t, "m", "member"), nil)
	const a = `{"bucket":"batched","key":"a"}`
	many := `{"entries":[` + strings.Repeat("{},", 10_000) + `{}]`
	for _, c := range []struct {
		body   string
		status int
		want   string
	}{
		{`{"entries":[` + a + `]}`, 200, "abc"},
		{`{"entries":[]}`, 400, "1 to 10000 entries"},
		{many + `}`, 400, "10001 entries"},
		{many + `,"entries":[]}`, 400, "twice"},
		{many + `} x`, 400, "request body"},
		{`{"entries":[{"bucket":"batched","kye":"a"}]}`, 400, `did you mean \"key\"`},
		{`{"entries":[{"bucket":"batched","key":"a","offset":"1"}]}`, 400, "whole number"},
		{`{"entries":[{"bucket":"batched","key":"` + "\xff" + `"}]}`, 400, "UTF-8"},
		{`{"entries":[{"bucket":"batched"}]}`, 400, "must not be empty"},
		{`{"entries":[{"key":"a"}]}`, 400, "bucket"},
		{`{"entries":[{"bucket":"batched","key":"a","length":-1}]}`, 400, "negative"},
		{`{"entries":[{"bucket":"batched","key":"a","offset":3}]}`, 416, "3 bytes"},
		{`{"entries":[` + a + `,{"bucket":"batched","key":"b"}]}`, 404, "entry 1"},
		{`{"entries":[{"bucket":"absent","key":"a"}],"allow_missing":true}`, 404, "absent"},
	} {
		if status, _, body := s.raw(t, "POST", "/v1/batch", c.body, nil); status != c.status || !strings.Contains(body, c.want) {
			t.Errorf("%.80s: got %d %.200q, want %d %q", c.body, status, body, c.status, c.want)
		}
	}

	r, err := client.Batch(t.Context(), portableClient(t, s, rootKey, rootSecret), client.BatchRequest{AllowMissing: true,
		Entries: []client.BatchEntry{{Bucket: "batched", Key: "z", Member: "m", Offset: 1, Length: 3}, {Bucket: "batched", Key: "b"}}})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = r.Close() }()
	for i, want := range []string{"batched/z/m=emb", "__404__/batched/b="} {
		f, err := r.Next()
		if err != nil {
			t.Fatal(err)
		}
		if content, _ := io.ReadAll(r); f.Name+"="+string(content) != want || f.Entry != i || f.Missing != (i == 1) {
			t.Errorf("file %d: got %+v with %q, want %s", i, f, content, want)
		}
	}
	if _, err := r.Next(); err != io.EOF {
		t.Errorf("after the last file: got %v, want EOF", err)
	}
	s.raw(t, "DELETE", "/v1/buckets/batched?force=true", "", nil)
}
