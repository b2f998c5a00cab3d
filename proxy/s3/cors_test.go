package s3

import (
	"strings"
	"testing"

	"github.com/aws/aws-sdk-go-v2/aws"
	awss3 "github.com/aws/aws-sdk-go-v2/service/s3"
	"github.com/aws/aws-sdk-go-v2/service/s3/types"
)

func TestParseCORS(t *testing.T) {
	rule := func(s string) string { return "<CORSConfiguration><CORSRule>" + s + "</CORSRule></CORSConfiguration>" }
	const get, all = "<AllowedMethod>GET</AllowedMethod>", "<AllowedOrigin>*</AllowedOrigin>"
	for _, c := range []struct{ name, body, code, message string }{
		{"the least", rule(get + all), "", ""},
		{"no rule", "<CORSConfiguration/>", "MalformedXML", ""},
		{"no method", rule(all), "MalformedXML", ""},
		{"no origin", rule(get), "MalformedXML", ""},
		{"100 rules", "<CORSConfiguration>" + strings.Repeat("<CORSRule>"+get+all+"</CORSRule>", 100) + "</CORSConfiguration>", "", ""},
		{"101 rules", "<CORSConfiguration>" + strings.Repeat("<CORSRule>"+get+all+"</CORSRule>", 101) + "</CORSConfiguration>", "MalformedXML", ""},
		{"a method that no rule may name", rule("<AllowedMethod>PATCH</AllowedMethod>" + all), "InvalidRequest", "Unsupported method is PATCH"},
		{"two wildcards", rule(get + "<AllowedOrigin>http://*.*</AllowedOrigin>"), "InvalidRequest", `AllowedOrigin "http://*.*" can not have more than one wildcard.`},
		{"a header that is none", rule(get + all + "<AllowedHeader>a b</AllowedHeader>"), "InvalidRequest", `"a b" contains invalid character.`},
		{"a header with a wildcard", rule(get + all + "<AllowedHeader>x-amz-*</AllowedHeader>"), "", ""},
		{"a wildcard exposed", rule(get + all + "<ExposeHeader>*</ExposeHeader>"), "InvalidRequest", "do not support wildcard"},
		{"an age that is no number", rule(get + all + "<MaxAgeSeconds>long</MaxAgeSeconds>"), "MalformedXML", ""},
	} {
		d, err := parseCORS([]byte(c.body))
		if codeOfError(err) != c.code || err != nil && !strings.Contains(err.Error(), c.message) {
			t.Errorf("%s: got %v, want %s %s", c.name, err, c.code, c.message)
		}
		if err != nil {
			continue
		}
		if again, err := parseCORS(d.form()); err != nil || string(again.form()) != string(d.form()) {
			t.Errorf("%s: its form, read again: got %v, want the same\n%s", c.name, err, d.form())
		}
	}
}

// TestCORS: a browser's question and the answer that a page gets, for origins that may and that may not.
func TestCORS(t *testing.T) {
	w := newWorld(t)
	bucket := w.bucket("open-bucket")
	w.put(bucket, "key", "value")
	w.preflight("open-bucket", 403, "AccessForbidden", "Origin", "http://a", "Access-Control-Request-Method", "GET")
	_, err := w.client.PutBucketCors(t.Context(), &awss3.PutBucketCorsInput{Bucket: &bucket, CORSConfiguration: &types.CORSConfiguration{CORSRules: []types.CORSRule{
		{AllowedMethods: []string{"GET", "HEAD"}, AllowedOrigins: []string{"http://*.example.org"}, AllowedHeaders: []string{"X-Amz-*"},
			ExposeHeaders: []string{"ETag"}, MaxAgeSeconds: aws.Int32(60)},
		{AllowedMethods: []string{"DELETE"}, AllowedOrigins: []string{"*"}},
	}}})
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		status                  int
		code                    string
		origin, method, headers string
		allowed                 string
	}{
		{200, "", "http://www.example.org", "GET", "", "http://www.example.org"},
		{200, "", "http://www.example.org", "HEAD", "x-amz-date, X-Amz-Meta-A", "http://www.example.org"},
		{200, "", "http://elsewhere", "DELETE", "", "*"},
		{403, "AccessForbidden", "http://www.example.org", "PUT", "", ""},
		{403, "AccessForbidden", "http://www.example.org", "GET", "x-amz-date,content-type", ""},
		{403, "AccessForbidden", "http://example.org", "GET", "", ""},
		{400, "BadRequest", "", "GET", "", ""},
		{400, "BadRequest", "http://www.example.org", "", "", ""},
		{400, "BadRequest", "http://www.example.org", "get", "", ""},
		{400, "BadRequest", "http://www.example.org", "GET", "a b", ""},
	} {
		for _, path := range []string{"open-bucket", "open-bucket/no/such/key"} {
			got := w.preflight(path, c.status, c.code, "Origin", c.origin, "Access-Control-Request-Method", c.method, "Access-Control-Request-Headers", c.headers)
			if allowed := got.header.Get("Access-Control-Allow-Origin"); allowed != c.allowed {
				t.Errorf("%s of %q for headers %q: got allowed origin %q, want %q", c.method, c.origin, c.headers, allowed, c.allowed)
			}
		}
	}
	for _, c := range []struct {
		got     *reply
		allowed string
	}{
		{w.expect(200, "", "GET", "/open-bucket/key", "", "Origin", "http://www.example.org"), "http://www.example.org"},
		{w.expect(404, "NoSuchKey", "GET", "/open-bucket/nothing", "", "Origin", "http://www.example.org"), "http://www.example.org"},
		{w.send(w.request("GET", "/open-bucket/key", "", "Origin", "http://www.example.org")), "http://www.example.org"}, // not signed
		{w.expect(200, "", "GET", "/open-bucket/key", "", "Origin", "http://elsewhere"), ""},
		{w.expect(200, "", "GET", "/open-bucket/key", ""), ""},
	} {
		if allowed := c.got.header.Get("Access-Control-Allow-Origin"); allowed != c.allowed {
			t.Errorf("answer %d: got allowed origin %q, want %q", c.got.status, allowed, c.allowed)
		}
	}
	got := w.expect(200, "", "HEAD", "/open-bucket/key", "", "Origin", "http://www.example.org")
	for name, want := range map[string]string{"Access-Control-Allow-Methods": "GET, HEAD", "Access-Control-Expose-Headers": "ETag",
		"Access-Control-Max-Age": "60", "Access-Control-Allow-Credentials": "true"} {
		if got := got.header.Get(name); got != want {
			t.Errorf("%s: got %q, want %q", name, got, want)
		}
	}
}

// preflight sends what a browser asks before a request of another origin.
func (w *world) preflight(path string, status int, code string, headers ...string) *reply {
	w.Helper()
	got := w.send(w.request("OPTIONS", "/"+path, "", headers...))
	if got.status != status || got.code() != code {
		w.Errorf("OPTIONS %s %q: got %d %s, want %d %s", path, headers, got.status, got.code(), status, code)
	}
	return got
}

func TestOriginsApplyWhereThereAreNoRules(t *testing.T) {
	w := newWorld(t, func(c *setup) { c.Origins = []string{"https://*.example.org"} })
	bucket := w.bucket("plain-bucket")
	ask := func(origin string) []string {
		return []string{"Origin", origin, "Access-Control-Request-Method", "PUT"}
	}
	for _, path := range []string{"plain-bucket/key", "missing-bucket", ""} {
		w.preflight(path, 200, "", ask("https://app.example.org")...)
		w.preflight(path, 403, "AccessForbidden", ask("https://example.com")...)
		got := w.send(w.request("GET", "/"+path, "", "Origin", "https://app.example.org"))
		if origin := got.header.Get("Access-Control-Allow-Origin"); origin != "https://app.example.org" {
			t.Errorf("GET /%s: got the allowed origin %q, want the page's", path, origin)
		}
	}
	_, err := w.client.PutBucketCors(t.Context(), &awss3.PutBucketCorsInput{Bucket: &bucket, CORSConfiguration: &types.CORSConfiguration{
		CORSRules: []types.CORSRule{{AllowedMethods: []string{"GET"}, AllowedOrigins: []string{"*"}}}}})
	if err != nil {
		t.Fatal(err)
	}
	w.preflight("plain-bucket/key", 403, "AccessForbidden", ask("https://app.example.org")...)
}
