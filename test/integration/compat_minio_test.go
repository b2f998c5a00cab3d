package integration

import (
	"fmt"
	"os/exec"
	"testing"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/test/miniotest"
)

// storeMinIODefaults creates a bucket under the settings that give it MinIO's behavior.
func (d *releaseData) storeMinIODefaults() {
	d.storeSetting("/v1/config", "s3.cors_origins", "https://*.example.org")
	d.storeSetting("/v1/config", "s3.upload_expiry", "87600h") // the longest
	d.configure("PATCH /v1/config", `{"bucket.ignore_acls": "true", "bucket.trim_slashes": "true"}`)
	d.configure("PUT /like-minio", "")
	for _, key := range []string{"bucket.ignore_acls", "bucket.trim_slashes"} { // later kinds expect ordinary buckets
		d.storeSetting("/v1/config", key, "false")
	}
	v, _ := d.put("/like-minio/key", 1000, "X-Amz-Acl", "public-read")
	d.expect(
		compatCall("GET /like-minio//key", "").wantContent(v),
		compatCall("GET "+v.key, "").as("STRANGER").wantStatus("403 AccessDenied"),
	)
	d.snapshot("GET /v1/buckets/like-minio", `acls = "ignored"`)
}

func (d *releaseData) minioAdmin(n *node) adminCaller {
	return adminCaller{t: d.t, n: n, key: rootKey, secret: rootSecret}
}

// storeMinIOAdmin stores what only mc admin can: a policy with its source, a disabled group, and a key with a name.
func (d *releaseData) storeMinIOAdmin() {
	const document = `{"Statement":[{"Effect":"Allow","Action":["s3:GetObject","admin:ServerInfo"],"Resource":"@mc-admin/*"}]}`
	admin := d.minioAdmin(d.fleet.nodes[0])
	d.configure("PUT /mc-admin", "")
	v, _ := d.put("/mc-admin/key", 1000)
	admin.want(200, "PUT add-canned-policy?name=translated "+document)
	d.configure("PUT /v1/groups/suspended", `{"policies": ["translated"]}`)
	d.createUser("SUSPENDED", `"name": "suspended-member", "policies": [], "groups": ["suspended"]`)
	d.createUser("TRANSLATED", `"name": "translated-user", "policies": ["translated"]`)
	admin.want(200, "PUT set-group-status?group=suspended&status=disabled")
	admin.addAccount(fmt.Sprintf(`"targetUser":"translated-user","accessKey":"NAMED","secretKey":%q,"name":"nightly","policy":%s`, compatSecret("NAMED"), document))
	get := compatCall("GET "+v.key, "")
	d.expect(
		get.as("TRANSLATED").wantContent(v),
		get.as("NAMED").wantContent(v),
		get.as("SUSPENDED").wantStatus("403 AccessDenied"),
	)
}

// storeImports leaves one import that mirrors its source, and one that has ended and suspended versioning.
func (d *releaseData) storeImports() {
	there, n := newRaw(d.far), d.fleet.nodes[0]
	compatCall("PUT /source", "").must(d.t, there)
	compatCall("PATCH /v1/buckets/source", `{"versioning": "enabled"}`).must(d.t, there)
	v := value{"/source/key", 1, 3000}
	compatCall("PUT "+v.key, string(v.bytes())).must(d.t, there)
	for bucket, parameters := range map[string]map[string]string{
		"importing": {"remote": "far/source", "mirror": "true"},
		"imported":  {"remote": "far/source", "final": "true", "suspend": "true"},
	} {
		d.configure("PUT /"+bucket, "")
		x := d.fleet.startJob(n, api.XactionStart{Kind: "import", Bucket: bucket, Parameters: parameters})
		d.fleet.awaitJob(n, x.ID, "completes", completed)
		d.expect(compatCall("GET /"+bucket+"/key", "").wantContent(v))
	}
	d.snapshot("GET /v1/buckets/importing", `import = "far/source"`)
	d.snapshot("GET /v1/buckets/imported", `imported = "far/source"`)
	d.snapshot("GET /imported?versioning", "Suspended")
}

// storeBucketRules has the writer's own CLI compose a policy statement and a lifecycle rule.
func (d *releaseData) storeBucketRules() {
	d.configure("PUT /rules", "")
	public, _ := d.put("/rules/site/key", 1000)
	private, _ := d.put("/rules/key", 1000)
	for _, args := range [][]string{{"public", "rules/site/"}, {"expire", "rules/tmp/", "30d"}} {
		cmd := exec.CommandContext(d.t.Context(), d.writer, append([]string{"--endpoint", d.fleet.nodes[0].url(), "bucket"}, args...)...)
		cmd.Env = append(environment(), "AIS_ACCESS_KEY="+rootKey, "AIS_SECRET_KEY="+rootSecret)
		if out, err := cmd.CombinedOutput(); err != nil {
			d.t.Fatalf("%s: %v\n%s", cmd, err, out)
		}
	}
	d.expect(
		compatCall("GET "+public.key, "").as("STRANGER").wantContent(public),
		compatCall("GET "+private.key, "").as("STRANGER").wantStatus("403 AccessDenied"),
	)
	d.snapshot("GET /rules?policy", "rules/site/")
	d.snapshot("GET /rules?lifecycle", "tmp/")
}

// verifyWithClients checks what a compatCheck cannot: the encrypted replies of MinIO's admin API, and that the current
// CLI recognizes the rules of the release.
func (d *releaseData) verifyWithClients(n *node) {
	if d.level < levelOfRelease6 {
		return
	}
	admin := d.minioAdmin(n)
	admin.shows("GET info-canned-policy?name=translated", "admin:ServerInfo") // the translation lacks it
	admin.shows("GET info-service-account?accessKey=NAMED", `"nightly"`)
	admin.shows("GET info-service-account?accessKey=NAMED", "admin:ServerInfo")
	wantCLI(d.t, n, "", "bucket", "public", "rules/site/")
	d.runChecks(n, []compatCheck{compatCall("GET /rules?policy", "").wantFacts("$.Statement has length 1")})
	wantCLI(d.t, n, "tmp/", "bucket", "expire", "rules")
}

// TestCompatServerDirectory upgrades an 'ais server' that has taken over MinIO's drive, and goes back. Each start must
// know from the files of the last one that the takeover has ended, and which root key it has to revoke.
func TestCompatServerDirectory(t *testing.T) {
	t.Parallel()
	previous := buildSource(t, extractRelease(t, previousRelease(t)))
	source := miniotest.StartWith(t, miniotest.Options{NoKMS: true})
	importOK(t, source.Client.MakeBucket(t.Context(), "taken", minio.MakeBucketOptions{}))
	for _, key := range []string{"kept", "deleted"} {
		importPut(t, source.Client, "taken", key, "content", minio.PutObjectOptions{})
	}
	source.Kill()
	_, n := layOutTakeover(t, source)
	n.bin = previous
	n.startServer()
	root := credentials.Value{AccessKeyID: source.AccessKey, SecretAccessKey: source.SecretKey}
	compatCall("DELETE /taken/deleted", "").with(root).must(t, newRaw(n))

	for i, bin := range []string{realProgram, previous} {
		former := root
		root.AccessKeyID = fmt.Sprint("root-", i)
		n.kill()
		n.bin = bin
		n.env = serverVariables(n, root.AccessKeyID, root.SecretAccessKey)
		n.startServer()
		newReleaseData(t, levelOfRelease6).runChecks(n, []compatCheck{
			compatCall("GET /taken/kept", "").with(root).wantBytes([]byte("content")),
			compatCall("GET /taken/deleted", "").with(root).wantStatus("404 NoSuchKey"),
			compatCall("GET /taken/kept", "").with(former).wantStatus("403 InvalidAccessKeyId"),
		})
	}
}

// TestCompatServerGrows adds a drive and then a host to the line of a released server that has an attached disk.
func TestCompatServerGrows(t *testing.T) {
	t.Parallel()
	f, old, volume := layOutServer(t)
	old.bin = buildSource(t, extractRelease(t, previousRelease(t)))
	old.env = append(old.env, "AIS_ALLOW_SHARED_FILESYSTEM=true", "MINIO_DEFAULT_BUCKETS=photos")
	old.startServer()
	c := newRaw(old)
	stored := value{"cat", 1, 100}
	c.putValue(t, "photos", stored)
	first, err := cluster(t.Context(), old)
	importOK(t, err)
	mountpaths := "/v1/nodes/" + first.Nodes[0].ID + "/mountpaths"
	attached, added := t.TempDir(), t.TempDir()
	importOK(t, c.rest(t.Context(), "POST", mountpaths+"/attach", api.MountpathChange{Path: attached}, nil))

	old.stop()
	old.bin = realProgram
	old.command = []string{"server", "--address", old.address(), added, attached, volume}
	old.startServer()
	var got api.Mountpaths
	importOK(t, c.rest(t.Context(), "GET", mountpaths, nil, &got))
	if len(got.Mountpaths) != 3 {
		t.Errorf("got the mountpaths %+v, want three", got.Mountpaths)
	}

	old.stop()
	other := f.layOut()
	other.bin = realProgram
	other.env = serverVariables(other, rootKey, rootSecret, "AIS_ALLOW_SHARED_FILESYSTEM=true")
	line := []string{other.url() + t.TempDir(), old.url() + added, old.url() + attached, old.url() + volume}
	for _, n := range []*node{other, old} {
		n.command = append([]string{"server", "--address", n.address()}, line...)
		n.env = append(n.env, "AIS_CLUSTER_SECRET="+clusterSecret, "AIS_CLUSTER="+n.portAddress(1), "AIS_GOSSIP="+n.portAddress(2), "AIS_ADMIN="+n.portAddress(3))
		n.launch()
	}
	if state := f.agree(hangMax); state.ID != first.ID {
		t.Errorf("got cluster %s, want %s", state.ID, first.ID)
	}
	awaitValue(t, newRaw(other), "photos", stored)
}
