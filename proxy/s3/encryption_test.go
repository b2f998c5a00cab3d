package s3

import (
	"bytes"
	"context"
	"crypto/md5"
	"encoding/base64"
	"fmt"
	"strings"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/httpserver"
	"github.com/ais/ais/internal/seal"
	"github.com/ais/ais/proxy/encryption"
)

// testRoots has two root keys; objects are sealed by the second.
type testRoots struct{}

func (testRoots) Newest(context.Context) (uint32, *seal.Key, error) {
	k, err := testRoots{}.Root(2)
	return 2, k, err
}

func (testRoots) Root(number uint32) (*seal.Key, error) {
	if number != 2 {
		return nil, ais.Errorf(ais.Unavailable, "root key %d", number)
	}
	return seal.New(bytes.Repeat([]byte{byte(number)}, seal.KeySize))
}

// lostRoots has no key.
type lostRoots struct{ testRoots }

func (lostRoots) Newest(context.Context) (uint32, *seal.Key, error) {
	return 0, nil, ais.Errorf(ais.Unavailable, "no root key")
}

// customer gives the headers of a customer's key.
func customer(prefix string, fill byte) []string {
	key := bytes.Repeat([]byte{fill}, 32)
	sum := md5.Sum(key)
	prefix += "Server-Side-Encryption-Customer-"
	return []string{prefix + "Algorithm", "AES256", prefix + "Key", base64.StdEncoding.EncodeToString(key),
		prefix + "Key-Md5", base64.StdEncoding.EncodeToString(sum[:])}
}

// manner is one way to encrypt an object: what is sent to write and to read it, and to copy from it; and what the replies say.
type manner struct {
	name                string
	write, read, source []string
	told                map[string]string
}

func manners() []manner {
	own := customer("X-Amz-", 7)
	return []manner{
		{name: "plain", told: map[string]string{headerEncryption: "", headerCustomerAlgorithm: ""}},
		{name: "AES256", write: []string{headerEncryption, "AES256"}, told: map[string]string{headerEncryption: "AES256", headerEncryptionKeyID: ""}},
		{name: "aws:kms", write: []string{headerEncryption, "aws:kms", headerEncryptionKeyID, "payroll", headerEncryptionBucketKey, "true"},
			told: map[string]string{headerEncryption: "aws:kms", headerEncryptionKeyID: "payroll", headerEncryptionBucketKey: "true"}},
		{name: "SSE-C", write: own, read: own, source: customer("X-Amz-Copy-Source-", 7),
			told: map[string]string{headerEncryption: "", headerCustomerAlgorithm: "AES256", headerCustomerMD5: own[5]}},
	}
}

// holds checks what a reply says of encryption.
func (m *manner) holds(t *testing.T, what string, r *reply) {
	t.Helper()
	for name, want := range m.told {
		if got := r.header.Get(name); got != want {
			t.Errorf("%s, %s: header %s: got %q, want %q", what, m.name, name, got, want)
		}
	}
}

// TestEncryptedCopies writes objects in every manner and copies each to every other, small ones and such as lie in extents.
func TestEncryptedCopies(t *testing.T) {
	w := newWorld(t)
	w.bucket("bucket")
	b, err := w.buckets.Bucket("bucket")
	if err != nil {
		t.Fatal(err)
	}
	for _, size := range []int{1, 300_000} {
		data := string(pattern(size))
		for _, from := range manners() {
			source := fmt.Sprintf("/bucket/%s-%d", from.name, size)
			put := w.expect(200, "", "PUT", source, data, from.write...)
			from.holds(t, "PUT", put)
			if sum := quotedMD5([]byte(data)); (put.header.Get("Etag") == sum) != (from.name == "plain" || from.name == "AES256") {
				t.Errorf("%s: tag %s, MD5 %s", from.name, put.header.Get("Etag"), sum)
			}
			for _, to := range manners() {
				target := source + "-" + to.name
				headers := append(append([]string{headerCopySource, source}, from.source...), to.write...)
				to.holds(t, "copy", w.expect(200, "", "PUT", target, "", headers...))
				got := w.expect(200, "", "GET", target, "", to.read...)
				to.holds(t, "GET", got)
				if got.body != data {
					t.Errorf("%d bytes of %s copied to %s: got %d others", size, from.name, to.name, len(got.body))
				}
			}
			head := w.expect(200, "", "HEAD", source, "", from.read...)
			from.holds(t, "HEAD", head)
			if head.header.Get("Content-Length") != itoa(int64(size)) {
				t.Errorf("HEAD %s: got length %s, want %d", from.name, head.header.Get("Content-Length"), size)
			}
			if size > 1 {
				if got := w.do("GET", source, "", append([]string{"Range", "bytes=70001-270002"}, from.read...)...); got.status != 206 || got.body != data[70001:270003] {
					t.Errorf("range of %s: got %d, %d bytes", from.name, got.status, len(got.body))
				}
				if stored := w.stored(b, strings.TrimPrefix(source, "/bucket/")); bytes.Contains(stored, []byte("line 10")) != (from.name == "plain") {
					t.Errorf("%s: the store can read the object, or cannot read a plain one", from.name)
				}
			}
		}
	}
}

// stored is the bytes of an object as the store has them.
func (w *world) stored(b *ais.Bucket, name string) []byte {
	w.Helper()
	r, err := w.store.Open(w.Context(), b, name, nil)
	if err != nil {
		w.Fatal(err)
	}
	defer r.Close()
	var all bytes.Buffer
	if err := r.WriteRange(w.Context(), &all, 0, r.Object().Size); err != nil {
		w.Fatal(err)
	}
	return all.Bytes()
}

// TestEncryptedUploads sends uploads in every manner: one part twice, one as a copy.
func TestEncryptedUploads(t *testing.T) {
	w := newWorld(t)
	w.bucket("bucket")
	first, second := string(pattern(ais.PartMin)), string(pattern(200_000))
	w.expect(200, "", "PUT", "/bucket/source", second, customer("X-Amz-", 1)...)
	for _, m := range manners() {
		at := "/bucket/" + m.name
		id := w.begin(at, m.write...)
		at += "?uploadId=" + id
		w.expect(200, "", "PUT", at+"&partNumber=1", strings.Repeat("x", ais.PartMin), m.read...)
		part := w.expect(200, "", "PUT", at+"&partNumber=1", first, m.read...)
		m.holds(t, "part", part)
		copied := w.expect(200, "", "PUT", at+"&partNumber=2", "", append(append([]string{headerCopySource, "/bucket/source"}, customer("X-Amz-Copy-Source-", 1)...), m.read...)...)
		_, tag, _ := strings.Cut(copied.body, "<ETag>&quot;")
		tag, _, _ = strings.Cut(tag, "&quot;")
		if m.name == "SSE-C" {
			w.expect(400, "InvalidRequest", "PUT", at+"&partNumber=3", "x")
			w.expect(400, "InvalidRequest", "PUT", at+"&partNumber=3", "x", customer("X-Amz-", 9)...)
			w.expect(400, "InvalidRequest", "POST", at, completionOf(part.header.Get("Etag"), tag), customer("X-Amz-", 9)...)
		} else {
			w.expect(400, "InvalidRequest", "PUT", at+"&partNumber=3", "x", customer("X-Amz-", 9)...)
		}
		m.holds(t, "completion", w.expect(200, "", "POST", at, completionOf(part.header.Get("Etag"), tag), m.read...))
		at = "/bucket/" + m.name
		if got := w.expect(200, "", "GET", at, "", m.read...); got.body != first+second {
			t.Errorf("%s: got %d other bytes", m.name, len(got.body))
		}
		if got := w.do("GET", at+"?partNumber=2", "", m.read...); got.status != 206 || got.body != second {
			t.Errorf("%s: part 2: got %d, %d bytes", m.name, got.status, len(got.body))
		}
		if got := w.do("GET", at, "", append([]string{"Range", "bytes=5242870-5242889"}, m.read...)...); got.body != first[len(first)-10:]+second[:10] {
			t.Errorf("%s: a range over two parts: got %q", m.name, got.body)
		}
		w.expect(200, "", "PUT", "/bucket/copy", "", append([]string{headerCopySource, at}, m.source...)...)
		if got := w.expect(200, "", "GET", "/bucket/copy", ""); got.body != first+second {
			t.Errorf("%s: the copy has other bytes", m.name)
		}
	}
	// An upload with a checksum is completed with the key, as with AWS.
	at := "/bucket/summed"
	at += "?uploadId=" + w.begin(at, append([]string{headerChecksumAlgorithm, "CRC32", headerChecksumType, "FULL_OBJECT"}, customer("X-Amz-", 7)...)...)
	tag := w.expect(200, "", "PUT", at+"&partNumber=1", "x", customer("X-Amz-", 7)...).header.Get("Etag")
	w.expect(400, "InvalidArgument", "POST", at, completionOf(tag))
	w.expect(200, "", "POST", at, completionOf(tag), customer("X-Amz-", 7)...)
}

// TestEncryptionRefused: what does not fit together, word for word where clients look at words.
func TestEncryptionRefused(t *testing.T) {
	w := newWorld(t, func(c *setup) { c.KeyIDs = []string{"payroll"} })
	w.bucket("bucket")
	own, other := customer("X-Amz-", 7), customer("X-Amz-", 9)
	w.expect(200, "", "PUT", "/bucket/own", "secret", own...)
	w.expect(200, "", "PUT", "/bucket/plain", "plain")
	w.expect(200, "", "PUT", "/bucket/kms", "secret", headerEncryption, "aws:kms")
	if got := w.do("HEAD", "/bucket/kms", ""); got.header.Get(headerEncryptionKeyID) != encryption.DefaultKeyID {
		t.Errorf("aws:kms without a key id: got %q", got.header.Get(headerEncryptionKeyID))
	}
	for _, c := range []struct {
		method, target string
		status         int
		code           string
		headers        []string
	}{
		{"GET", "own", 400, "InvalidRequest", nil},
		{"HEAD", "own", 400, "", nil},
		{"GET", "own", 403, "AccessDenied", other},
		{"GET", "own?attributes", 400, "InvalidRequest", []string{"X-Amz-Object-Attributes", "ETag"}},
		{"GET", "own?attributes", 200, "", append([]string{"X-Amz-Object-Attributes", "ETag"}, own...)},
		{"HEAD", "own", 403, "", other},
		{"GET", "plain", 400, "InvalidRequest", own},
		{"GET", "kms", 400, "InvalidRequest", own},
		{"GET", "plain", 400, "InvalidArgument", []string{headerEncryption, "aws:kms"}},
		{"HEAD", "kms", 400, "", []string{headerEncryption, "aws:kms"}},
		{"PUT", "x", 400, "InvalidArgument", append([]string{headerEncryption, "AES256"}, own...)},
		{"PUT", "x", 400, "InvalidArgument", []string{headerEncryption, "aes:kms"}},
		{"PUT", "x", 400, "InvalidArgument", []string{headerEncryption, ""}},
		{"PUT", "x", 400, "InvalidArgument", []string{headerEncryptionKeyID, "payroll"}},
		{"PUT", "x", 400, "InvalidArgument", []string{headerEncryption, "AES256", headerEncryptionKeyID, "payroll"}},
		{"PUT", "x", 400, "InvalidArgument", []string{headerEncryption, "aws:kms", headerEncryptionContext, "e"}},
		{"PUT", "x", 400, "KMS.NotFoundException", []string{headerEncryption, "aws:kms", headerEncryptionKeyID, "other"}},
		{"PUT", "x", 400, "InvalidArgument", own[2:]},
		{"PUT", "x", 400, "InvalidArgument", own[:2]},
		{"PUT", "x", 400, "InvalidArgument", own[:4]},
		{"PUT", "x", 400, "InvalidArgument", append(own[:4:4], other[4:]...)},
		{"PUT", "x", 400, "InvalidEncryptionAlgorithmError", append([]string{own[0], "AES192"}, own[2:]...)},
	} {
		w.expect(c.status, c.code, c.method, "/bucket/"+c.target, "", c.headers...)
	}
	w.expect(403, "AccessDenied", "PUT", "/bucket/x", "", append([]string{headerCopySource, "/bucket/own"}, customer("X-Amz-Copy-Source-", 9)...)...)
	w.expect(400, "InvalidRequest", "PUT", "/bucket/x", "", headerCopySource, "/bucket/own")
	w.expect(404, "NoSuchKey", "GET", "/bucket/x", "")

	w = newWorld(t, func(c *setup) {
		c.CustomerKeys = httpserver.ChannelEncrypted
		c.Roots = lostRoots{}
	})
	w.bucket("bucket")
	if got := w.expect(400, "InvalidRequest", "PUT", "/bucket/x", "", own...); !strings.Contains(got.body, "secure connection") {
		t.Errorf("a key over plain HTTP: got %s", got.body)
	}
	w.expect(503, "ServiceUnavailable", "PUT", "/bucket/x", "", headerEncryption, "AES256")
}

func TestBucketEncryption(t *testing.T) {
	w := newWorld(t)
	w.bucket("bucket")
	rule := func(inside string) string {
		return "<ServerSideEncryptionConfiguration><Rule>" + inside + "</Rule></ServerSideEncryptionConfiguration>"
	}
	byDefault := func(inside string) string {
		return rule("<ApplyServerSideEncryptionByDefault>" + inside + "</ApplyServerSideEncryptionByDefault>")
	}
	w.expect(404, "ServerSideEncryptionConfigurationNotFoundError", "GET", "/bucket?encryption", "")
	for body, code := range map[string]string{
		rule("")[:20]: "MalformedXML", rule(""): "MalformedXML", byDefault("<SSEAlgorithm>ROT13</SSEAlgorithm>"): "MalformedXML",
		byDefault("<SSEAlgorithm>AES256</SSEAlgorithm><KMSMasterKeyID>x</KMSMasterKeyID>"): "InvalidArgument",
	} {
		w.expect(400, code, "PUT", "/bucket?encryption", body)
	}
	w.expect(200, "", "PUT", "/bucket?encryption", byDefault("<SSEAlgorithm>AES256</SSEAlgorithm>"))
	if got := w.expect(200, "", "PUT", "/bucket/a", "x"); got.header.Get(headerEncryption) != "AES256" {
		t.Errorf("by default AES256: got %q", got.header.Get(headerEncryption))
	}
	w.expect(200, "", "PUT", "/bucket?encryption", strings.Replace(byDefault("<SSEAlgorithm>aws:kms</SSEAlgorithm><KMSMasterKeyID>payroll</KMSMasterKeyID>"),
		"</Rule>", "<BucketKeyEnabled>true</BucketKeyEnabled><BlockedEncryptionTypes><EncryptionType>SSE-C</EncryptionType></BlockedEncryptionTypes></Rule>", 1))
	got := w.expect(200, "", "GET", "/bucket?encryption", "")
	for _, want := range []string{"<SSEAlgorithm>aws:kms</SSEAlgorithm>", "<KMSMasterKeyID>payroll</KMSMasterKeyID>", "<BucketKeyEnabled>true<", "<EncryptionType>SSE-C<"} {
		if !strings.Contains(got.body, want) {
			t.Errorf("the document: %s is not in %s", want, got.body)
		}
	}
	for _, target := range []string{"/bucket/b", "/bucket/c"} {
		headers := []string{}
		if target == "/bucket/c" {
			headers = []string{headerCopySource, "/bucket/a"}
		}
		put := w.expect(200, "", "PUT", target, "", headers...)
		if put.header.Get(headerEncryptionKeyID) != "payroll" || put.header.Get(headerEncryptionBucketKey) != "true" {
			t.Errorf("PUT %s: got %v", target, put.header)
		}
	}
	w.expect(403, "AccessDenied", "PUT", "/bucket/d", "x", customer("X-Amz-", 7)...)
	w.expect(204, "", "DELETE", "/bucket?encryption", "")
	if got := w.expect(200, "", "PUT", "/bucket/d", "x"); got.header.Get(headerEncryption) != "" {
		t.Errorf("without a default: got %q", got.header.Get(headerEncryption))
	}
	if got := w.expect(200, "", "GET", "/bucket/a", ""); got.body != "x" {
		t.Errorf("an object of before: got %q", got.body)
	}
}
