package s3

import (
	"strings"
	"testing"
)

// tagSet is a document with tags, given as name and value.
func tagSet(pairs ...string) string {
	var b strings.Builder
	b.WriteString("<Tagging><TagSet>")
	for i := 0; i < len(pairs); i += 2 {
		b.WriteString("<Tag><Key>" + pairs[i] + "</Key><Value>" + pairs[i+1] + "</Value></Tag>")
	}
	b.WriteString("</TagSet></Tagging>")
	return b.String()
}

func TestObjectTagging(t *testing.T) {
	w := newWorld(t)
	w.bucket("bucket")
	w.put("bucket", "key", "x")
	tags := func(want string) {
		t.Helper()
		if got := w.expect(200, "", "GET", "/bucket/key?tagging", ""); !strings.Contains(got.body, strings.TrimPrefix(want, "<Tagging>")) {
			t.Errorf("tags: got %s, want %s", got.body, want)
		}
	}
	before := w.do("HEAD", "/bucket/key", "")
	w.expect(200, "", "PUT", "/bucket/key?tagging", tagSet("colour", "light blue", "a/b:c", ""))
	tags(tagSet("colour", "light blue", "a/b:c", ""))
	after := w.do("HEAD", "/bucket/key", "")
	if after.header.Get("X-Amz-Tagging-Count") != "2" {
		t.Errorf("count: got %q, want 2", after.header.Get("X-Amz-Tagging-Count"))
	}
	for _, same := range []string{"ETag", "Last-Modified", "Content-Length", "Content-Type"} {
		if before.header.Get(same) != after.header.Get(same) {
			t.Errorf("%s changed from %q to %q", same, before.header.Get(same), after.header.Get(same))
		}
	}
	var eleven []string
	for i := range 11 {
		eleven = append(eleven, strings.Repeat("k", i+1), "v")
	}
	for _, c := range []struct {
		status         int
		code, document string
	}{
		{400, "MalformedXML", ""},
		{400, "MalformedXML", "<Tagging/>"},
		{400, "MalformedXML", "<Tagging><TagSet><Tag><Key>a</Key></Tag></TagSet></Tagging>"},
		{400, "MalformedXML", "<Tagging><TagSet><Tag><Value>a</Value></Tag></TagSet></Tagging>"},
		{400, "InvalidTag", tagSet("", "v")},
		{400, "InvalidTag", tagSet("a", "1", "a", "2")},
		{400, "InvalidTag", tagSet("a!", "1")},
		{400, "InvalidTag", tagSet("a", strings.Repeat("x", 257))},
		{400, "BadRequest", tagSet(eleven...)},
	} {
		w.expect(c.status, c.code, "PUT", "/bucket/key?tagging", c.document)
	}
	w.expect(400, "BadDigest", "PUT", "/bucket/key?tagging", tagSet(), "Content-Md5", "1B2M2Y8AsgTpgAmY7PhCfg==")
	w.expect(404, "NoSuchKey", "PUT", "/bucket/nothing?tagging", tagSet())
	w.expect(404, "NoSuchKey", "DELETE", "/bucket/nothing?tagging", "")
	tags(tagSet("colour", "light blue", "a/b:c", ""))
	w.expect(200, "", "PUT", "/bucket/key?tagging", tagSet(eleven[:20]...))
	tags(tagSet(eleven[:20]...))
	w.expect(204, "", "DELETE", "/bucket/key?tagging", "")
	tags(tagSet())
}
