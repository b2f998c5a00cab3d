package s3

import (
	"cmp"
	"crypto/md5"
	"encoding/base64"
	"encoding/xml"
	"html"
	"strings"
	"testing"
	"time"

	"github.com/ais/ais/internal/auth"
)

func TestUnknownRequestsChangeNothing(t *testing.T) {
	w := newTown(t)
	w.tell(`
		root PUT /bucket = 200
		root DELETE /bucket?futureTable = 501 NotImplemented
		root PUT /other?futureTable = 501 NotImplemented
		root HEAD /other = 404
		root PUT /bucket/key?x-id=PutObject&_=17&cachebust=1&x-trace=a <<precious = 200
		root PUT /bucket/key?future <<x = 501 NotImplemented
		root PUT /bucket/key?futureId=7 <<x = 501 NotImplemented
		root PUT /bucket/key?policy <<x = 501 NotImplemented
		root PUT /bucket/key?versionId=null <<x = 501 NotImplemented
		root PUT /bucket/key?x-amz-write-offset-bytes=8 <<x = 501 NotImplemented
		root PUT /bucket/key X-Amz-Future:1 <<x = 501 NotImplemented
		root PUT /bucket/key Content-Range:0-0/9 <<x = 501 NotImplemented
		root PUT /bucket/key X-Amz-Copy-Source: = 400 InvalidArgument
		root POST /bucket/key?future = 501 NotImplemented
		root DELETE /bucket/key?future = 501 NotImplemented
		root DELETE /bucket/key?partNumber=1 = 501 NotImplemented
		root DELETE /bucket/key?versionid=null = 501 NotImplemented
		root DELETE /bucket/key If-None-Match:* = 412 PreconditionFailed
		root DELETE /bucket/key?tagging If-Match:abc = 412 PreconditionFailed
		root DELETE /bucket?ownershipControls If-Match:abc = 501 NotImplemented
		root DELETE /bucket/key?version_id=null = 501 NotImplemented
		root DELETE /bucket/key?future.id=1 = 501 NotImplemented
		root POST /?PolicyArns.member.1.arn=readonly <<Action=AssumeRole&RoleSessionName=job = 501 NotImplemented
		root PUT /bucket/key X-Amz-If-Match-Size:1 <<x = 501 NotImplemented
		root DELETE /bucket/key X-Amz-If-Match-Initiated-Time:2001-01-01T00:00:00Z = 501 NotImplemented
		root DELETE /bucket/key?tagging If-Unmodified-Since:2001-01-01T00:00:00Z = 501 NotImplemented
		root PUT /bucket/part X-Amz-Copy-Source:bucket/key X-Amz-Copy-Source-Range:bytes=0-1 = 501 NotImplemented
		root PUT /bucket/extras?0.4711&utm_source=mail&cache_bust=1&_t=2 <<x = 200
		root GET /bucket/key?future = 501 NotImplemented
		root GET /bucket/key?anything=1&1699999999&a3f9c1 = 200
		root GET /bucket?prefix=&delimiter= = 200`)
	if got := w.as("root", "GET", "/bucket/key", "").body; got != "precious" {
		t.Errorf("the object is now %q", got)
	}
}

func TestCreatingABucketAgainAppliesAllOrFails(t *testing.T) {
	w := newTown(t, func(c *setup) { c.AnyRegion = true })
	w.tell(`
		alice PUT /bucket = 200
		alice PUT /bucket X-Amz-Acl:private = 200
		alice PUT /bucket X-Amz-Bucket-Object-Lock-Enabled:true = 409 BucketAlreadyOwnedByYou
		alice PUT /bucket X-Amz-Acl:public-read = 409 BucketAlreadyOwnedByYou
		alice PUT /bucket <<<CreateBucketConfiguration><Tags><Tag><Key>a</Key><Value>b</Value></Tag></Tags></CreateBucketConfiguration> = 409 BucketAlreadyOwnedByYou
		alice PUT /bucket <<<CreateBucketConfiguration><LocationConstraint>eu-west-1</LocationConstraint></CreateBucketConfiguration> = 409 BucketAlreadyOwnedByYou
		alice PUT /public X-Amz-Acl:public-read = 200
		alice PUT /public X-Amz-Acl:public-read = 200
		alice PUT /public X-Amz-Acl:private = 409 BucketAlreadyOwnedByYou`)
}

func (w *world) presigned(method, target, body string, headers ...string) *reply {
	r := w.request(method, target, body, headers...)
	if err := w.signer.PresignHTTP(r, time.Hour, time.Now()); err != nil {
		w.Fatal(err)
	}
	return w.send(r)
}

func TestFieldsInTheQuery(t *testing.T) {
	w := newWorld(t)
	w.put(w.bucket("bucket"), "a b", "source")
	for _, c := range []struct{ query, body, code, stored string }{
		{"x-amz-copy-source=bucket%2Fa%2Bb", "", "", "source"},
		{"x-amz-expected-bucket-owner=stranger", "x", "AccessDenied", "source"},
		{"x-amz-checksum-crc32=AAAAAQ%3D%3D", "x", "BadDigest", "source"},
		{"If-None-Match=%2A", "x", "PreconditionFailed", "source"},
		{"x-amz-acl=private&X-Amz-Acl=public-read", "x", "InvalidArgument", "source"},
		{"x-amz-checksum-crc32=AAAAAA%3D%3D&x-amz-sdk-checksum-algorithm=CRC32&Content-Type=a%2Fb&x-amz-meta-n=v", "new", "", "new"},
	} {
		got := w.presigned("PUT", "/bucket/key?"+c.query, c.body)
		if stored := w.do("GET", "/bucket/key", "").body; got.code() != c.code || stored != c.stored {
			t.Errorf("%s: got %q and the object %q, want %q and %q", c.query, got.code(), stored, c.code, c.stored)
		}
	}
	if h := w.do("HEAD", "/bucket/key", "").header; h.Get("Content-Type") != "a/b" || h.Get("X-Amz-Meta-N") != "v" {
		t.Errorf("headers: %v", h)
	}
}

func TestRepeatedHeaderLines(t *testing.T) {
	w := newWorld(t)
	w.bucket("bucket")
	for _, c := range []struct{ name, first, second, want string }{
		{"Content-Encoding", "gzip", "aws-chunked", "gzip"},
		{"Cache-Control", "private", "max-age=1", "private,max-age=1"},
		{"X-Amz-Storage-Class", "STANDARD_IA", "STANDARD_IA", "STANDARD_IA"},
		{"X-Amz-Tagging", "a=1", "b=2", "InvalidArgument"},
	} {
		r := w.request("PUT", "/bucket/key", "x")
		r.Header[c.name] = []string{c.first, c.second}
		if err := w.signer.SignHTTP(r, "", time.Now()); err != nil {
			t.Fatal(err)
		}
		if got := cmp.Or(w.send(r).code(), w.do("HEAD", "/bucket/key", "").header.Get(c.name)); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

func TestDocumentErrorsNameTheElement(t *testing.T) {
	w := newWorld(t)
	w.bucket("bucket")
	rule := func(filter, days string) string {
		return "<LifecycleConfiguration><Rule><Filter>" + filter + "</Filter><Status>Enabled</Status><Expiration><Days>" + days + "</Days></Expiration></Rule></LifecycleConfiguration>"
	}
	for _, c := range [][3]string{
		{"lifecycle", rule("<prefix>tmp/</prefix>", "1"), "<prefix>"},
		{"lifecycle", rule("tmp/", "1"), "<Filter>"},
		{"lifecycle", rule("<Prefix>a</Prefix><Prefix/>", "1"), "<Prefix>"},
		{"lifecycle", rule("<Prefix><Value>a</Value></Prefix>", "1"), "<Value>"},
		{"lifecycle", rule(`<Prefix value="a"/>`, "1"), "<Prefix>"},
		{"lifecycle", rule("<ObjectSizeGreaterThan/>", "1"), "<ObjectSizeGreaterThan>"},
		{"lifecycle", rule("", "9223372036854775807"), "Days"},
		{"lifecycle", rule("", "1") + "<Rule/>", "<Rule>"},
		{"publicAccessBlock", "<PublicAccessBlockConfiguration><BlockPublicACLs>true</BlockPublicACLs></PublicAccessBlockConfiguration>", "<BlockPublicACLs>"},
		{"notification", "<NotificationConfiguration><QueueConfiguration><Filter><Key/></Filter></QueueConfiguration></NotificationConfiguration>", "<Key>"},
		{"policy", `{"Statement":{"Effect":"Deny","Principal":"*","Action":"s3:*","Resource":"arn:aws:s3:::bucket","Condition":{"Bool":{"aws:SecureTransport":"no"}}}}`, "aws:SecureTransport"},
	} {
		if got := w.do("PUT", "/bucket?"+c[0], c[1]); got.status != 400 || !strings.Contains(html.UnescapeString(got.body), c[2]) {
			t.Errorf("%s: got %d %s, want 400 naming %s", c[1], got.status, got.body, c[2])
		}
	}
	w.expect(404, "NoSuchLifecycleConfiguration", "GET", "/bucket?lifecycle", "")
	for _, size := range []string{transitionSizeVaries, transitionSizeDefault} {
		w.expect(200, "", "PUT", "/bucket?lifecycle", "\ufeff"+rule("<!-- all -->\r\n", " 1 ")+"\n", headerTransitionSize, size)
		if got := w.do("GET", "/bucket?lifecycle", "").header.Get(headerTransitionSize); got != size {
			t.Errorf("transition size %q, want %q", got, size)
		}
	}
}

func TestVersion2SignsEverySubresource(t *testing.T) {
	for _, op := range operations {
		if op.sub != "" && !auth.SignedInVersion2(op.sub) {
			t.Errorf("a Version 2 link could be turned into %s", op.name)
		}
	}
}

func TestConditionsOnContent(t *testing.T) {
	w := newTown(t)
	statement := func(effect, action, condition string) string {
		return `{"Effect":"` + effect + `","Principal":"*","Action":"` + action + `","Resource":"arn:aws:s3:::bucket/*","Condition":{` + condition + `}}`
	}
	tags := func(value string) string {
		return "<<<Tagging><TagSet><Tag><Key>k</Key><Value>" + value + "</Value></Tag></TagSet></Tagging>"
	}
	digested := func(body string) string {
		sum := md5.Sum([]byte(body))
		return "Content-MD5:" + base64.StdEncoding.EncodeToString(sum[:]) + " <<" + body
	}
	retain := func(days int) string {
		return digested("<Retention><Mode>GOVERNANCE</Mode><RetainUntilDate>" + time.Now().AddDate(0, 0, days).Format("2006-01-02T15:04:05-0700") + "</RetainUntilDate></Retention>")
	}
	w.tell(`
		alice PUT /bucket X-Amz-Bucket-Object-Lock-Enabled:true X-Amz-Object-Ownership:ObjectWriter = 200
		alice PUT /bucket/key <<x = 200
		alice PUT /bucket?policy <<{"Statement":[` + strings.Join([]string{
		statement("Allow", "s3:PutObject*", `"StringEquals":{"s3:RequestObjectTag/k":"good"}`),
		statement("Deny", "s3:PutObjectRetention", `"NumericGreaterThan":{"s3:object-lock-remaining-retention-days":10}`),
		statement("Deny", "s3:PutObjectLegalHold", `"StringEquals":{"s3:object-lock-legal-hold":"OFF"}`),
		statement("Deny", "s3:PutObjectAcl", ""),
	}, ",") + `]} = 204
		bob PUT /bucket/key?tagging ` + tags("good") + ` = 200
		bob PUT /bucket/key?tagging X-Amz-Tagging:k=good ` + tags("bad") + ` = 403 AccessDenied
		bob PUT /bucket/new <<x = 403 AccessDenied
		bob PUT /bucket/new X-Amz-Tagging:k=good <<x = 200
		bob POST /bucket/new?uploads = 403 AccessDenied
		alice PUT /bucket/key?retention ` + retain(12) + ` = 403 AccessDenied
		alice PUT /bucket/key?retention ` + retain(9) + ` = 200
		alice PUT /bucket/key?legal-hold ` + digested("<LegalHold><Status>ON</Status></LegalHold>") + ` = 200
		alice PUT /bucket/key?legal-hold ` + digested("<LegalHold><Status>OFF</Status></LegalHold>") + ` = 403 AccessDenied
		alice PUT /bucket/public X-Amz-Acl:public-read <<x = 403 AccessDenied
		alice POST /bucket/public?uploads X-Amz-Acl:public-read = 403 AccessDenied
		alice PUT /bucket/private X-Amz-Acl:private <<x = 200`)
	w.tell("bob PUT " + w.uploadAs("bob", "X-Amz-Tagging", "k=good") + "&partNumber=1 <<x = 200")
	w.tell("bob PUT " + w.uploadAs("alice") + "&partNumber=1 X-Amz-Tagging:k=good <<x = 403 AccessDenied")
}

// uploadAs starts an upload and returns its URL.
func (w *town) uploadAs(who string, headers ...string) string {
	var started struct {
		UploadID string `xml:"UploadId"`
	}
	if got := w.as(who, "POST", "/bucket/big?uploads", "", headers...); xml.Unmarshal([]byte(got.body), &started) != nil || got.status != 200 {
		w.Fatal(got)
	}
	return "/bucket/big?uploadId=" + started.UploadID
}

func TestWriteGrantCoversOnlyOwnUploadsAndTags(t *testing.T) {
	w := newTown(t)
	w.tell("alice PUT /bucket X-Amz-Acl:public-read-write = 200")
	hers := w.uploadAs("alice")
	w.tell(`
		alice PUT /bucket/hers <<x = 200
		bob PUT /bucket/his X-Amz-Tagging:a=b X-Amz-Acl:public-read <<x = 200
		bob DELETE /bucket/his?tagging = 204
		bob DELETE /bucket/hers?tagging = 403 AccessDenied
		bob GET ` + hers + ` = 403 AccessDenied
		bob DELETE ` + hers + ` = 403 AccessDenied
		nobody DELETE ` + hers + ` = 403 AccessDenied
		bob DELETE ` + w.uploadAs("bob") + ` = 204`)
}

func TestErrorsDoNotRevealKeys(t *testing.T) {
	w := newTown(t)
	w.tell(`
		alice PUT /bucket = 200
		bob PUT /mine = 200
		alice PUT /bucket?versioning <<<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration> = 200
		alice PUT /bucket/secret X-Amz-Tagging:class=secret <<x = 200
		alice DELETE /bucket/deleted = 204
		alice PUT /bucket?policy <<{"Statement":[{"Effect":"Allow","Principal":"*","Action":"s3:*","Resource":"arn:aws:s3:::bucket/*"},` +
		`{"Effect":"Deny","Principal":"*","Action":"s3:Get*","Resource":"arn:aws:s3:::bucket/*","Condition":{"StringEquals":{"s3:ExistingObjectTag/class":"secret"}}}]} = 204`)
	for _, key := range []string{"/bucket/secret", "/bucket/deleted", "/bucket/missing"} {
		for i, got := range []*reply{w.as("bob", "GET", key, ""), w.as("bob", "GET", key+"?tagging", ""), w.as("bob", "GET", key+"?acl", ""),
			w.as("bob", "PUT", "/mine/copy", "", "X-Amz-Copy-Source", key), w.as("bob", "PUT", key, "x", "If-Match", "abc")} {
			if got.status != 403 || !strings.Contains(got.body, "<Message>Access Denied.</Message>") || got.header.Get(headerDeleteMarker) != "" {
				t.Errorf("%s, request %d: got %d %s", key, i, got.status, got.body)
			}
		}
	}
}

func TestReadsDiscloseOnlyWhatIsAllowed(t *testing.T) {
	w := newTown(t)
	sum := md5.Sum(nil)
	allow := func(actions string) string {
		return `alice PUT /bucket?policy <<{"Statement":{"Effect":"Allow","Principal":"*","Action":` + actions + `,"Resource":"arn:aws:s3:::bucket/*"}} = 204`
	}
	w.tell(`
		bob PUT /mine = 200
		alice PUT /bucket X-Amz-Bucket-Object-Lock-Enabled:true = 200
		alice PUT /bucket/key X-Amz-Tagging:a=b X-Amz-Object-Lock-Legal-Hold:ON X-Amz-Object-Lock-Mode:GOVERNANCE ` +
		`X-Amz-Object-Lock-Retain-Until-Date:2100-01-01T00:00:00Z Content-MD5:` + base64.StdEncoding.EncodeToString(sum[:]) + ` = 200
		` + allow(`"s3:GetObjectAttributes"`) + `
		bob GET /bucket/key?attributes X-Amz-Object-Attributes:ETag = 403 AccessDenied
		` + allow(`["s3:GetObject","s3:GetObjectAttributes"]`) + `
		bob GET /bucket/key?attributes X-Amz-Object-Attributes:ETag = 200
		bob PUT /mine/copy X-Amz-Copy-Source:bucket/key = 403 AccessDenied
		bob PUT /mine/copy X-Amz-Copy-Source:bucket/key X-Amz-Tagging-Directive:REPLACE = 200`)
	headers := map[string]string{"s3:GetObjectRetention": headerLockUntil, "s3:GetObjectLegalHold": headerLockHold, "s3:GetObjectTagging": headerTaggingCount}
	for granted := range headers {
		w.tell(allow(`["s3:GetObject","` + granted + `"]`))
		for _, method := range []string{"GET", "HEAD"} {
			got := w.as("bob", method, "/bucket/key", "")
			for action, header := range headers {
				if shown := got.header.Get(header) != ""; got.status != 200 || shown != (action == granted) {
					t.Errorf("%s with %s: status %d, %s shown: %v", method, granted, got.status, header, shown)
				}
			}
		}
	}
	w.tell(allow(`["s3:GetObject","s3:GetObjectTagging"]`) + "\nbob PUT /mine/copy X-Amz-Copy-Source:bucket/key = 200")
}

func TestFormsAndSitesFollowBucketRules(t *testing.T) {
	w := newTown(t, func(c *setup) { c.SiteDomains = []string{"site.test"} })
	w.tell(`
		alice PUT /bucket = 200
		alice PUT /bucket/index X-Amz-Server-Side-Encryption:AES256 <<welcome = 200
		alice PUT /bucket?website <<<WebsiteConfiguration><IndexDocument><Suffix>index</Suffix></IndexDocument></WebsiteConfiguration> = 200
		alice PUT /bucket?policy <<{"Statement":[{"Effect":"Allow","Principal":"*","Action":"s3:*","Resource":"arn:aws:s3:::bucket/*"},` +
		`{"Effect":"Deny","Principal":"*","Action":"s3:PutObject","Resource":"arn:aws:s3:::bucket/*","Condition":{"Null":{"s3:x-amz-server-side-encryption":true}}}]} = 204`)
	if got := w.as("", "GET", "/", "", "Host", "bucket.site.test"); got.body != "welcome" {
		t.Errorf("an encrypted page is served as %q", got.body)
	}
	field := func(name, value string) string {
		return "--b\r\nContent-Disposition: form-data; name=\"" + name + "\"\r\n\r\n" + value + "\r\n"
	}
	for fields, want := range map[string]int{"": 403, field(headerEncryption, "AES256"): 204, field("x-amz-future", "1"): 501} {
		body := field("key", "posted") + fields + field("file", "x") + "--b--\r\n"
		if got := w.as("", "POST", "/bucket", body, "Content-Type", "multipart/form-data; boundary=b", headerEncryption, "AES256"); got.status != want {
			t.Errorf("form with %q: got %d, want %d", fields, got.status, want)
		}
	}
	w.tell("bob PUT " + w.uploadAs("bob", headerEncryption, "AES256") + "&partNumber=1 <<x = 200")
}
