package s3

import (
	"crypto/md5"
	"encoding/base64"
	"strings"
	"testing"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	awss3 "github.com/aws/aws-sdk-go-v2/service/s3"
	"github.com/aws/aws-sdk-go-v2/service/s3/types"
)

// lock sends a document about object lock, with the digest that it needs.
func (w *world) lock(status int, code, target, document string, headers ...string) *reply {
	w.Helper()
	return w.expect(status, code, "PUT", target, document, append(headers, "Content-Md5", md5Of(document))...)
}

func lockRule(rule string) string {
	return "<ObjectLockConfiguration><ObjectLockEnabled>Enabled</ObjectLockEnabled>" + rule + "</ObjectLockConfiguration>"
}

func defaultRetention(of string) string {
	return lockRule("<Rule><DefaultRetention>" + of + "</DefaultRetention></Rule>")
}

func retention(mode string, until time.Time) string {
	return "<Retention><Mode>" + mode + "</Mode><RetainUntilDate>" + until.UTC().Format(time.RFC3339) + "</RetainUntilDate></Retention>"
}

func TestObjectLockConfiguration(t *testing.T) {
	w := newWorld(t)
	w.bucket("plain")
	w.expect(404, "ObjectLockConfigurationNotFoundError", "GET", "/plain?object-lock", "")
	w.lock(409, "InvalidBucketState", "/plain?object-lock", lockRule(""))
	w.expect(200, "", "PUT", "/plain?versioning", enabled)
	w.lock(200, "", "/plain?object-lock", lockRule(""))
	w.expect(409, "InvalidBucketState", "PUT", "/plain?versioning", suspended)

	w.expect(400, "InvalidArgument", "PUT", "/locks", "", "X-Amz-Bucket-Object-Lock-Enabled", "perhaps")
	w.expect(200, "", "PUT", "/locks", "", "X-Amz-Bucket-Object-Lock-Enabled", "true")
	if got := w.do("GET", "/locks?versioning", ""); !strings.Contains(got.body, "Enabled") {
		t.Errorf("versioning: got %s", got.body)
	}
	for _, c := range []struct {
		status         int
		code, document string
	}{
		{400, "MissingRequestBodyError", ""},
		{400, "MalformedXML", "nonsense"},
		{400, "MalformedXML", strings.Replace(lockRule(""), ">Enabled", ">Disabled", 1)},
		{400, "MalformedXML", "<ObjectLockConfiguration/>"},
		{400, "MalformedXML", lockRule("<Rule/>")},
		{400, "MalformedXML", defaultRetention("<Days>1</Days>")},
		{400, "MalformedXML", defaultRetention("<Mode>governance</Mode><Days>1</Days>")},
		{400, "MalformedXML", defaultRetention("<Mode>GOVERNANCE</Mode><Days>1</Days><Years>1</Years>")},
		{400, "InvalidRequest", defaultRetention("<Mode>GOVERNANCE</Mode>")},
		{400, "InvalidArgument", defaultRetention("<Mode>GOVERNANCE</Mode><Days>0</Days>")},
		{400, "InvalidArgument", defaultRetention("<Mode>GOVERNANCE</Mode><Years>-1</Years>")},
		{400, "InvalidArgument", defaultRetention("<Mode>GOVERNANCE</Mode><Days>36501</Days>")},
		{400, "InvalidArgument", defaultRetention("<Mode>GOVERNANCE</Mode><Years>101</Years>")},
		{200, "", defaultRetention("<Mode>COMPLIANCE</Mode><Years>100</Years>")},
		{200, "", defaultRetention("<Mode>GOVERNANCE</Mode><Days>36500</Days>")},
	} {
		w.lock(c.status, c.code, "/locks?object-lock", c.document)
	}
	want := "<Rule><DefaultRetention><Mode>GOVERNANCE</Mode><Days>36500</Days></DefaultRetention></Rule>"
	if got := w.do("GET", "/locks?object-lock", ""); !strings.Contains(got.body, want) {
		t.Errorf("object lock: got %s", got.body)
	}
	w.expect(200, "", "PUT", "/locks/a", "no digest")
	w.expect(200, "", "PUT", "/locks/a", "x", "Content-Md5", md5Of("x"))
	if got := w.do("HEAD", "/locks/a", ""); got.header.Get("X-Amz-Object-Lock-Mode") != "GOVERNANCE" || got.header.Get("X-Amz-Object-Lock-Retain-Until-Date") == "" {
		t.Errorf("an object with the default: got %v", got.header)
	}
	w.expect(200, "", "PUT", "/locks/b", "", "X-Amz-Copy-Source", "/locks/a")
	if got := w.do("HEAD", "/locks/b", ""); got.header.Get("X-Amz-Object-Lock-Mode") != "GOVERNANCE" {
		t.Errorf("a copy with the default: got %v", got.header)
	}
	w.lock(200, "", "/locks?object-lock", lockRule(""))
	w.expect(200, "", "PUT", "/locks/c", "", "X-Amz-Copy-Source", "/locks/a")
	if got := w.do("HEAD", "/locks/c", ""); got.header.Get("X-Amz-Object-Lock-Mode") != "" {
		t.Errorf("a copy without a default: got %v", got.header)
	}
}

func TestLockedVersions(t *testing.T) {
	w := newWorld(t)
	w.bucket("plain")
	w.put("plain", "x", "x")
	w.expect(200, "", "PUT", "/locked", "", "X-Amz-Bucket-Object-Lock-Enabled", "true")
	day := func(n int) time.Time { return time.Now().AddDate(0, 0, n) }
	hold := func(s string) string { return "<LegalHold><Status>" + s + "</Status></LegalHold>" }

	w.expect(400, "InvalidRequest", "GET", "/plain/x?retention", "")
	w.expect(400, "InvalidRequest", "GET", "/plain/x?legal-hold", "")
	w.lock(400, "InvalidRequest", "/plain/x?retention", retention("GOVERNANCE", day(1)))
	w.lock(400, "InvalidRequest", "/plain/x?legal-hold", hold("ON"))
	w.expect(400, "InvalidRequest", "PUT", "/plain/x", "x", "X-Amz-Object-Lock-Legal-Hold", "ON", "Content-Md5", md5Of("x"))

	until := day(30).UTC().Truncate(time.Second)
	for _, headers := range [][]string{
		{"X-Amz-Object-Lock-Mode", "GOVERNANCE"},
		{"X-Amz-Object-Lock-Retain-Until-Date", until.Format(time.RFC3339)},
		{"X-Amz-Object-Lock-Mode", "GOVERNANCE", "X-Amz-Object-Lock-Retain-Until-Date", "2020-01-01T00:00:00Z"},
		{"X-Amz-Object-Lock-Mode", "GOVERNANCE", "X-Amz-Object-Lock-Retain-Until-Date", "tomorrow"},
		{"X-Amz-Object-Lock-Mode", "FOREVER", "X-Amz-Object-Lock-Retain-Until-Date", until.Format(time.RFC3339)},
		{"X-Amz-Object-Lock-Legal-Hold", "on"},
	} {
		w.expect(400, "InvalidArgument", "PUT", "/locked/x", "x", append(headers, "Content-Md5", md5Of("x"))...)
	}
	v := w.expect(200, "", "PUT", "/locked/x", "x", "X-Amz-Object-Lock-Mode", "GOVERNANCE", "Content-Md5", md5Of("x"),
		"X-Amz-Object-Lock-Retain-Until-Date", until.Format("2006-01-02T15:04:05.000Z")).header.Get("X-Amz-Version-Id")
	object, version := "/locked/x", "/locked/x?versionId="+v
	if got := w.do("GET", object+"?retention", ""); !strings.Contains(got.body, "<Mode>GOVERNANCE</Mode><RetainUntilDate>"+until.Format("2006-01-02T15:04:05.000Z")) {
		t.Errorf("retention: got %s", got.body)
	}
	w.expect(404, "NoSuchObjectLockConfiguration", "GET", object+"?legal-hold", "")
	w.expect(404, "NoSuchKey", "GET", "/locked/none?legal-hold", "")
	w.lock(400, "MalformedXML", object+"?retention", retention("governance", day(40)))
	w.lock(400, "InvalidArgument", object+"?retention", retention("GOVERNANCE", day(-1)))
	w.lock(404, "NoSuchKey", "/locked/none?retention", retention("GOVERNANCE", day(1)))
	w.expect(400, "InvalidRequest", "PUT", object+"?retention", retention("GOVERNANCE", day(40)))

	bypass := []string{"X-Amz-Bypass-Governance-Retention", "true"}
	w.expect(403, "AccessDenied", "DELETE", version, "")
	w.lock(403, "AccessDenied", object+"?retention", retention("GOVERNANCE", day(20)))
	w.lock(403, "AccessDenied", object+"?retention", retention("COMPLIANCE", day(50)))
	w.lock(403, "AccessDenied", object+"?retention", "<Retention/>")
	w.lock(200, "", object+"?retention", retention("GOVERNANCE", day(40)))
	w.lock(200, "", object+"?retention", retention("GOVERNANCE", day(10)), bypass...)

	w.lock(400, "MalformedXML", object+"?legal-hold", hold("maybe"))
	w.lock(200, "", version+"&legal-hold", hold("ON"))
	w.expect(403, "AccessDenied", "DELETE", version, "", bypass...)
	out, err := w.client.DeleteObjects(t.Context(), &awss3.DeleteObjectsInput{Bucket: aws.String("locked"), BypassGovernanceRetention: aws.Bool(true),
		Delete: &types.Delete{Objects: []types.ObjectIdentifier{{Key: aws.String("x"), VersionId: aws.String(v)}}}})
	if err != nil || len(out.Errors) != 1 || aws.ToString(out.Errors[0].Code) != "AccessDenied" {
		t.Errorf("delete of a version on hold: got %+v, %v", out, err)
	}
	w.lock(200, "", object+"?legal-hold", hold("OFF"))
	if got := w.do("GET", object+"?legal-hold", ""); !strings.Contains(got.body, "<Status>OFF</Status>") {
		t.Errorf("legal hold: got %s", got.body)
	}

	// Whatever needs no deleting of the version goes on.
	w.expect(200, "", "PUT", object, "y")
	marker := w.expect(204, "", "DELETE", object, "").header.Get("X-Amz-Version-Id")
	w.lock(405, "MethodNotAllowed", object+"?retention", retention("GOVERNANCE", day(1)))
	w.expect(405, "MethodNotAllowed", "GET", object+"?legal-hold", "")
	w.expect(204, "", "DELETE", object+"?versionId="+marker, "")
	w.expect(403, "AccessDenied", "DELETE", version, "")
	w.expect(204, "", "DELETE", version, "", bypass...)
	w.expect(404, "NoSuchVersion", "GET", version, "")

	kept := w.expect(200, "", "PUT", "/locked/kept", "x").header.Get("X-Amz-Version-Id")
	w.lock(200, "", "/locked/kept?retention", retention("COMPLIANCE", day(5)))
	w.lock(200, "", "/locked/kept?retention", retention("COMPLIANCE", day(6)))
	w.lock(403, "AccessDenied", "/locked/kept?retention", retention("COMPLIANCE", day(5)), bypass...)
	w.lock(403, "AccessDenied", "/locked/kept?retention", retention("GOVERNANCE", day(7)), bypass...)
	w.expect(403, "AccessDenied", "DELETE", "/locked/kept?versionId="+kept, "", bypass...)
	w.expect(409, "BucketNotEmpty", "DELETE", "/locked", "")
}

// md5Of is the Content-MD5 of a body.
func md5Of(body string) string {
	sum := md5.Sum([]byte(body))
	return base64.StdEncoding.EncodeToString(sum[:])
}
