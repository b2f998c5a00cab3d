package integration

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/minio/minio-go/v7"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/test/miniotest"
	"github.com/ais/ais/test/testsize"
)

// takeoverRig is a drive that MinIO has filled, and a server on it. AIS_MINIO names the releases.
type takeoverRig struct {
	*fleet
	source *minioFixture
	server *node
	root   *minio.Client
	copies int // keys under extra/copy/
}

func TestTakeover(t *testing.T) {
	t.Parallel()
	// Most of the time goes to the pause of a job after a kill, so all releases run at once, however few cores there are.
	var running sync.WaitGroup
	for _, release := range minioReleases() {
		running.Go(func() {
			t.Run(release, func(t *testing.T) { takeOverRelease(t, release) })
		})
	}
	running.Wait()
}

func takeOverRelease(t *testing.T, release string) {
	kills := testsize.Pick(2, 100)
	r := newTakeoverRig(t, release)
	notes := r.importFromAnotherDisk(t)
	r.copies = kills * 50
	copyKeys(t, filepath.Join(r.source.Drive(), "extra", "copy"), r.copies)
	files := minioFiles(t, r.source.Drive())
	r.interrupt(t, kills)
	r.server.startServer()
	r.source.compare(r.root, notes)
	r.wantExtra(t, r.root)
	wantTexts(t, r.server.logText(), "name=extra/rotten", "name=extra/torn", "WITHOUT SOME OBJECTS")
	if strings.Contains(r.server.logText(), "rm -r") {
		t.Error("the log advises deleting the only copy of the damaged objects")
	}
	if strings.Contains(r.server.logText(), "not served") || !maps.Equal(minioFiles(t, r.source.Drive()), files) {
		t.Error("MinIO's folders were taken for the server's, or its files have changed")
	}
	r.run(t, "MinIO starts again", r.restartMinIO)
	r.run(t, "MinIO writes", r.writeWithMinIO)
	r.run(t, "MinIO's files are deleted", r.deleteMinIOsFiles)
}

// TestTakeoverMoves moves a drive that fills 80 % of its filesystem, and kills the server meanwhile.
func TestTakeoverMoves(t *testing.T) {
	t.Parallel()
	if os.Getuid() != 0 {
		inNamespace(t)
		return
	}
	kills := testsize.Pick(4, 100)
	r := newTakeoverRig(t, "minio")
	notes := r.importFromAnotherDisk(t)
	drive := t.TempDir()
	const driveBytes = 800 << 20
	mountTmpfs(t, drive, driveBytes)
	r.source.Restart()
	importOK(t, r.source.Client.MakeBucket(t.Context(), "bulk", minio.MakeBucketOptions{}))
	content := strings.Repeat("0123456789abcdef", 1<<16)
	importPut(t, r.source.Client, "bulk", "0", content, minio.PutObjectOptions{})
	r.source.Kill()
	importOK(t, os.CopyFS(drive, os.DirFS(r.source.Drive())))
	bulk := 1
	for ; freeSpace(t, drive) > driveBytes/5; bulk++ {
		importOK(t, os.CopyFS(filepath.Join(drive, "bulk", fmt.Sprint(bulk)), os.DirFS(filepath.Join(drive, "bulk", "0"))))
	}
	left := func() int {
		entries, err := os.ReadDir(filepath.Join(drive, "bulk"))
		importOK(t, err)
		return len(entries)
	}
	r.server.command[1] = drive
	r.server.launch()
	<-r.server.ended
	wantTexts(t, r.server.logText(), "AIS_TAKEOVER=move", "cannot go back to MinIO")

	plain := r.server.env
	r.server.env = append(slices.Clone(plain), "AIS_TAKEOVER=move")
	during := 0
	random := testsize.Random(t)
	for kill := range kills { // the first and every fourth comes when keys are being deleted, the others at any moment
		before := left()
		deadline := time.Now().Add(time.Duration(random.IntN(1500)) * time.Millisecond)
		r.server.launch()
		eventually(t, hangMax, "the move advances", func() error {
			if !r.server.running() {
				t.Fatalf("the server has ended before kill %d:\n%s", kill, r.server.logTail(40))
			}
			if left() < before || (kill%4 > 0 || before == 0) && time.Now().After(deadline) {
				return nil
			}
			return errUnlike
		})
		r.server.kill()
		r.server.env = plain // a move goes on without its variable
		during += min(before, 1)
	}
	t.Logf("%d of %d kills came while keys were left", during, kills)

	r.server.startServer()
	for i := range bulk {
		body, err := r.root.GetObject(t.Context(), "bulk", fmt.Sprint(i), minio.GetObjectOptions{})
		importOK(t, err)
		if got, err := io.ReadAll(body); err != nil || string(got) != content {
			t.Fatalf("bulk/%d: got %d bytes, error %v", i, len(got), err)
		}
		importOK(t, r.root.RemoveObject(t.Context(), "bulk", fmt.Sprint(i), minio.RemoveObjectOptions{}))
	}
	importOK(t, r.root.RemoveBucket(t.Context(), "bulk"))
	r.source.compare(r.root, notes)
	r.wantExtra(t, r.root)
	kept, err := filepath.Glob(filepath.Join(drive, "[a-z]*", "*"))
	if want := []string{filepath.Join(drive, "extra/rotten"), filepath.Join(drive, "extra/torn")}; err != nil || !slices.Equal(kept, want) {
		t.Errorf("the drive keeps %q, error %v, want only the damaged keys", kept, err)
	}
	wantTexts(t, r.server.logText(), "WITHOUT SOME OBJECTS")
	r.server.stop()
}

// TestTakeoverKeepsSettingsAndOddObjects has an object whose ETag is not its MD5.
func TestTakeoverKeepsSettingsAndOddObjects(t *testing.T) {
	t.Parallel()
	s := miniotest.StartWith(t, miniotest.Options{NoKMS: true})
	importOK(t, s.Client.MakeBucket(t.Context(), "photos", minio.MakeBucketOptions{}))
	_, n := layOutTakeover(t, s)
	old := newRaw(n)
	old.url, old.key, old.secret = s.URL, s.AccessKey, s.SecretKey
	old.must(t, call{method: "PUT", path: "/photos/cat", body: []byte("content"),
		header: http.Header{"X-Minio-Meta-Owner": {"ann"}, "X-Minio-Source-Etag": {strings.Repeat("ab", 16)}}})
	mc := exec.CommandContext(t.Context(), miniotest.Program(t, "mc"), "admin", "config", "set", "s", "api", "cors_allow_origin=https://own.example")
	mc.Env = []string{"HOME=" + t.TempDir(), "MC_HOST_s=" + strings.Replace(s.URL, "//", "//"+s.AccessKey+":"+s.SecretKey+"@", 1)}
	importOK(t, mc.Run())
	s.Kill()
	for range 2 {
		n.startServer()
		for origin, status := range map[string]int{"https://own.example": 200, "https://other.example": 403} {
			wantUnsigned(t, status, "OPTIONS", n.url()+"/photos/cat", "Origin", origin, "Access-Control-Request-Method", "GET")
		}
		cat, err := importClient(t, n.address(), s.AccessKey, s.SecretKey).StatObject(t.Context(), "photos", "cat", minio.StatObjectOptions{})
		if err != nil || cat.UserMetadata["X-Minio-Meta-Owner"] != "ann" {
			t.Errorf("got %+v, error %v", cat, err)
		}
		n.stop()
	}
	wantTexts(t, n.logText(), "rm -r .minio.sys photos")
}

// TestTakeoverReadsCompressedObjects also imports the drive into another cluster.
func TestTakeoverReadsCompressedObjects(t *testing.T) {
	t.Parallel()
	for _, release := range minioReleases() {
		t.Run(release, func(t *testing.T) { takeOverCompressed(t, release) })
	}
}

func takeOverCompressed(t *testing.T, release string) {
	const compression = "MINIO_COMPRESSION_ENABLE=on"
	s := miniotest.StartWith(t, miniotest.Options{Release: release, NoKMS: true, Env: []string{compression}})
	s.Bucket("logs", true)
	lines := func(size int) string {
		var text []byte
		for i := size; len(text) < size; i++ {
			text = fmt.Appendf(text, "the request %d has succeeded\n", i)
		}
		return string(text[:size])
	}
	for _, size := range []int{0, 20_000, 3 << 20} { // versions of one key
		importPut(t, s.Client, "logs", "app.log", lines(size), minio.PutObjectOptions{})
	}
	importPut(t, s.Client, "logs", "ranges.log", lines(40<<20), minio.PutObjectOptions{DisableMultipart: true})
	importPut(t, s.Client, "logs", "parts.log", lines(11<<20), minio.PutObjectOptions{PartSize: 5 << 20})
	importPutParts(t, s.Client, "logs", "one-part.log", minio.PutObjectOptions{}, 3)
	_, err := s.Client.CopyObject(t.Context(), minio.CopyDestOptions{Bucket: "logs", Object: "copy.log"}, minio.CopySrcOptions{Bucket: "logs", Object: "app.log"})
	importOK(t, err)
	describe := func(c *minio.Client) (all []string) {
		for o := range c.ListObjectsIter(t.Context(), "logs", minio.ListObjectsOptions{WithVersions: true}) {
			importOK(t, o.Err)
			body, err := c.GetObject(t.Context(), "logs", o.Key, minio.GetObjectOptions{VersionID: o.VersionID})
			importOK(t, err)
			sum := sha256.New()
			_, err = io.Copy(sum, body)
			importOK(t, err)
			all = append(all, fmt.Sprintf("%s %d %s %x", o.Key, o.Size, o.ETag, sum.Sum(nil)))
		}
		return all
	}
	want := describe(s.Client)
	s.Kill()
	for _, key := range []string{"app.log", "ranges.log", "parts.log", "one-part.log", "copy.log"} {
		meta, err := os.ReadFile(filepath.Join(s.Drive(), "logs", key, "xl.meta"))
		if err != nil || !strings.Contains(string(meta), "compress/s2") {
			t.Fatalf("MinIO has not compressed %s, error %v", key, err)
		}
	}

	f := startFleet(t, 1)
	other := newImportRig(t, f, f.nodes[0])
	other.ais("import", "--drive", s.Drive())
	_, n := layOutTakeover(t, s)
	n.env = append(n.env, compression, "AIS_TAKEOVER=move")
	n.startServer()
	for _, c := range []*minio.Client{other.local, importClient(t, n.address(), s.AccessKey, s.SecretKey)} {
		if got := describe(c); !slices.Equal(got, want) {
			t.Errorf("got the versions\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
		}
	}
	if kept, err := filepath.Glob(filepath.Join(s.Drive(), "logs", "*")); err != nil || len(kept) > 0 {
		t.Errorf("the move has left %q, error %v", kept, err)
	}
	root := newRaw(n)
	root.key, root.secret = s.AccessKey, s.SecretKey
	var b api.Bucket
	if err := root.rest(t.Context(), "GET", "/v1/buckets/logs", nil, &b); err != nil || b.Compression != "zstd" {
		t.Errorf("got the compression %q, error %v", b.Compression, err)
	}
}

// newTakeoverRig adds the bucket "extra", with what only the drive shows: a hidden key and damage.
func newTakeoverRig(t *testing.T, release string) *takeoverRig {
	s := startMinIOFixture(t, release, "")
	s.record()
	importOK(t, s.Client.MakeBucket(t.Context(), "extra", minio.MakeBucketOptions{ObjectLocking: true}))
	for _, key := range []string{"report/q1", "report", "torn", "copy/0"} {
		importPut(t, s.Client, "extra", key, "content of "+key, minio.PutObjectOptions{})
	}
	importPutParts(t, s.Client, "extra", "gaps", minio.PutObjectOptions{}, 2, 5)
	importPut(t, s.Client, "extra", "rotten", strings.Repeat("x", 3<<20), minio.PutObjectOptions{})
	importPut(t, s.Client, "extra", "rotten", "content of rotten", minio.PutObjectOptions{})
	s.Kill()
	extra := filepath.Join(s.Drive(), "extra")
	parts, err := filepath.Glob(filepath.Join(extra, "rotten", "*", "part.1"))
	importOK(t, err)
	importOK(t, os.Truncate(parts[0], 2<<20))
	importOK(t, os.Truncate(filepath.Join(extra, "torn", "xl.meta"), 100))
	f, n := layOutTakeover(t, s.Server)
	return &takeoverRig{fleet: f, source: s, server: n, root: importClient(t, n.address(), s.AccessKey, s.SecretKey), copies: 1}
}

func layOutTakeover(t testing.TB, s *miniotest.Server) (*fleet, *node) {
	f := &fleet{t: t, whole: t, ids: map[*node]string{}}
	n := f.layOut()
	n.command = []string{"server", s.Drive(), "--address", n.address()}
	n.env = serverVariables(n, s.AccessKey, s.SecretKey)
	return f, n
}

// copyKeys gives a folder of a drive the keys up to count, as copies of its small object 0.
func copyKeys(t testing.TB, folder string, count int) {
	meta, err := os.ReadFile(filepath.Join(folder, "0", "xl.meta"))
	importOK(t, err)
	for i := 1; i < count; i++ {
		dir := filepath.Join(folder, fmt.Sprint(i))
		importOK(t, os.Mkdir(dir, 0o755))
		importOK(t, os.WriteFile(filepath.Join(dir, "xl.meta"), meta, 0o644))
	}
}

// minioFiles describes everything in a drive except the folder of ais.
func minioFiles(t *testing.T, drive string) map[string]string {
	files := map[string]string{}
	importOK(t, filepath.WalkDir(drive, func(path string, e fs.DirEntry, err error) error {
		if err != nil || path == drive {
			return err
		}
		if path == filepath.Join(drive, ".ais.sys") {
			return fs.SkipDir
		}
		info, err := e.Info()
		importOK(t, err)
		var content []byte
		if !e.IsDir() {
			content, err = os.ReadFile(path)
		}
		files[path] = fmt.Sprintf("%v %v %x", info.Mode(), info.ModTime(), sha256.Sum256(content))
		return err
	}))
	return files
}

func wantTexts(t *testing.T, got string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(got, part) {
			t.Errorf("%q is missing in:\n%s", part, got[max(len(got)-6000, 0):])
		}
	}
}

// importFromAnotherDisk runs 'ais import --drive', and returns the notes of its dry run.
func (r *takeoverRig) importFromAnotherDisk(t *testing.T) []importNote {
	f := startFleet(t, 1)
	other := newImportRig(t, f, f.nodes[0])
	defer f.nodes[0].kill()
	args, env := []string{"import", "--drive", r.source.Drive()}, []string{"MINIO_ROOT_USER=" + r.source.AccessKey}
	out, _, err := other.command("", env, append(args, "--dry-run", "--json")...)
	importOK(t, err)
	var plan struct{ Notes []importNote }
	importOK(t, json.Unmarshal([]byte(out), &plan))
	wantTexts(t, out, "extra/torn")
	if buckets, err := other.local.ListBuckets(t.Context()); err != nil || len(buckets) > 0 {
		t.Errorf("after the dry run: got buckets %v, error %v", buckets, err)
	}
	files := minioFiles(t, r.source.Drive())
	out, _, err = other.command("", env, args...)
	if !maps.Equal(minioFiles(t, r.source.Drive()), files) {
		t.Error("the import has changed MinIO's files")
	}
	wantTexts(t, fmt.Sprint(out, err), "extra/torn", "extra/rotten", "some objects were not imported")
	r.source.compare(other.local, plan.Notes)
	r.wantExtra(t, other.local)
	if remotes := other.ais("remote", "ls"); strings.Contains(remotes, "minio-") {
		t.Errorf("the remote was left:\n%s", remotes)
	}
	return plan.Notes
}

func (r *takeoverRig) wantExtra(t *testing.T, c *minio.Client) {
	var others []string
	copies := 0
	for o := range c.ListObjectsIter(t.Context(), "extra", minio.ListObjectsOptions{Recursive: true, WithVersions: true}) {
		importOK(t, o.Err)
		if strings.HasPrefix(o.Key, "copy/") {
			copies++
		} else {
			others = append(others, fmt.Sprint(o.Key, " ", o.Size, " ", o.ETag[32:]))
		}
	}
	if want := []string{"gaps 5243880 -2", "report 17 ", "report/q1 20 ", "rotten 17 "}; copies != r.copies || !slices.Equal(others, want) {
		t.Errorf("got %d copies and %q, want %d and %q", copies, others, r.copies, want)
	}
	body, err := c.GetObject(t.Context(), "extra", "report/q1", minio.GetObjectOptions{})
	importOK(t, err)
	if got, err := io.ReadAll(body); err != nil || string(got) != "content of report/q1" {
		t.Errorf("the hidden key: got %q, error %v", got, err)
	}
}

var privatePort = regexp.MustCompile(`msg=ready during=takeover listen=(\S+)`)

// interrupt kills the server as soon as a start has copied further keys, and every fourth time at a random moment.
func (r *takeoverRig) interrupt(t *testing.T, kills int) {
	var keys []string
	for i := range r.copies {
		keys = append(keys, fmt.Sprint("/extra/copy/", i))
	}
	slices.Sort(keys)
	importOK(t, os.WriteFile(r.server.log, nil, 0o644))
	advanced := 0
	random := testsize.Random(t)
	for kill := range kills {
		logged := len(r.server.logText())
		r.server.launch()
		deadline := time.Now().Add(time.Duration(random.IntN(3000)) * time.Millisecond)
		var private fixtureClient
		has := func(key string) bool {
			status, _ := private.send(http.MethodHead, key, "")
			return status == http.StatusOK
		}
		eventually(t, hangMax, "the takeover advances", func() error {
			if !r.server.running() {
				t.Fatalf("the server has ended before kill %d:\n%s", kill, r.server.logTail(40))
			}
			port := privatePort.FindStringSubmatch(r.server.logText()[logged:])
			switch {
			case kill%4 == 3 && time.Now().After(deadline):
				return nil
			case port == nil:
				return errUnlike
			case private.address == "":
				private = fixtureClient{t, port[1], r.source.AccessKey, r.source.SecretKey}
				r.wantNotReady(t)
				for len(keys) > 0 && has(keys[0]) {
					keys = keys[min(32, len(keys)):]
				}
			}
			if len(keys) > 0 && !has(keys[0]) {
				return errUnlike
			}
			advanced += min(len(keys), 1)
			return nil
		})
		r.server.kill()
	}
	t.Logf("%d of %d kills came just after a key was copied", advanced, kills)
}

func (r *takeoverRig) wantNotReady(t *testing.T) {
	wantUnsigned(t, 200, "GET", r.server.url()+"/minio/health/live")
	wantUnsigned(t, 503, "GET", r.server.url()+"/minio/health/ready")
	wantUnsigned(t, 503, "GET", r.server.url()+"/plain/public/a")
	wantTexts(t, string(wantUnsigned(t, 503, "GET", r.server.url()+"/_console/", "Accept", "text/html").body), "MinIO's drive")
}

func (r *takeoverRig) restartMinIO(t *testing.T) {
	importOK(t, r.root.RemoveObject(t.Context(), "plain", "private", minio.RemoveObjectOptions{}))
	importOK(t, r.root.RemoveBucket(t.Context(), "empty"))
	r.server.stop()
	r.source.Restart()
	buckets, err := r.source.Client.ListBuckets(t.Context())
	if err != nil || len(buckets) != len(r.source.histories)+1 {
		t.Errorf("MinIO lists %v, error %v", buckets, err)
	}
	if got := importHistory(t, r.source.Client, "history"); !slices.Equal(got, r.source.histories["history"]) {
		t.Errorf("MinIO has %q", got)
	}
	r.source.Kill()
	r.wantNoRepetition(t)
	if strings.Contains(r.server.logText(), "has lost files") {
		t.Error("a start of MinIO counts as a change")
	}
}

// wantNoRepetition starts the server, which must not bring back what was deleted in it.
func (r *takeoverRig) wantNoRepetition(t *testing.T) {
	r.server.startServer()
	defer r.server.stop()
	wantUnsigned(t, 200, "GET", r.server.url()+"/plain/public/a")
	for _, target := range []string{"/plain/private", "/empty"} {
		if status, _ := (fixtureClient{t, r.server.address(), r.source.AccessKey, r.source.SecretKey}).send(http.MethodGet, target, ""); status != http.StatusNotFound {
			t.Errorf("%s: got %d, want it to stay deleted", target, status)
		}
	}
}

func (r *takeoverRig) writeWithMinIO(t *testing.T) {
	r.source.Restart()
	importPut(t, r.source.Client, "plain", "later", "later", minio.PutObjectOptions{})
	r.source.Kill()
	r.server.launch()
	eventually(t, hangMax, "the server refuses to start", func() error {
		if r.server.running() {
			return errUnlike
		}
		return nil
	})
	wantTexts(t, r.server.logTail(8), "MinIO has written to")
}

func (r *takeoverRig) deleteMinIOsFiles(t *testing.T) {
	for _, names := range [][]string{{"plain/later", "plain/public", "history"}, {".minio.sys/format.json"}, {".minio.sys", "plain", "extra"}} {
		for _, name := range names {
			importOK(t, os.RemoveAll(filepath.Join(r.source.Drive(), name)))
		}
		r.wantNoRepetition(t)
	}
}
