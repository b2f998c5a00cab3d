package integration

import (
	"archive/zip"
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"

	"github.com/minio/minio-go/v7"

	"github.com/ais/ais/test/testsize"
)

// serverReport is what 'ais import --json' prints.
type serverReport struct {
	Buckets []struct{ Name, State string }
	Notes   []importNote
	Needed  int64 `json:"needed_bytes"`
}

// serverRig imports a fixture.
type serverRig struct {
	*importRig
	t      *testing.T
	source *minioFixture
	root   fixtureClient

	mu     sync.Mutex
	events []string      // that the webhook of ais has received
	hold   chan struct{} // if not nil, a download from the source sends on it, and waits until it is closed
	skip   int           // downloads to let pass before that
}

// sizeOf returns the number in a variable, or else the usual one.
func sizeOf(variable string, usual int) int {
	if n, err := strconv.Atoi(os.Getenv(variable)); err == nil {
		return n
	}
	return usual
}

// TestImportOfAWholeServer takes AIS_KILLS and AIS_NODES.
func TestImportOfAWholeServer(t *testing.T) {
	t.Parallel()
	kills := sizeOf("AIS_KILLS", map[bool]int{false: 4, true: 100}[full()])
	for _, release := range minioReleases() {
		t.Run(release, func(t *testing.T) {
			t.Parallel() // most of the time goes to the pause of a job after a kill
			r := startServerRig(t, release)
			r.keyWithoutAdminRights()
			r.dryRun()
			r.interrupt(kills / 2)
			r.report("import", "old")
			r.wantStatus(http.StatusForbidden, r.root, http.MethodPut, "/plain/early")
			r.wantStatus(http.StatusOK, r.as("dan"), http.MethodGet, "/plain/private")
			r.changeSource()
			r.source.record()
			notes := r.report("import", "old", "--dry-run").Notes
			r.interrupt(kills-kills/2, "--final")
			for _, b := range r.report("import", "old", "--final").Buckets {
				if b.State != "done" {
					t.Errorf("bucket %s is %s", b.Name, b.State)
				}
			}
			r.source.compare(r.local, notes)
			r.wantAccounts()
			r.wantOldIDs()
			r.wantOnlyLaterEvents()
			r.wantNoChangeAfterCutover()
			r.withdrawPublicAccess()
		})
	}
}

func startServerRig(t *testing.T, release string) *serverRig {
	f := startFleet(t, sizeOf("AIS_NODES", 1))
	r := &serverRig{importRig: newImportRig(t, f, f.nodes[0]), t: t, root: fixtureClient{t, f.nodes[0].address(), rootKey, rootSecret}}
	hook := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, q *http.Request) {
		body, _ := io.ReadAll(q.Body) // a killed node sends the event again
		r.mu.Lock()
		defer r.mu.Unlock()
		if q.URL.Path == "/ais" {
			r.events = append(r.events, string(body))
		}
	}))
	t.Cleanup(hook.Close)
	f.set(map[string]string{"notify.webhooks": fixtureWebhook + "=" + hook.URL + "/ais"})
	r.source = startMinIOFixture(t, release, hook.URL+"/minio")
	r.source.admin("user", "add", "old", "dan", "dan-secret")
	r.source.admin("policy", "attach", "old", "readonly", "--user", "dan")
	r.source.set("/shared", "")
	r.source.set("/shared/open/file", "for all")
	r.source.root().mc("anonymous", "set", "download", "old/shared/open")
	r.addRemote("old", r.startRelay(), r.source.AccessKey, r.source.SecretKey)
	return r
}

// startRelay stands before the source, so that a kill can wait for a request of the import.
func (r *serverRig) startRelay() string {
	transport := &http.Transport{DisableCompression: true, MaxIdleConnsPerHost: 64}
	next := &httputil.ReverseProxy{Transport: transport,
		ErrorHandler: func(w http.ResponseWriter, _ *http.Request, _ error) { w.WriteHeader(http.StatusBadGateway) },
		Rewrite: func(p *httputil.ProxyRequest) {
			p.SetURL(r.source.Client.EndpointURL())
			p.Out.Host = p.In.Host // it is signed
		}}
	relay := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, q *http.Request) {
		var held chan struct{}
		r.mu.Lock()
		if r.hold != nil && importDownloads(q) && !strings.HasPrefix(q.URL.Path, "/minio/") {
			r.skip--
			if r.skip < 0 {
				held = r.hold
				r.hold = nil
			}
		}
		r.mu.Unlock()
		if held != nil {
			held <- struct{}{}
			<-held
		}
		next.ServeHTTP(w, q)
	}))
	r.t.Cleanup(func() { relay.CloseClientConnections(); relay.Close(); transport.CloseIdleConnections() })
	return relay.URL
}

func (r *serverRig) as(key string) fixtureClient {
	return fixtureClient{r.t, r.asked.address(), key, key + "-secret"}
}

func (r *serverRig) wantStatus(want int, c fixtureClient, method, target string, headers ...string) string {
	r.t.Helper()
	status, text := c.send(method, target, "", headers...)
	if status != want {
		r.t.Errorf("%s: %s %s: got %d %.300s, want %d", c.key, method, target, status, text, want)
	}
	return text
}

func (r *serverRig) report(args ...string) (report serverReport) {
	r.t.Helper()
	out := r.ais(append(args, "--json")...)
	if strings.Contains(out, "-secret") || strings.Contains(out, r.source.SecretKey) {
		r.t.Errorf("%v shows a secret key", args)
	}
	importOK(r.t, json.Unmarshal([]byte(out), &report))
	return report
}

func (r *serverRig) wantTexts(out string, texts ...string) {
	r.t.Helper()
	for _, text := range texts {
		if !strings.Contains(out, text) {
			r.t.Errorf("the report lacks %q:\n%s", text, out)
		}
	}
}

func (r *serverRig) keyWithoutAdminRights() {
	r.addRemote("weak", r.source.URL, "cyd", "cyd-secret")
	r.wantTexts(r.ais("import", "weak", "--dry-run"), "admin:ExportIAM", "further buckets", "s3:GetBucketPolicy", "admin:GetBucketQuota")
	r.addRemote("app", r.source.URL, "root-app", "root-app-secret")
	r.wantTexts(r.ais("import", "app", "--dry-run"), "not MinIO's root key", "root-reader")
	var users struct{ Export []byte }
	importOK(r.t, json.Unmarshal([]byte(r.wantStatus(http.StatusOK, r.root, http.MethodGet, "/v1/remotes/app/users")), &users))
	if accounts := unzipped(r.t, users.Export, "iam-assets/svcaccts.json"); strings.Contains(accounts, "root-app-secret") || !strings.Contains(accounts, "ann-app-secret") {
		r.t.Error("the export has the remote's own secret key, or lacks another")
	}
	r.addRemote("self", r.asked.url(), rootKey, rootSecret)
	r.wantTexts(r.ais("import", "self", "--dry-run"), "it is not MinIO")
}

func (r *serverRig) dryRun() {
	before := r.ais("user", "ls") + r.ais("bucket", "ls") + r.ais("policy", "ls")
	out := r.ais("import", "old", "--dry-run")
	r.t.Log(out)
	r.wantTexts(out, "space needed", "delete markers get new version ids", "ignores the users that a bucket policy names", "expire after a day", "notification")
	if after := r.ais("user", "ls") + r.ais("bucket", "ls") + r.ais("policy", "ls"); after != before {
		r.t.Errorf("a dry run has changed\n%s\nto\n%s", before, after)
	}
}

// interrupt kills the command or a node during a download. Before each kill the source gets more objects, so there always is one.
func (r *serverRig) interrupt(kills int, options ...string) {
	const added = 6
	random := testsize.Random(r.t)
	for kill := range kills {
		reached := make(chan struct{})
		r.mu.Lock()
		r.hold = reached
		r.skip = random.IntN(added)
		r.mu.Unlock()
		for i := range added {
			importPut(r.t, r.source.Client, "history", fmt.Sprint("more/", kill%10, "/", i), fmt.Sprint(options, kill), minio.PutObjectOptions{})
		}
		cmd := exec.CommandContext(r.t.Context(), program, append([]string{"import", "old"}, options...)...)
		cmd.Env = append(environment(), "AIS_ENDPOINT="+r.asked.url(), "AIS_ACCESS_KEY="+rootKey, "AIS_SECRET_KEY="+rootSecret)
		var out strings.Builder
		cmd.Stderr = &out
		importOK(r.t, cmd.Start())
		ended := make(chan error, 1)
		go func() { ended <- cmd.Wait() }()
		select {
		case <-reached:
		case err := <-ended:
			r.t.Fatalf("the command has ended before kill %d: %v\n%s", kill, err, &out)
		}
		victim := r.nodes[random.IntN(len(r.nodes))]
		if kill%2 == 1 {
			victim.kill()
		}
		_ = cmd.Process.Kill() // it may have ended
		<-ended                //nolint:errcheck // it was killed
		close(reached)
		if kill%2 == 1 {
			victim.start()
		}
	}
	if kills > 0 && len(options) > 0 {
		r.source.record()
	}
}

func (r *serverRig) changeSource() {
	s, ctx := r.source, r.t.Context()
	importOK(r.t, s.Client.RemoveObject(ctx, "plain", "with space", minio.RemoveObjectOptions{}))
	importPut(r.t, s.Client, "plain", "private", "changed", minio.PutObjectOptions{})
	s.Bucket("late", false)
	s.admin("user", "rm", "old", "dan")
	s.set("/minio/admin/v3/add-canned-policy?name=viewer", fixturePolicy(`{"Effect":"Allow","Action":["s3:GetObject"],"Resource":["@history/*"]}`))
}

func (r *serverRig) wantAccounts() {
	r.wantStatus(http.StatusForbidden, r.as("dan"), http.MethodGet, "/plain/private")
	for _, target := range []string{"/v1/users", "/v1/remotes/old/users", "/v1/remotes/old/buckets", "/v1/remotes/old/buckets/plain", "/v1/remotes/old/buckets/plain/versions"} {
		r.wantStatus(http.StatusForbidden, r.as("root-app"), http.MethodGet, target)
	}
	if policies := r.ais("policy", "ls"); strings.Contains(policies, "minio-viewer") || strings.Contains(policies, "minio-readonly") {
		r.t.Errorf("earlier runs have left policies:\n%s", policies)
	}
	var list struct {
		Keys []struct {
			Name     string `json:"access_key"`
			Expires  string
			Disabled bool
			Policy   json.RawMessage
		}
	}
	importOK(r.t, json.Unmarshal([]byte(r.wantStatus(http.StatusOK, r.root, http.MethodGet, "/v1/keys?user=old-root")), &list))
	var got []string
	for _, k := range list.Keys {
		got = append(got, fmt.Sprintf("%s expires=%t disabled=%t limited=%t", k.Name, k.Expires != "", k.Disabled, k.Policy != nil))
	}
	if want := []string{"root-app expires=false disabled=false limited=false", "root-off expires=false disabled=true limited=false",
		"root-reader expires=true disabled=false limited=true"}; !slices.Equal(got, want) {
		r.t.Errorf("root's service accounts are %q, want %q", got, want)
	}
	r.wantTexts(r.wantStatus(http.StatusOK, r.root, http.MethodGet, "/v1/buckets/plain"), "1073741824", `"ignored"`)
}

func (r *serverRig) wantOldIDs() {
	ids := func(key string) (found []string) {
		for _, v := range r.source.versions {
			if v.bucket+"/"+v.key == key {
				found = append(found, v.id)
			}
		}
		return found
	}
	id := ids("history/doc")[1]
	second := "/history/doc?versionId=" + id
	r.wantStatus(http.StatusOK, r.root, http.MethodHead, second)
	r.wantStatus(http.StatusForbidden, r.as("bob"), http.MethodGet, second)
	r.wantTexts(r.wantStatus(http.StatusOK, r.root, http.MethodGet, second+"&tagging"), "2024")
	r.wantTexts(r.wantStatus(http.StatusOK, r.root, http.MethodGet, "/v1/objects/history/doc?version="+id), "second")
	governed := "/locked/governed?versionId=" + ids("locked/governed")[0]
	r.wantTexts(r.wantStatus(http.StatusOK, r.root, http.MethodGet, governed+"&retention"), "GOVERNANCE")
	r.wantStatus(http.StatusForbidden, r.root, http.MethodDelete, governed)
	r.wantStatus(http.StatusNotFound, r.root, http.MethodGet, "/history/restored?versionId="+id)

	r.wantStatus(http.StatusOK, r.root, http.MethodPut, "/history/doc", "X-Amz-Copy-Source", second)
	r.ais("bucket", "props", "history", "feed=true") // the ids are read again
	for range 2 {                                    // the copy has inherited the mark, and must not answer to the id
		r.wantStatus(http.StatusNoContent, r.root, http.MethodDelete, second)
		r.wantStatus(http.StatusNotFound, r.root, http.MethodGet, second)
	}
	r.wantTexts(r.wantStatus(http.StatusOK, r.root, http.MethodGet, "/history/doc"), "second")
	if status, text := r.root.send(http.MethodPost, "/history?delete", "<Delete><Object><Key>doc</Key><VersionId>null</VersionId></Object></Delete>"); status != http.StatusOK {
		r.t.Errorf("DeleteObjects: %d %s", status, text)
	}
	r.wantStatus(http.StatusNotFound, r.root, http.MethodGet, "/history/doc?versionId=null")
}

func (r *serverRig) wantOnlyLaterEvents() {
	r.wantStatus(http.StatusOK, r.root, http.MethodPut, "/plain/probe-last")
	eventually(r.t, hangMax, "the event arrives", func() error {
		r.mu.Lock()
		defer r.mu.Unlock()
		if i := slices.IndexFunc(r.events, func(e string) bool { return !strings.Contains(e, "probe") }); i >= 0 {
			r.t.Fatalf("the copy has caused the event %s", r.events[i])
		}
		if !strings.Contains(strings.Join(r.events, ""), "probe-last") {
			return fmt.Errorf("got %d others", len(r.events))
		}
		return nil
	})
}

func (r *serverRig) wantNoChangeAfterCutover() {
	r.wantStatus(http.StatusNoContent, r.root, http.MethodDelete, "/plain/private")
	r.ais("key", "rm", "ann-app")
	r.wantTexts(r.ais("import", "old", "--final"), "NOT COPIED OR COMPARED")
	r.wantStatus(http.StatusNotFound, r.root, http.MethodGet, "/plain/private")
	r.wantStatus(http.StatusForbidden, r.as("ann-app"), http.MethodGet, "/plain/ann/a")
}

// withdrawPublicAccess has mc close a prefix that it has opened on MinIO.
func (r *serverRig) withdrawPublicAccess() {
	anonymous := fixtureClient{t: r.t, address: r.root.address}
	r.wantStatus(http.StatusOK, anonymous, http.MethodGet, "/shared/open/file")
	r.wantStatus(http.StatusForbidden, r.as("ann"), http.MethodGet, "/shared/open/file")
	r.root.mc("anonymous", "set", "none", "old/shared/open")
	for _, target := range []string{"/shared/open/file", "/shared/open/file?versionId=null", "/shared", "/shared?prefix=open"} {
		r.wantStatus(http.StatusForbidden, anonymous, http.MethodGet, target)
	}
}

func unzipped(t *testing.T, archive []byte, name string) string {
	files, err := zip.NewReader(bytes.NewReader(archive), int64(len(archive)))
	importOK(t, err)
	content, err := fs.ReadFile(files, name)
	importOK(t, err)
	return string(content)
}
