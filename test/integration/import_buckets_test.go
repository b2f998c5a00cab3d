package integration

import (
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/minio/minio-go/v7"

	"github.com/ais/ais/test/miniotest"
)

// One application moves each evening, while both sides have their users changed.
func TestImportBucketByBucket(t *testing.T) {
	t.Parallel()
	f := startFleet(t, 1)
	r := &serverRig{importRig: newImportRig(t, f, f.nodes[0]), t: t, root: fixtureClient{t, f.nodes[0].address(), rootKey, rootSecret}}
	source := &minioFixture{Server: miniotest.Start(t), t: t}
	r.source = source
	r.addRemote("old", source.URL, source.AccessKey, source.SecretKey)
	for _, bucket := range []string{"first", "second", "third"} {
		source.Bucket(bucket, false)
		importPut(t, source.Client, bucket, "key", bucket, minio.PutObjectOptions{})
	}
	setPolicy := func(name, bucket string) {
		source.set("/minio/admin/v3/add-canned-policy?name="+name, fixturePolicy(`{"Effect":"Allow","Action":["s3:GetObject"],"Resource":["@`+bucket+`/*"]}`))
	}
	setPolicy("moving", "first")
	setPolicy("edited", "first")
	for user, policy := range map[string]string{"steady": "readwrite", "revoked": "readwrite", "rotated": "readwrite", "narrowed": "moving",
		"dismissed": "readwrite", "restricted": "readwrite", "reader": "edited"} {
		source.admin("user", "add", "old", user, user+"-secret")
		source.admin("policy", "attach", "old", policy, "--user", user)
	}
	for _, key := range []string{"app", "old-app", "leaked"} {
		source.admin("user", "svcacct", "add", "old", "restricted", "--access-key", key, "--secret-key", key+"-secret")
	}
	reads := func(key, bucket string, want int) {
		t.Helper()
		r.wantStatus(want, r.as(key), http.MethodGet, "/"+bucket+"/key")
	}

	r.refuses(`did you mean "first"`, "import", "old", "frist")
	r.wantTexts(r.ais("import", "old", "first", "--dry-run"), "A final run will take at least")
	r.wantTexts(r.ais("import", "old", "s3://first/"), "A final run will take at most", "'ais import old first --final'")
	r.wantTexts(r.ais("import", "old", "first"), "A final run will take about")
	r.ais("import", "old", "first", "--final")
	r.wantStatus(http.StatusOK, r.as("steady"), http.MethodPut, "/first/new")
	r.wantStatus(http.StatusNotFound, r.root, http.MethodHead, "/second")
	steady := r.ais("key", "ls", "steady", "--json")

	source.admin("user", "rm", "old", "revoked")
	source.admin("user", "add", "old", "rotated", "another-secret")
	source.admin("user", "svcacct", "rm", "old", "old-app")
	setPolicy("moving", "second")
	r.ais("user", "rm", "dismissed")
	r.ais("key", "rm", "leaked")
	r.ais("user", "set", "restricted", "--policy", "readonly")
	for _, request := range [][3]string{
		{http.MethodPost, "/v1/keys", `{"access_key":"own","secret_key":"own-secret","user":"steady"}`},
		{http.MethodPut, "/v1/policies/edited", fixturePolicy(`{"Effect":"Allow","Action":["s3:GetObject"],"Resource":["@third/*"]}`)},
	} {
		if status, text := r.root.send(request[0], request[1], request[2]); status >= 300 {
			t.Fatalf("%s: got %d %s", request, status, text)
		}
	}

	notes := r.report("import", "old", "second", "--final").Notes
	reads("steady", "second", http.StatusOK)
	reads("own", "second", http.StatusOK)
	reads("revoked", "first", http.StatusForbidden)
	reads("rotated", "first", http.StatusForbidden)
	r.wantStatus(http.StatusOK, fixtureClient{t, r.root.address, "rotated", "another-secret"}, http.MethodGet, "/first/key")
	reads("narrowed", "first", http.StatusForbidden)
	reads("narrowed", "second", http.StatusOK)
	reads("dismissed", "first", http.StatusForbidden)
	reads("leaked", "first", http.StatusForbidden)
	reads("old-app", "first", http.StatusForbidden)
	reads("app", "first", http.StatusOK)
	r.wantStatus(http.StatusForbidden, r.as("restricted"), http.MethodPut, "/first/denied")
	reads("reader", "first", http.StatusForbidden)
	var listed []string
	for _, n := range notes {
		if strings.Contains(n.Reason, "changed or removed in ais") {
			listed = append(listed, n.Kind+" "+n.Name)
		}
	}
	if want := []string{"key dismissed", "key leaked", "policy edited", "user dismissed", "user restricted"}; !slices.Equal(listed, want) {
		t.Errorf("listed as changed in ais: got %q, want %q", listed, want)
	}
	r.ais("key", "rm", "own")
	if after := r.ais("key", "ls", "steady", "--json"); after != steady {
		t.Errorf("an unchanged key was replaced:\n%s\nbecame\n%s", steady, after)
	}

	r.ais("import", "old", "--final")
	source.admin("user", "rm", "old", "steady")
	r.wantTexts(r.ais("import", "old"), "its users stay as they are")
	reads("steady", "third", http.StatusOK)
}
