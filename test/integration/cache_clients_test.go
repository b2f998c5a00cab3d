package integration

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/minio/minio-go/v7"

	"github.com/ais/ais/test/miniotest"
)

// cacheClient is a program on its defaults. Its commands lack the operands.
type cacheClient struct {
	program string
	bucket  string // how it names the cached bucket
	all     string // follows a directory in moveAll

	move, moveAll, put, remove string
}

// TestCacheWithRealClients changes objects in MinIO while they have copies, and then moves, overwrites and deletes them.
func TestCacheWithRealClients(t *testing.T) {
	t.Parallel()
	f := startFleet(t, 1)
	rig := newCacheRig(t, f)
	n := f.nodes[0]
	env := []string{
		"AIS_ENDPOINT=" + n.url(), "AIS_ACCESS_KEY=" + rootKey, "AIS_SECRET_KEY=" + rootSecret,
		"AWS_ACCESS_KEY_ID=" + rootKey, "AWS_SECRET_ACCESS_KEY=" + rootSecret, "AWS_REGION=" + region, "AWS_DEFAULT_REGION=" + region,
		"AWS_EC2_METADATA_DISABLED=true", "S3_ENDPOINT_URL=" + n.url(),
		"RCLONE_S3_ENDPOINT=" + n.url(), "RCLONE_S3_PROVIDER=Other", "RCLONE_S3_ENV_AUTH=true", "RCLONE_CONFIG=" + config(t, ""),
		fmt.Sprintf("MC_HOST_here=http://%s:%s@%s", rootKey, rootSecret, n.address()), "MC_CONFIG_DIR=" + t.TempDir(),
	}
	aws := "--endpoint-url " + n.url() + " s3 "
	for name, c := range map[string]cacheClient{
		"aws":    {requireProgram(t, "aws"), "s3://cached", "", aws + "mv", aws + "mv --recursive", aws + "cp", aws + "rm"},
		"rclone": {requireProgram(t, "rclone"), ":s3:cached", "", "moveto", "move", "copyto", "deletefile"},
		"mc":     {miniotest.Program(t, "mc"), "here/cached", "", "mv", "mv --recursive", "cp", "rm"},
		"s5cmd":  {requireProgram(t, "s5cmd"), "s3://cached", "*", "mv", "mv", "cp", "rm"},
		"ais":    {program, "s3://cached", "", "mv", "mv -r", "cp", "rm"},
	} {
		t.Run(name, func(t *testing.T) { c.changesOutdatedObjects(t, rig, name+"/", env) })
	}
}

func (c cacheClient) changesOutdatedObjects(t *testing.T, r *cacheRig, prefix string, env []string) {
	dir := t.TempDir()
	there := c.bucket + "/" + prefix
	run := func(command string, operands ...string) {
		t.Helper()
		importOK(t, tool(t.Context(), env, c.program, append(strings.Fields(command), operands...)...))
	}
	outdate := func(key string) (latest []byte) { // with the same size, so that only the content can tell
		old := r.seed(prefix+key, 1000)
		r.wantObject(r.local, "cached", prefix+key, old)
		r.ais("start", "prefetch", "cached", "--names", prefix+key, "--progress") // waits for the copy
		latest = r.seed(prefix+key, 1000)
		r.wantObject(r.local, "cached", prefix+key, old)
		return latest
	}
	wantFile := func(name string, want []byte) {
		t.Helper()
		if got, err := os.ReadFile(filepath.Join(dir, name)); err != nil || !bytes.Equal(got, want) {
			t.Errorf("%s: got %d bytes, %v; want the backend's newer content", name, len(got), err)
		}
	}
	wantObject := func(key string, want []byte) {
		r.wantObject(r.source.Client, "source", "data/"+prefix+key, want)
		r.wantObject(r.local, "cached", prefix+key, want)
	}
	wantGone := func(key string) {
		t.Helper()
		_, err := r.source.Client.StatObject(t.Context(), "source", "data/"+prefix+key, minio.StatObjectOptions{})
		status, _ := r.read(r.local, "cached", prefix+key, io.Discard)
		if minio.ToErrorResponse(err).StatusCode != http.StatusNotFound || status != http.StatusNotFound {
			t.Errorf("%s: got %v from MinIO and %d from the cache, want 404", key, err, status)
		}
	}

	latest := outdate("downloaded")
	run(c.move, there+"downloaded", filepath.Join(dir, "downloaded"))
	wantFile("downloaded", latest)
	wantGone("downloaded")

	latest = outdate("folder/key")
	run(c.moveAll, there+"folder/"+c.all, dir+"/")
	wantFile("key", latest)
	wantGone("folder/key")

	latest = outdate("from")
	run(c.move, there+"from", there+"to")
	wantObject("to", latest)
	wantGone("from")

	outdate("overwritten")
	edited := []byte("edited")
	writeFile(t, filepath.Join(dir, "edited"), bytes.NewReader(edited))
	run(c.put, filepath.Join(dir, "edited"), there+"overwritten")
	wantObject("overwritten", edited)

	outdate("deleted")
	run(c.remove, there+"deleted")
	wantGone("deleted")
}
