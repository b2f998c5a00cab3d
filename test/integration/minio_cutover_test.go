package integration

import (
	"strings"
	"testing"

	"github.com/minio/minio-go/v7"

	"github.com/ais/ais/test/miniotest"
)

func TestAnImportNamesWhatApplicationsWillMiss(t *testing.T) {
	t.Parallel()
	f := startFleet(t, 1)
	r := newImportRig(t, f, f.nodes[0])
	c := newRaw(f.nodes[0])
	source := miniotest.Start(t)
	r.addRemote("old", source.URL, source.AccessKey, source.SecretKey)
	source.Bucket("photos", true)
	importPut(t, source.Client, "photos", "/cat", "meow", minio.PutObjectOptions{})
	c.makeBucket(t, "photos")
	wantWarnings := func(lacking bool, flags ...string) {
		t.Helper()
		_, said, err := r.command("", nil, append([]string{"start", "import", "old/photos", "photos", "--progress"}, flags...)...)
		importOK(t, err)
		for text, want := range map[string]bool{"version ids": true, "accepts and ignores ACLs": lacking, "acls=ignored": !lacking,
			"trim_slashes": lacking, "CORS": lacking, "abandoned uploads": lacking} {
			if strings.Contains(said, text) != want {
				t.Errorf("want a warning about %s = %t in\n%s", text, want, said)
			}
		}
	}
	wantWarnings(true)
	c.want(t, 501, "photos", "PUT /@?acl", "X-Amz-Acl", "public-read")
	r.ais("bucket", "props", "photos", "acls=auto") // later passes keep this choice
	r.ais("apply", "-f", config(t, `buckets: [{name: photos, trim_slashes: true, cors: [{AllowedOrigins: ["*"], AllowedMethods: [GET]}],
  lifecycle: [{ID: uploads, Status: Enabled, Filter: {}, AbortIncompleteMultipartUpload: {DaysAfterInitiation: 1}}]}]`))
	wantWarnings(false, "--final")
	c.want(t, 200, "photos", "PUT /@//cat?acl", "X-Amz-Acl", "public-read")
	_, err := newMinio(t, f.nodes[0]).StatObject(t.Context(), "photos", "/cat", minio.StatObjectOptions{})
	importOK(t, err)

	// A bucket that is in use keeps its public objects.
	c.makeBucket(t, "site")
	c.want(t, 200, "site", "PUT /@/logo x", "X-Amz-Acl", "public-read")
	_, said, err := r.command("", nil, "start", "import", "old/photos", "site", "--progress")
	importOK(t, err)
	acl := string(c.want(t, 200, "site", "GET /@/logo?acl").body)
	if !strings.Contains(acl, "AllUsers") || !strings.Contains(said, "has acls=auto") {
		t.Errorf("got the ACL %s after\n%s", acl, said)
	}

	// The cluster's settings stand in for the rules of a bucket.
	for _, setting := range [][2]string{{"s3.cors_origins=*", "CORS"}, {"s3.upload_expiry=24h", "abandoned uploads"}} {
		wantTexts(t, said, setting[1])
		r.ais("config", "cluster", setting[0])
		_, said, err = r.command("", nil, "start", "import", "old/photos", "site", "--progress")
		importOK(t, err)
		if strings.Contains(said, setting[1]) {
			t.Errorf("with %s, got\n%s", setting[0], said)
		}
	}

	// No key may exist that S3 requests cannot name.
	r.refuses("cannot begin with a slash", "put", config(t, "woof"), "photos//dog")
	r.ais("bucket", "props", "photos", "trim_slashes=false")
	c.put(t, "photos", "/dog", []byte("woof"))
	r.refuses("would hide", "bucket", "props", "photos", "trim_slashes=true")
}
