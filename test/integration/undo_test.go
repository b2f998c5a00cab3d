package integration

import (
	"fmt"
	"net/http"
	"net/url"
	"os"
	"regexp"
	"testing"

	api "github.com/ais/ais/api/client"
)

const encryptByDefault = `<ServerSideEncryptionConfiguration><Rule><ApplyServerSideEncryptionByDefault><SSEAlgorithm>AES256</SSEAlgorithm>` +
	`</ApplyServerSideEncryptionByDefault></Rule></ServerSideEncryptionConfiguration>`

// codeAll moves a bucket's data into coded sets.
func codeAll(f *fleet, bucket string) {
	f.t.Helper()
	n := f.nodes[0]
	f.awaitJob(n, f.startJob(n, api.XactionStart{Kind: "ec", Bucket: bucket}).ID, "is done", completed)
	f.awaitJob(n, f.startJob(n, api.XactionStart{Kind: "vacuum"}).ID, "is done", completed)
	if len(shardsOf(f.t, n)) == 0 {
		f.t.Fatal("nothing was coded")
	}
}

func startRollback(f *fleet, bucket, snapshot string) string {
	f.t.Helper()
	var x api.Xaction
	if err := newRaw(f.nodes[0]).rest(f.t.Context(), "POST", "/v1/buckets/"+bucket+"/rollback", api.Rollback{Snapshot: snapshot}, &x); err != nil {
		f.t.Fatal(err)
	}
	return x.ID
}

// ransack does all the harm that a bucket's owner can.
func ransack(t *testing.T, owner *raw, bucket string) {
	for i, key := range names(owner.list(t, bucket, false, 1000)) {
		owner.put(t, bucket, key, []byte("pay"))
		if i%2 == 0 {
			owner.want(t, http.StatusNoContent, bucket, "DELETE /@/"+key)
		}
	}
	listing := owner.want(t, http.StatusOK, bucket, "GET /@?versions").body
	versions := regexp.MustCompile(`<Key>([^<]+)</Key><VersionId>([^<]+)<`).FindAllStringSubmatch(string(listing), -1)
	if len(versions) == 0 {
		t.Fatalf("no versions in %s", listing)
	}
	for _, v := range versions {
		owner.want(t, http.StatusForbidden, bucket, "DELETE /@/"+v[1]+"?versionId="+url.QueryEscape(v[2]), "x-amz-bypass-governance-retention", "true")
	}
	owner.want(t, http.StatusConflict, bucket, "PUT /@?versioning <VersioningConfiguration><Status>Suspended</Status></VersioningConfiguration>")
	owner.want(t, http.StatusForbidden, bucket, `PATCH /v1/buckets/@ {"undo": "1s"}`)
	owner.want(t, http.StatusForbidden, bucket, "DELETE /v1/buckets/@/snapshots/during")
	owner.put(t, bucket, "snapshots/ransom-note", []byte("pay"))
}

func TestResticSurvivesItsOwnKey(t *testing.T) {
	t.Parallel()
	requireProgram(t, "restic")
	f := startFleet(t, 3)
	f.awaitSettled(agreeMax)
	root, owner := newRaw(f.nodes[0]), newRaw(f.nodes[0])
	owner.key, owner.secret = "RESTIC", "the-secret-of-restic"
	root.want(t, http.StatusCreated, "", fmt.Sprintf(`POST /v1/users {"name": "restic", "access_key": %q, "secret_key": %q}`, owner.key, owner.secret))
	owner.want(t, http.StatusCreated, "backups", `POST /v1/buckets {"name": "@", "policy": "ec=2+1", "undo": "7d"}`)
	owner.want(t, http.StatusOK, "backups", "PUT /@?encryption "+encryptByDefault)
	restic := func(bucket string, args ...string) error {
		env := []string{"AWS_ACCESS_KEY_ID=" + owner.key, "AWS_SECRET_ACCESS_KEY=" + owner.secret, "RESTIC_PASSWORD=secret",
			"RESTIC_REPOSITORY=s3:" + f.nodes[0].url() + "/" + bucket}
		return tool(t.Context(), env, "restic", append(args, "--no-cache")...)
	}
	mustRestic := func(bucket string, args ...string) {
		t.Helper()
		if err := restic(bucket, args...); err != nil {
			t.Fatal(err)
		}
	}
	mustRestic("backups", "init")
	mustRestic("backups", "backup", sourceTree(t, sized(40, 300)))
	packs := len(owner.list(t, "backups", false, 1000))

	// The second backup reads a pipe, and so runs until the snapshot is taken.
	input, feed, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	backup := iscsiProgram(t, "restic", "backup", "--stdin", "--no-cache", "--pack-size", "4", "-r", "s3:"+f.nodes[0].url()+"/backups")
	backup.Env = append(backup.Env, "AWS_ACCESS_KEY_ID="+owner.key, "AWS_SECRET_ACCESS_KEY="+owner.secret, "RESTIC_PASSWORD=secret")
	backup.Stdin = input
	if err := backup.Start(); err != nil {
		t.Fatal(err)
	}
	file, _ := bigFile(t, 32<<20)
	if _, err := feed.WriteString(sourceText(t, file)); err != nil {
		t.Fatal(err)
	}
	eventually(t, hangMax, "the backup stores its lock and a pack", func() error {
		if now := len(owner.list(t, "backups", false, 1000)); now < packs+2 {
			return fmt.Errorf("%d objects", now)
		}
		return nil
	})
	root.want(t, http.StatusCreated, "backups", `POST /v1/buckets/@/snapshots {"name": "during"}`)
	_ = feed.Close()
	if err := backup.Wait(); err != nil {
		t.Fatal(err)
	}
	codeAll(f, "backups")
	mustRestic("backups--during", "check", "--no-lock")

	ransack(t, owner, "backups")
	if restic("backups", "check") == nil {
		t.Fatal("the repository is unharmed")
	}
	job := startRollback(f, "backups", "during")
	f.nodes[2].kill()
	f.awaitJob(f.nodes[0], job, "is done", completed)
	mustRestic("backups", "unlock")
	mustRestic("backups", "check", "--read-data")
}

func TestRollbackSharesLargeObjects(t *testing.T) {
	t.Parallel()
	f := startFleet(t, 3)
	f.awaitSettled(agreeMax)
	root := newRaw(f.nodes[0])
	const size = 4 << 20
	var values []value
	for i := range 6 {
		values = append(values, value{key: fmt.Sprint("large/", i), size: size})
	}
	for _, c := range [][2]string{{"copies", "copies=2"}, {"coded", "ec=2+1"}} {
		bucket, policy := c[0], c[1]
		root.want(t, http.StatusCreated, bucket, fmt.Sprintf(`POST /v1/buckets {"name": "@", "policy": %q, "undo": "7d"}`, policy))
		root.want(t, http.StatusOK, bucket, "PUT /@?encryption "+encryptByDefault)
		for _, v := range values {
			root.putValue(t, bucket, v)
		}
		root.want(t, http.StatusCreated, bucket, `POST /v1/buckets/@/snapshots {"name": "good"}`)
		for _, v := range values {
			root.put(t, bucket, v.key, []byte("bad"))
		}
		if policy != "copies=2" {
			codeAll(f, bucket)
		}
		before := sumSeries(f.nodes, "ais_mountpath_written_bytes_total")
		f.awaitJob(f.nodes[0], startRollback(f, bucket, "good"), "is done", completed)
		written := sumSeries(f.nodes, "ais_mountpath_written_bytes_total") - before
		share := written / float64(size*len(values))
		if t.Logf("%s: the rollback wrote %.2f %% of the objects' bytes", policy, 100*share); written == 0 || share >= 0.01 {
			t.Error("want some bytes, and under 1 %")
		}
		readValues(t, f.nodes[1], bucket, values)
	}
}
