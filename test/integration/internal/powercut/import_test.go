package powercut

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/minio/minio-go/v7"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/test/hdd"
	"github.com/ais/ais/test/testsize"
)

const importKeys = 12

// TestPowerCutsDuringAnImport cuts each pass of an import once. The same job must go on by itself, and end with the
// source's versions. The comparison precedes the next pass, which would copy what this one has skipped.
func TestPowerCutsDuringAnImport(t *testing.T) {
	t.Parallel()
	s := newServer(t, hdd.XFS, testsize.Pick(1, 4))
	m := &importer{server: s, source: startSource(s)}
	m.source.Bucket(bucket, true)
	for range 2 * importKeys {
		m.addVersion()
	}
	s.start()
	_, err := s.rest.CreateBucket(t.Context(), api.BucketCreate{Name: bucket})
	must(t, err)
	_, err = s.rest.CreateRemote(t.Context(), api.RemoteCreate{Name: "old", URL: m.startRelay(), AccessKey: m.source.AccessKey, SecretKey: m.source.SecretKey})
	must(t, err)

	m.cutAfterACheckpoint()
	for flush := range testsize.Pick(0, 24) {
		m.cutAtFlush(1+2*flush, "mirror")
	}
	m.cutAtFlush(4+s.random.IntN(8), "final")
	_, err = s.s3.PutObject(t.Context(), bucket, "writable", strings.NewReader("yes"), 3, "", "", minio.PutObjectOptions{})
	must(t, err)
	s.inspect()
}

// importer is a server that imports a bucket from MinIO, through a relay that can withhold the second part of an object.
type importer struct {
	*server
	source    *source
	withholds atomic.Bool
	copies    atomic.Bool // the pass has asked for a version
}

func (m *importer) startRelay() (address string) {
	to, err := url.Parse(m.source.URL)
	must(m.t, err)
	forward := httputil.NewSingleHostReverseProxy(to)
	forward.Transport = &http.Transport{DisableCompression: true, DisableKeepAlives: true}
	forward.ErrorLog = slog.NewLogLogger(slog.DiscardHandler, slog.LevelError) // each cut breaks requests
	relay := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Query().Has("versionId") {
			m.copies.Store(true)
		}
		if m.withholds.Load() && r.URL.Query().Get("partNumber") == "2" {
			<-r.Context().Done()
			return
		}
		forward.ServeHTTP(w, r)
	}))
	m.t.Cleanup(func() {
		m.Kill() // or Close would wait for a withheld request
		relay.Close()
	})
	return relay.URL
}

func importKey(number int) string { return fmt.Sprintf("key-%02d", number) }

func (m *importer) addVersion() {
	key := importKey(m.random.IntN(importKeys))
	switch m.random.IntN(5) {
	case 0:
		m.source.delete(bucket, key, "")
	case 1:
		m.source.put(bucket, key, oneFile)
	default:
		m.source.put(bucket, key, inline)
	}
}

func (m *importer) startPass(options ...string) (id string) {
	parameters := map[string]string{"remote": "old/" + bucket}
	for _, option := range options {
		parameters[option] = "true"
	}
	return m.startJob(api.XactionStart{Kind: "import", Bucket: bucket, Parameters: parameters})
}

// storedCheckpoint matches a job's position in an export of the control state.
var storedCheckpoint = regexp.MustCompile(`\\"at\\":\\"key-`)

// cutAfterACheckpoint cuts when the job has stored its position, and an object in the middle has one of its two parts.
func (m *importer) cutAfterACheckpoint() {
	m.source.put(bucket, importKey(0), inline) // so that a key precedes it
	m.source.put(bucket, importKey(importKeys/2), twoParts)
	m.withholds.Store(true)
	id := m.startPass()
	m.await("the first part is stored", m.hasAPart)
	m.await("the checkpoint is stored", func() bool {
		state, err := m.rest.Export(m.t.Context())
		must(m.t, err)
		return storedCheckpoint.Match(state)
	})
	m.cut("after a checkpoint", func(int) bool { return true })
	m.withholds.Store(false)
	m.resume(id)
}

func (m *importer) hasAPart() bool {
	for u := range m.s3.ListIncompleteUploads(m.t.Context(), bucket, "", true) {
		must(m.t, u.Err)
		page, err := m.s3.ListObjectParts(m.t.Context(), bucket, u.Key, u.UploadID, 0, 2)
		must(m.t, err)
		if len(page.ObjectParts) > 0 {
			return true
		}
	}
	return false
}

// cutAtFlush changes the source, and cuts a pass that copies new versions and deletes old ones. The flushes count
// from its first request for a version. A short pass is cut at its end.
func (m *importer) cutAtFlush(at int, option string) {
	old := versions(m.t, m.source.Client, bucket)
	for _, i := range m.random.Perm(len(old))[:len(old)/2] {
		m.source.delete(bucket, old[i].Key, old[i].VersionID)
	}
	for range importKeys {
		m.addVersion()
	}
	m.copies.Store(false)
	id := m.startPass(option)
	watching, stop := context.WithCancel(m.t.Context())
	var watcher sync.WaitGroup
	watcher.Go(func() {
		defer stop()
		_, _ = m.rest.WatchXaction(watching, id, func(*api.Xaction) {}) // resume checks the result
	})
	var before int
	m.cut("during a pass with --"+option, func(flushes int) bool {
		if !m.copies.Load() {
			before = flushes
		}
		return flushes-before >= at || watching.Err() != nil
	})
	stop()
	watcher.Wait()
	m.resume(id)
}

func (m *importer) resume(id string) {
	m.start()
	m.finishJob(id)
	m.wantHistory(history(m.t, m.source.Client, bucket), bucket)
	if m.hasAPart() {
		m.t.Fatal("the import has left an upload")
	}
}
