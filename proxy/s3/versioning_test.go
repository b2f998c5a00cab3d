package s3

import (
	"fmt"
	"strings"
	"testing"

	"github.com/aws/aws-sdk-go-v2/aws"
	awss3 "github.com/aws/aws-sdk-go-v2/service/s3"
	"github.com/aws/aws-sdk-go-v2/service/s3/types"
)

const (
	enabled   = "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>"
	suspended = "<VersioningConfiguration><Status>Suspended</Status></VersioningConfiguration>"
)

// versions spells a page of the versions of a bucket, by the letters of their ids, "-" before a marker, "!" behind the
// latest.
func (w *world) versions(in *awss3.ListObjectVersionsInput, letters map[string]string) (string, *awss3.ListObjectVersionsOutput) {
	w.Helper()
	out, err := w.client.ListObjectVersions(w.Context(), in)
	if err != nil {
		w.Fatalf("list versions: %v", err)
	}
	var s strings.Builder
	one := func(key, id *string, latest *bool, marker string) {
		s.WriteString(marker + aws.ToString(key) + letters[aws.ToString(id)])
		if aws.ToBool(latest) {
			s.WriteString("!")
		}
		s.WriteString(" ")
	}
	for _, v := range out.Versions {
		one(v.Key, v.VersionId, v.IsLatest, "")
	}
	for _, v := range out.DeleteMarkers {
		one(v.Key, v.VersionId, v.IsLatest, "-")
	}
	for _, p := range out.CommonPrefixes {
		s.WriteString(aws.ToString(p.Prefix) + " ")
	}
	return strings.TrimSpace(s.String()), out
}

func TestMFADeleteIsReturnedOnceItIsSet(t *testing.T) {
	const disabled = "<MfaDelete>Disabled</MfaDelete>"
	w := newWorld(t)
	w.bucket("bucket")
	for i, document := range []string{enabled, strings.Replace(enabled, "<Status>", disabled+"<Status>", 1), enabled} {
		w.expect(200, "", "PUT", "/bucket?versioning", document)
		if got := w.do("GET", "/bucket?versioning", ""); strings.Contains(got.body, disabled) != (i > 0) {
			t.Errorf("after change %d: got %s", i, got.body)
		}
	}
}

func TestVersioning(t *testing.T) {
	w := newWorld(t)
	w.bucket("bucket")
	w.expect(200, "", "PUT", "/bucket/a", "null")
	for _, c := range []struct {
		status         int
		code, document string
	}{
		{400, "MissingRequestBodyError", ""},
		{400, "MalformedXML", "<Versioning/>"},
		{400, "MalformedXML", strings.Replace(enabled, "Enabled", "Off", 1)},
		{400, "IllegalVersioningConfigurationException", "<VersioningConfiguration/>"},
		{501, "NotImplemented", strings.Replace(enabled, "<Status>", "<MfaDelete>Enabled</MfaDelete><Status>", 1)},
		{200, "", enabled},
	} {
		w.expect(c.status, c.code, "PUT", "/bucket?versioning", c.document)
	}
	if got := w.do("GET", "/bucket?versioning", ""); !strings.Contains(got.body, "<Status>Enabled</Status>") {
		t.Errorf("state: got %s", got.body)
	}
	letters := map[string]string{"null": "0"}
	id := func(r *reply, letter string) string {
		t.Helper()
		v := r.header.Get("X-Amz-Version-Id")
		if v == "" || letters[v] != "" {
			t.Fatalf("version id: got %q", v)
		}
		letters[v] = letter
		return v
	}
	one := id(w.expect(200, "", "PUT", "/bucket/a", "one"), "1")
	two := id(w.expect(200, "", "PUT", "/bucket/a", "two"), "2")
	for v, want := range map[string]string{"null": "null", one: "one", two: "two", "": "two"} {
		target := "/bucket/a"
		if v != "" {
			target += "?versionId=" + v
		}
		got := w.expect(200, "", "GET", target, "")
		if got.body != want || v != "" && got.header.Get("X-Amz-Version-Id") != v {
			t.Errorf("%s: got %q of version %q", target, got.body, got.header.Get("X-Amz-Version-Id"))
		}
	}
	w.expect(200, "", "PUT", "/bucket/a?tagging&versionId="+one, tagSet("k", "one"))
	if got := w.do("GET", "/bucket/a?tagging&versionId="+one, ""); !strings.Contains(got.body, "<Value>one</Value>") || got.header.Get("X-Amz-Version-Id") != one {
		t.Errorf("tags of a version: got %s", got.body)
	}
	if got := w.do("GET", "/bucket/a?tagging", ""); strings.Contains(got.body, "<Tag>") {
		t.Errorf("tags of another version: got %s", got.body)
	}
	copied := w.expect(200, "", "PUT", "/bucket/b", "", "X-Amz-Copy-Source", "/bucket/a?versionId="+one)
	id(copied, "1")
	if copied.header.Get("X-Amz-Copy-Source-Version-Id") != one || w.do("GET", "/bucket/b", "").body != "one" {
		t.Errorf("copy of a version: got %v", copied.header)
	}

	gone := w.expect(204, "", "DELETE", "/bucket/a", "")
	marker := id(gone, "m")
	if gone.header.Get("X-Amz-Delete-Marker") != "true" {
		t.Errorf("delete: got %v", gone.header)
	}
	if got := w.expect(404, "NoSuchKey", "GET", "/bucket/a", ""); got.header.Get("X-Amz-Delete-Marker") != "true" || got.header.Get("X-Amz-Version-Id") != marker {
		t.Errorf("get of what was deleted: got %v", got.header)
	}
	for _, target := range []string{"/bucket/a?versionId=" + marker, "/bucket/a?tagging", "/bucket/a?tagging&versionId=" + marker} {
		if got := w.expect(405, "MethodNotAllowed", "GET", target, ""); got.header.Get("X-Amz-Delete-Marker") != "true" {
			t.Errorf("%s: got %v", target, got.header)
		}
	}
	w.expect(400, "InvalidRequest", "PUT", "/bucket/c", "", "X-Amz-Copy-Source", "/bucket/a?versionId="+marker)
	w.expect(404, "NoSuchVersion", "GET", "/bucket/b?versionId="+two, "")
	w.expect(400, "InvalidArgument", "GET", "/bucket/a?versionId=nonsense", "")
	w.expect(400, "InvalidArgument", "GET", "/bucket/a?versionId=", "")
	w.expect(409, "BucketNotEmpty", "DELETE", "/bucket", "")

	id(w.expect(200, "", "PUT", "/bucket/d/x", "x"), "1")
	id(w.expect(200, "", "PUT", "/bucket/d/y", "y"), "1")
	all := &awss3.ListObjectVersionsInput{Bucket: aws.String("bucket")}
	if got, _ := w.versions(all, letters); got != "a2 a1 a0 b1! d/x1! d/y1! -am!" {
		t.Errorf("versions: got %q", got)
	}
	var pages []string
	in := &awss3.ListObjectVersionsInput{Bucket: aws.String("bucket"), MaxKeys: aws.Int32(2), Delimiter: aws.String("/")}
	for {
		got, out := w.versions(in, letters)
		pages = append(pages, got)
		if !aws.ToBool(out.IsTruncated) {
			break
		}
		in.KeyMarker, in.VersionIdMarker = out.NextKeyMarker, out.NextVersionIdMarker
	}
	if got := strings.Join(pages, "|"); got != "a2 -am!|a1 a0|b1! d/" {
		t.Errorf("pages of versions: got %q", got)
	}

	// The marker goes, and what lies below comes to light.
	if got := w.expect(204, "", "DELETE", "/bucket/a?versionId="+marker, ""); got.header.Get("X-Amz-Delete-Marker") != "true" || got.header.Get("X-Amz-Version-Id") != marker {
		t.Errorf("delete of a marker: got %v", got.header)
	}
	if got := w.do("GET", "/bucket/a", ""); got.body != "two" {
		t.Errorf("below the marker: got %q", got.body)
	}
	w.expect(200, "", "PUT", "/bucket?versioning", suspended)
	if got := w.expect(200, "", "PUT", "/bucket/a", "again null"); got.header.Get("X-Amz-Version-Id") != "" {
		t.Errorf("put without versions: got %v", got.header)
	}
	if got, _ := w.versions(&awss3.ListObjectVersionsInput{Bucket: aws.String("bucket"), Prefix: aws.String("a")}, letters); got != "a0! a2 a1" {
		t.Errorf("versions of a: got %q", got)
	}
	out, err := w.client.DeleteObjects(t.Context(), &awss3.DeleteObjectsInput{Bucket: aws.String("bucket"), Delete: &types.Delete{Objects: []types.ObjectIdentifier{
		{Key: aws.String("a"), VersionId: aws.String(one)}, {Key: aws.String("a"), VersionId: aws.String(two)}, {Key: aws.String("b")}}}})
	if err != nil || len(out.Deleted) != 3 || len(out.Errors) != 0 {
		t.Fatalf("delete versions: got %+v, %v", out, err)
	}
	if d := out.Deleted[2]; !aws.ToBool(d.DeleteMarker) || aws.ToString(d.DeleteMarkerVersionId) != "null" {
		t.Errorf("delete without a version: got %+v", d)
	}
	if got, _ := w.versions(all, letters); got != "a0! b1 d/x1! d/y1! -b0!" {
		t.Errorf("versions in the end: got %q", got)
	}
	if got := fmt.Sprint(w.do("HEAD", "/bucket/b", "").status); got != "404" {
		t.Errorf("head of what was deleted: got %s", got)
	}
}
