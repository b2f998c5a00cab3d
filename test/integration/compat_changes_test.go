package integration

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"

	api "github.com/ais/ais/api/client"
)

// storeCompressed stores compressed records and extents, and expects the bytes that they save to stay counted.
func (d *releaseData) storeCompressed() {
	d.configure("PATCH /v1/config", `{"bucket.compression": "zstd"}`)
	d.configure("PUT /compressed", "")
	d.storeSetting("/v1/config", "bucket.compression", "off") // later kinds expect ordinary buckets
	for key, lines := range map[string]int{"record": 200, "extents": 150_000} {
		content := strings.Repeat("a line of the "+key+"\n", lines)
		d.do("PUT /compressed/"+key, content)
		d.expect(
			compatCall("GET /compressed/"+key, "").wantBytes([]byte(content)),
			compatCall("GET /compressed/"+key, "", "Range", "bytes=-1000").wantBytes([]byte(content[len(content)-1000:])),
		)
	}
	eventually(d.t, compatWait, "compression saves bytes", func() error {
		var b api.Bucket
		if err := d.client.rest(d.t.Context(), http.MethodGet, "/v1/buckets/compressed", nil, &b); err != nil {
			return err
		}
		if b.Usage == nil || b.Usage.Approximate || b.Usage.Objects != 2 || b.Usage.SavedBytes == 0 {
			return fmt.Errorf("got the usage %+v", b.Usage)
		}
		d.usage["compressed"] = api.Usage{SavedBytes: b.Usage.SavedBytes}
		return nil
	})
	d.snapshot("GET /v1/buckets/compressed", `compression = "zstd"`)
}

// storeMonitoring has the control state record the last write of a bucket, and the warnings for a webhook that accepts none.
func (d *releaseData) storeMonitoring() {
	d.configure("PUT /expecting", "")
	d.configure("PATCH /v1/buckets/expecting", `{"expect_write": "3650d"}`)
	v, _ := d.put("/expecting/key", 1000)
	d.expect(compatCall("GET "+v.key, "").wantContent(v))
	d.snapshot("GET /v1/buckets/expecting", "expect_write = ")

	d.storeSetting("/v1/config", "notify.status", "slow") // see storeEventOptions
	eventually(d.t, compatWait, "the control state has the receiver of the warnings", func() error {
		if !strings.Contains(string(exportOf(d.t, d.fleet.nodes[0])), `"to":"slow"`) {
			return errors.New("it does not")
		}
		return nil
	})
}

// storeFolderJobs renames a folder, and restores a deleted one.
func (d *releaseData) storeFolderJobs() {
	d.createWithUndo("folders")
	moved, _ := d.put("/folders/old/key", 200_000)
	d.runRequestedJob("POST /v1/buckets/folders/bulk", `{"action": "rename", "prefix": "old/", "to_prefix": "new/"}`)
	restored, _ := d.put("/folders/deleted/key", 1000)
	d.do("DELETE "+restored.key, "")
	d.runRequestedJob("POST /v1/buckets/folders/rollback", `{"deleted": true, "prefix": "deleted/"}`)
	d.expect(
		compatCall("GET "+moved.key, "").wantStatus("404 NoSuchKey"),
		compatCall("GET /folders/new/key", "").wantContent(moved),
		compatCall("GET "+restored.key, "").wantContent(restored),
	)
	d.snapshot("GET /v1/buckets/folders/sizes", "new/")
}

// runRequestedJob sends a request that starts a job, and waits until that has completed.
func (d *releaseData) runRequestedJob(line, body string) {
	var x api.Xaction
	importOK(d.t, json.Unmarshal(d.do(line, body).body, &x))
	d.fleet.awaitJob(d.fleet.nodes[0], x.ID, "completes", completed)
}

// storeRemovals removes a key that a Deny names, which passes to its user, and a policy on the condition that it is unchanged.
func (d *releaseData) storeRemovals() {
	d.configure("PUT /denying", "")
	v, _ := d.put("/denying/key", 1000)
	d.createUser("DENIED", `"name": "denied-user", "policies": ["readonly"]`)
	d.configure("POST /v1/keys", fmt.Sprintf(`{"user": "denied-user", "access_key": "ENDED", "secret_key": %q}`, compatSecret("ENDED")))
	d.configure("PUT /denying?policy", `{"Version": "2012-10-17", "Statement": [
		{"Effect": "Deny", "Principal": {"AWS": "ENDED"}, "Action": "s3:GetObject", "Resource": "arn:aws:s3:::denying/*"}]}`)
	d.configure("DELETE /v1/keys/ENDED", "")
	d.expect(compatCall("GET "+v.key, "").as("DENIED").wantStatus("403 AccessDenied"))
	d.snapshot("GET /denying?policy", "denied-user")

	d.configure("PUT /v1/policies/ended", `{"Version": "2012-10-17", "Statement": [
		{"Effect": "Allow", "Action": "s3:GetObject", "Resource": "arn:aws:s3:::denying/*"}]}`)
	seen := d.do("GET /v1/policies/ended", "").header.Get("ETag")
	if seen == "" {
		d.t.Fatal("the policy has no ETag")
	}
	d.configure("DELETE /v1/policies/ended", "", "If-Match", seen)
	d.expect(compatCall("GET /v1/policies/ended", "").wantStatus("404"))
}
