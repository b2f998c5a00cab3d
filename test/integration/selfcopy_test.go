package integration

import (
	"bytes"
	"crypto/md5"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// timesStored counts the places in a node's volumes at which some bytes are stored.
func timesStored(t *testing.T, n *node, part string) (count int) {
	volumes, _ := filepath.Glob(filepath.Join(n.mountpath(), ".ais", "volumes", "*.vol"))
	for _, name := range volumes {
		content, err := os.ReadFile(name)
		if err != nil && !os.IsNotExist(err) {
			t.Fatal(err)
		}
		count += bytes.Count(content, []byte(part))
	}
	return count
}

func customerKeyHeaders(prefix, letter string) []string {
	key := []byte(strings.Repeat(letter, 32))
	sum := md5.Sum(key)
	prefix += "server-side-encryption-customer-"
	return []string{prefix + "algorithm", "AES256", prefix + "key", base64.StdEncoding.EncodeToString(key), prefix + "key-md5", base64.StdEncoding.EncodeToString(sum[:])}
}

// TestSelfCopy uses multipart sources, because only a copy that keeps their payload keeps their ETag.
func TestSelfCopy(t *testing.T) {
	t.Parallel()
	f := startFleet(t, 1)
	n, body := f.nodes[0], strings.Repeat("0123456789", 20_000)
	c := newRaw(n)
	eventually(t, hangMax, "versions may share extents", func() error {
		if level := sumSeries(f.nodes, "ais_control_level"); level < 9 {
			return fmt.Errorf("command level %v", level)
		}
		return nil
	})
	ok := func(bucket, request string, headers ...string) reply {
		t.Helper()
		return c.want(t, http.StatusOK, bucket, request, headers...)
	}
	selfCopy := func(bucket, key string, headers ...string) reply {
		t.Helper()
		return c.ask(t, bucket, "PUT /@/"+key, append([]string{"x-amz-copy-source", bucket + "/" + key, "x-amz-metadata-directive", "REPLACE", "x-amz-meta-mode", "420"}, headers...)...)
	}
	ok("plain", "PUT /@")
	ok("locked", "PUT /@", "x-amz-bucket-object-lock-enabled", "true")

	managed, keyA, keyB := []string{"x-amz-server-side-encryption", "AES256"}, customerKeyHeaders("x-amz-", "a"), customerKeyHeaders("x-amz-", "b")
	fromA := customerKeyHeaders("x-amz-copy-source-", "a")
	named := func(id string) []string {
		return []string{"x-amz-server-side-encryption", "aws:kms", "x-amz-server-side-encryption-aws-kms-key-id", id}
	}
	var checks []func()
	for key, k := range map[string]struct {
		create, part, copy, read []string
		keeps                    bool
	}{
		"clear":      {keeps: true},
		"managed":    {create: managed, copy: managed, keeps: true},
		"named":      {create: named("a"), copy: named("a"), keeps: true},
		"customer":   {keyA, keyA, slices.Concat(fromA, keyA), keyA, true},
		"encrypt":    {copy: managed},
		"decrypt":    {create: managed},
		"other-name": {create: named("a"), copy: named("b")},
		"other-key":  {keyA, keyA, slices.Concat(fromA, keyB), keyB, false},
	} {
		for _, bucket := range []string{"plain", "locked"} {
			upload := " /@/" + key + "?uploadId=" + between(string(ok(bucket, "POST /@/"+key+"?uploads", k.create...).body), "<UploadId>", "<")
			tag := ok(bucket, "PUT"+upload+"&partNumber=1 "+body, k.part...).header.Get("ETag")
			ok(bucket, "POST"+upload+" <CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>"+tag+"</ETag></Part></CompleteMultipartUpload>")
			was := ok(bucket, "HEAD /@/"+key, k.part...).header
			copied := selfCopy(bucket, key, k.copy...)
			if bucket == "locked" {
				c.want(t, http.StatusNoContent, bucket, "DELETE /@/"+key+"?versionId="+was.Get("x-amz-version-id"))
			}
			checks = append(checks, func() {
				got := ok(bucket, "GET /@/"+key, k.read...)
				if string(got.body) != body || got.header.Get("x-amz-meta-mode") != "420" || (got.header.Get("ETag") == was.Get("ETag")) != k.keeps {
					t.Errorf("%s/%s: got %v after the copy %v, was %v", bucket, key, got.header, copied, was)
				}
			})
		}
	}

	const mark = "stored only once"
	held := "/@/held?versionId=" + ok("locked", "PUT /@/held "+mark+body, "x-amz-object-lock-legal-hold", "ON").header.Get("x-amz-version-id")
	if got := selfCopy("locked", "held", "If-None-Match", "*"); got.status != http.StatusPreconditionFailed && !bytes.Contains(got.body, []byte("PreconditionFailed")) {
		t.Errorf("a condition that fails: got %v", got)
	}
	selfCopy("locked", "held", "x-amz-checksum-algorithm", "SHA256")
	copied, sum := ok("locked", "HEAD /@/held", "x-amz-checksum-mode", "ENABLED").header, sha256.Sum256([]byte(mark+body))
	if stored := timesStored(t, n, mark); stored != 1 || copied.Get("x-amz-checksum-sha256") != base64.StdEncoding.EncodeToString(sum[:]) {
		t.Errorf("a new checksum: got %v, and the payload %d times", copied, stored)
	}
	c.want(t, http.StatusNoContent, "locked", "DELETE /@/held?versionId="+copied.Get("x-amz-version-id"))
	checks = append(checks, func() {
		c.want(t, http.StatusForbidden, "locked", "DELETE "+held)
		if got := ok("locked", "GET "+held); string(got.body) != mark+body || got.header.Get("x-amz-meta-mode") != "" {
			t.Errorf("the locked version has changed: %v", got.header)
		}
	})

	for _, check := range slices.Concat(checks, []func(){n.kill, n.start}, checks) {
		check()
	}
}
