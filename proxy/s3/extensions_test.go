package s3

import (
	"maps"
	"os"
	"regexp"
	"strings"
	"testing"
)

func TestExtensionsAreDocumented(t *testing.T) {
	page, err := os.ReadFile("../../docs/reference/minio.md")
	if err != nil {
		t.Fatal(err)
	}
	got := map[string]string{}
	for _, row := range regexp.MustCompile("(?m)^\\| `(.*)` \\| (served|refused|ignored) \\|").FindAllStringSubmatch(string(page), -1) {
		for name := range strings.SplitSeq(row[1], "`, `") {
			got[name] = row[2]
		}
	}
	want := map[string]string{}
	for _, e := range extensions {
		switch {
		case e.ignored:
			want[e.name] = "ignored"
		case len(e.served) > 0:
			want[e.name] = "served"
		default:
			want[e.name] = "refused"
		}
	}
	if !maps.Equal(got, want) {
		t.Errorf("the page says %v, the table %v", got, want)
	}
}

func TestUnservedExtensionsAreRefusedByName(t *testing.T) {
	w := newWorld(t)
	w.put(w.bucket("bucket"), "key", "precious")
	for _, e := range extensions {
		if e.ignored {
			continue
		}
		name := strings.Replace(e.name, "*", "Any", 1)
		method := "DELETE"
		if e.changesRead {
			method = "GET"
		}
		var got *reply
		switch e.in {
		case inHeader:
			got = w.do(method, "/bucket/key", "", name, "true")
		case inQuery:
			got = w.do(method, "/bucket/key?"+name+"=true", "")
		case inDocument:
			got = w.do("PUT", "/bucket?versioning", "<VersioningConfiguration><"+name+"><Days>1</Days></"+name+"></VersioningConfiguration>")
		}
		if got.status != 501 || !strings.Contains(got.body, e.name) {
			t.Errorf("%s: got %d %s", name, got.status, got.body)
		}
	}
	w.expect(200, "", "GET", "/bucket/key", "", "X-Minio-Source-Proxy-Request", "true")
}

func TestRespelledRulesKeepTheirScope(t *testing.T) {
	const tag = "<Tag><Key>a</Key><Value>b</Value></Tag>"
	for sent, want := range map[string]string{
		"":                                      "<Filter></Filter>",
		"<Prefix>a</Prefix><Filter/>":           "<Prefix>a</Prefix>",
		"<Prefix/><Filter>" + tag + "</Filter>": "<Filter>" + tag + "</Filter>",
		"<Filter><And>" + tag + "</And></Filter>":                   "<Filter>" + tag + "</Filter>",
		"<Filter><And/></Filter>":                                   "MalformedXML",
		"<Prefix>a</Prefix><Filter>" + tag + "</Filter>":            "MalformedXML",
		"<Filter><Prefix>a</Prefix><And>" + tag + "</And></Filter>": "MalformedXML",
	} {
		c, err := parseLifecycle([]byte("<LifecycleConfiguration><Rule>" + sent + "<Status>Enabled</Status><Expiration><Days>1</Days>" +
			"<ExpiredObjectDeleteMarker>false</ExpiredObjectDeleteMarker></Expiration></Rule></LifecycleConfiguration>"))
		got := codeOfError(err)
		if err == nil {
			_, got, _ = strings.Cut(string(c.Append(nil)), "</ID>")
			got, _, _ = strings.Cut(got, "<Status>")
		}
		if got != want {
			t.Errorf("%s: got %s, want %s", sent, got, want)
		}
	}
}

func TestAKeyInAnotherEncodingIsNotGuessed(t *testing.T) {
	_, err := parseDelete([]byte(`<?xml version="1.0" encoding="ISO-8859-1"?><Delete><Object><Key>ü</Key></Object></Delete>`))
	if codeOfError(err) != "MalformedXML" {
		t.Errorf("got %v", err)
	}
}

func TestAProxyMayRemoveASignedExpect(t *testing.T) {
	w := newWorld(t)
	w.bucket("bbb")
	if got := w.raw("PUT /bbb/k HTTP/1.1\r\n" + signedLines("expect", "100-continue") + "Content-Length: 1\r\n\r\nx"); !strings.Contains(got, "200 OK") {
		t.Errorf("got %s", got)
	}
}

func TestUploadsOfMinIOsBatchReplicationAreStored(t *testing.T) {
	w := newWorld(t)
	w.bucket("bucket")
	w.expect(200, "", "PUT", "/bucket/key", "x", "X-Minio-Source-Mtime", "2020-01-01T00:00:00Z", "X-Minio-Source-Etag", "1",
		"X-Minio-Source-Replication-Request", "true", "X-Minio-Internal-Actual-Size", "1")
}

func TestMinIOsMetadataPrefixIsStored(t *testing.T) {
	w := newWorld(t)
	w.bucket("bucket")
	w.expect(200, "", "PUT", "/bucket/key", "meow", "X-Minio-Meta-Colour", "red", "X-Amz-Meta-Colour", "blue")
	if h := w.do("HEAD", "/bucket/key", "").header; h.Get("X-Amz-Meta-X-Minio-Meta-Colour") != "red" || h.Get("X-Amz-Meta-Colour") != "blue" {
		t.Errorf("got %v, want both colours", h)
	}
	w.expect(204, "", "DELETE", "/bucket/key", "", "X-Minio-Meta-Colour", "red")
}
