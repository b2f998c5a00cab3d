package s3

import (
	"bytes"
	"crypto/hmac"
	"crypto/sha1"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"encoding/xml"
	"mime/multipart"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ais/ais"
)

// webForm is a form as the maker of a web page writes it: a policy, and the fields that the browser sends.
type webForm struct {
	conditions []any
	expires    time.Time
	fields     []ais.Pair
	fileName   string
	file       string
	policy     *string // in place of conditions and expires, in base64
	old        bool    // signed the old way
	secret     string
	anonymous  bool
	age        time.Duration // since it was signed
	drop       string        // a field that is left out in the end
}

// post fills in the form and sends it.
func (w *world) post(bucket string, f webForm) *reply {
	w.Helper()
	if f.expires.IsZero() {
		f.expires = time.Now().Add(time.Hour)
	}
	if f.secret == "" {
		f.secret = testSecret
	}
	now := time.Now().Add(-f.age).UTC()
	day := now.Format("20060102")
	credential := testKey + "/" + day + "/us-east-1/s3/aws4_request"
	date := now.Format("20060102T150405Z")
	conditions := append([]any{map[string]string{"bucket": bucket}, []any{"starts-with", "$key", "up/"}}, f.conditions...)
	if !f.old {
		conditions = append(conditions, map[string]string{"x-amz-credential": credential}, map[string]string{"X-Amz-Date": date},
			map[string]string{"x-amz-algorithm": "AWS4-HMAC-SHA256"})
	}
	document, err := json.Marshal(map[string]any{"expiration": f.expires.UTC().Format(time.RFC3339), "conditions": conditions})
	if err != nil {
		w.Fatal(err)
	}
	policy := base64.StdEncoding.EncodeToString(document)
	if f.policy != nil {
		policy = *f.policy
	}
	fields := f.fields
	switch {
	case f.anonymous:
	case f.old:
		m := hmac.New(sha1.New, []byte(f.secret))
		m.Write([]byte(policy))
		fields = append(fields, ais.Pair{Name: "AWSAccessKeyId", Value: testKey}, ais.Pair{Name: "policy", Value: policy},
			ais.Pair{Name: "signature", Value: base64.StdEncoding.EncodeToString(m.Sum(nil))})
	default:
		key := []byte("AWS4" + f.secret)
		for _, part := range []string{day, "us-east-1", "s3", "aws4_request", policy} {
			m := hmac.New(sha256.New, key)
			m.Write([]byte(part))
			key = m.Sum(nil)
		}
		fields = append(fields, ais.Pair{Name: "x-amz-credential", Value: credential}, ais.Pair{Name: "x-amz-date", Value: date}, ais.Pair{Name: "policy", Value: policy},
			ais.Pair{Name: "x-amz-algorithm", Value: "AWS4-HMAC-SHA256"}, ais.Pair{Name: "x-amz-signature", Value: hex.EncodeToString(key)})
	}
	fields = slices.DeleteFunc(fields, func(p ais.Pair) bool { return p.Name == f.drop })
	var body bytes.Buffer
	m := multipart.NewWriter(&body)
	for _, p := range fields {
		if err := m.WriteField(p.Name, p.Value); err != nil {
			w.Fatal(err)
		}
	}
	file, err := m.CreateFormFile("file", f.fileName)
	if err != nil {
		w.Fatal(err)
	}
	if _, err := file.Write([]byte(f.file)); err != nil {
		w.Fatal(err)
	}
	if err := m.Close(); err != nil {
		w.Fatal(err)
	}
	return w.send(w.request("POST", "/"+bucket, body.String(), "Content-Type", m.FormDataContentType(), "Cache-Control", "max-age=0"))
}

func pairs(text ...string) (list []ais.Pair) {
	for i := 0; i+1 < len(text); i += 2 {
		list = append(list, ais.Pair{Name: text[i], Value: text[i+1]})
	}
	return list
}

func TestPostObject(t *testing.T) {
	w := newWorld(t)
	w.bucket("form-bucket")
	wild := func(fields ...string) (c []any) {
		for _, f := range fields {
			c = append(c, []any{"starts-with", "$" + f, ""})
		}
		return c
	}
	large := string(pattern(300 << 10))
	got := w.post("form-bucket", webForm{file: large, fileName: "cat.png", conditions: wild("acl", "Content-Type", "x-amz-meta-of", "tagging", "success_action_status"),
		fields: pairs("key", "up/${filename}", "acl", "private", "Content-Type", "image/png", "X-Amz-Meta-Of", "a cat",
			"tagging", "<Tagging><TagSet><Tag><Key>a b</Key><Value>1+1</Value></Tag></TagSet></Tagging>", "success_action_status", "201", "x-ignore-me", "1")})
	location := "http://" + w.addr + "/form-bucket/up/cat.png"
	if got.status != 201 || !strings.Contains(got.body, "<Key>up/cat.png</Key><ETag>&quot;") || got.header.Get("Location") != location {
		t.Fatalf("a form with everything: got %d %s at %s, want 201 at %s", got.status, got.body, got.header.Get("Location"), location)
	}
	var answer struct {
		XMLName xml.Name `xml:"PostResponse"`
		Key     struct{ XMLName xml.Name }
	}
	if err := xml.Unmarshal([]byte(got.body), &answer); err != nil || answer.Key.XMLName.Space != "" {
		t.Errorf("the answer: got %v, key in namespace %q; want the root in that of S3, and the key in none", err, answer.Key.XMLName.Space)
	}
	o := w.expect(200, "", "GET", "/form-bucket/up/cat.png", "")
	if o.body != large || o.header.Get("Content-Type") != "image/png" || o.header.Get("X-Amz-Meta-Of") != "a cat" || o.header.Get("Cache-Control") != "" {
		t.Errorf("the object: got %d bytes, %v", len(o.body), o.header)
	}
	if tags := w.expect(200, "", "GET", "/form-bucket/up/cat.png?tagging", ""); !strings.Contains(tags.body, "<Key>a b</Key><Value>1+1</Value>") {
		t.Errorf("its tags: got %s", tags.body)
	}
	if got := w.post("form-bucket", webForm{old: true, file: "x", fields: pairs("KEY", "up/old")}); got.status != 204 || got.header.Get("ETag") == "" {
		t.Errorf("a form signed the old way: got %d %s, want 204", got.status, got.body)
	}
	if got := w.post("form-bucket", webForm{age: 50 * time.Minute, file: "x", fields: pairs("key", "up/a")}); got.status != 204 {
		t.Errorf("a form that was signed 50 minutes ago: got %d %s, want 204", got.status, got.body)
	}
	got = w.post("form-bucket", webForm{file: "x", conditions: wild("success_action_redirect"), fields: pairs("key", "up/a b", "success_action_redirect", "http://h/done?x=1")})
	if want := "http://h/done?x=1&bucket=form-bucket&key=up%2Fa+b&etag=%229dd4e461268c8034f5c8564e155c67a6%22"; got.status != 303 || got.header.Get("Location") != want {
		t.Errorf("a form with a page to go to: got %d to %s, want 303 to %s", got.status, got.header.Get("Location"), want)
	}
}

func TestPostObjectRefused(t *testing.T) {
	w := newWorld(t)
	w.bucket("form-bucket")
	policy := func(text string) *string { return new(base64.StdEncoding.EncodeToString([]byte(text))) }
	key := pairs("key", "up/a")
	for _, c := range []struct {
		name   string
		form   webForm
		status int
		code   string
	}{
		{"nobody signed it", webForm{anonymous: true}, 403, "AccessDenied"},
		{"another secret", webForm{secret: "wrong"}, 403, "SignatureDoesNotMatch"},
		{"another secret, the old way", webForm{old: true, secret: "wrong"}, 403, "SignatureDoesNotMatch"},
		{"no policy", webForm{drop: "policy"}, 400, "InvalidArgument"},
		{"no signature", webForm{drop: "x-amz-signature"}, 400, "InvalidArgument"},
		{"no signature, the old way", webForm{old: true, drop: "signature"}, 400, "InvalidArgument"},
		{"no key", webForm{drop: "key"}, 403, "AccessDenied"},
		{"another key than allowed", webForm{fields: pairs("key", "down/a")}, 403, "AccessDenied"},
		{"expired", webForm{expires: time.Now().Add(-time.Minute)}, 403, "AccessDenied"},
		{"signed long ago", webForm{age: 7*24*time.Hour + time.Minute, expires: time.Now().Add(24 * time.Hour)}, 403, "AccessDenied"},
		{"a field that no condition allows", webForm{fields: pairs("key", "up/a", "acl", "private")}, 403, "AccessDenied"},
		{"a field twice", webForm{fields: pairs("key", "up/a", "key", "up/b")}, 400, "InvalidArgument"},
		{"another value", webForm{fields: pairs("key", "up/a", "acl", "private"), conditions: []any{map[string]string{"acl": "public-read"}}}, 403, "AccessDenied"},
		{"a condition on a field that is not there", webForm{conditions: []any{map[string]string{"x-amz-meta-a": ""}}}, 403, "AccessDenied"},
		{"too long", webForm{file: "12345", conditions: []any{[]any{"content-length-range", 0, 4}}}, 400, "EntityTooLarge"},
		{"too short", webForm{file: "12345", conditions: []any{[]any{"content-length-range", 6, 9}}}, 400, "EntityTooSmall"},
		{"another checksum", webForm{file: "x", fields: pairs("key", "up/a", "x-amz-checksum-crc32", "AAAAAA=="), conditions: []any{[]any{"starts-with", "$x-amz-checksum-crc32", ""}}}, 400, "BadDigest"},
		{"a header smuggled in", webForm{fields: pairs("key", "up/a", "x-amz-meta-a", "b\r\nx: y"), conditions: []any{[]any{"starts-with", "$x-amz-meta-a", ""}}}, 400, "InvalidArgument"},
		{"no range", webForm{conditions: []any{[]any{"content-length-range", 0}}}, 400, "InvalidPolicyDocument"},
		{"less than nothing", webForm{conditions: []any{[]any{"content-length-range", -1, 0}}}, 400, "InvalidPolicyDocument"},
		{"an unknown operation", webForm{conditions: []any{[]any{"like", "$key", "a"}}}, 400, "InvalidPolicyDocument"},
		{"an empty condition", webForm{conditions: []any{map[string]string{}}}, 400, "InvalidPolicyDocument"},
		{"a policy that is empty", webForm{policy: policy("")}, 400, "InvalidPolicyDocument"},
		{"a policy that is not base64", webForm{policy: new("!")}, 400, "InvalidPolicyDocument"},
		{"a policy without end", webForm{policy: policy(`{"conditions":[{"bucket":"form-bucket"}]}`)}, 400, "InvalidPolicyDocument"},
		{"a policy in capitals", webForm{policy: policy(`{"EXPIRATION":"2100-01-01T00:00:00Z","conditions":[]}`)}, 400, "InvalidPolicyDocument"},
		{"a policy without conditions", webForm{policy: policy(`{"expiration":"2100-01-01T00:00:00Z"}`)}, 400, "InvalidPolicyDocument"},
		{"a policy for any bucket", webForm{policy: policy(`{"expiration":"2100-01-01T00:00:00Z","conditions":[["starts-with","$key",""]]}`)}, 403, "AccessDenied"},
	} {
		if c.form.fields == nil {
			c.form.fields = key
		}
		if got := w.post("form-bucket", c.form); got.status != c.status || got.code() != c.code {
			t.Errorf("%s: got %d %s, want %d %s\n%s", c.name, got.status, got.code(), c.status, c.code, got.body)
		}
	}
	if got := w.expect(200, "", "GET", "/form-bucket", ""); strings.Contains(got.body, "<Key>") {
		t.Errorf("after refused forms there are objects: %s", got.body)
	}
	for _, c := range []struct {
		contentType, body string
		status            int
		code              string
	}{
		{"text/plain", "x", 412, "PreconditionFailed"},
		{"multipart/form-data", "x", 400, "MalformedPOSTRequest"},
		{"multipart/form-data; boundary=b", "--b--", 400, "InvalidArgument"},
	} {
		if got := w.send(w.request("POST", "/form-bucket", c.body, "Content-Type", c.contentType)); got.status != c.status || got.code() != c.code {
			t.Errorf("%s: got %d %s, want %d %s", c.contentType, got.status, got.code(), c.status, c.code)
		}
	}
}

func FuzzPostPolicy(f *testing.F) {
	f.Add(`{"expiration":"2100-01-01T00:00:00Z","conditions":[{"bucket":"b"},["eq","$key","k"],["content-length-range",1,2]]}`)
	f.Fuzz(func(t *testing.T, text string) {
		p, err := parsePostPolicy(base64.StdEncoding.EncodeToString([]byte(text)))
		if err != nil {
			if c := failureOf(err).code; c != codeInvalidPolicyDocument {
				t.Errorf("%q: got %v, want InvalidPolicyDocument", text, err)
			}
			return
		}
		if p.check("another", "key", nil, time.Unix(0, 0)) == nil && len(p.conditions) == 0 {
			t.Errorf("%q lets everything pass", text)
		}
	})
}
