//go:build linux

package driveimport

import (
	"archive/tar"
	"compress/gzip"
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cli/internal/minio/drivesource"
	"github.com/ais/ais/cli/internal/minio/miniodrive"
	"github.com/ais/ais/cli/internal/minio/serverimport"
)

func ok(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func openDrive(t *testing.T) *miniodrive.Drive {
	file, err := os.Open("../miniodrive/testdata/2025-01-20.tar.gz")
	ok(t, err)
	defer func() { ok(t, file.Close()) }()
	unzipped, err := gzip.NewReader(file)
	ok(t, err)
	dir := t.TempDir()
	for archive := tar.NewReader(unzipped); ; {
		h, err := archive.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		ok(t, err)
		content, err := io.ReadAll(archive)
		ok(t, err)
		ok(t, os.MkdirAll(filepath.Dir(filepath.Join(dir, h.Name)), 0o755))
		ok(t, os.WriteFile(filepath.Join(dir, h.Name), content, 0o644))
	}
	drive, err := miniodrive.Open(dir)
	ok(t, err)
	t.Cleanup(func() { ok(t, drive.Close()) })
	return drive
}

func TestASweepDeletesOnlyWhatReadsBackEqual(t *testing.T) {
	for name, c := range map[string]struct {
		content string
		change  func(*api.Object)
		stays   bool
	}{
		"equal":         {"hello", func(*api.Object) {}, false},
		"other bytes":   {"hellO", func(*api.Object) {}, true},
		"longer":        {"hello!", func(*api.Object) {}, true},
		"another time":  {"hello", func(o *api.Object) { o.Modified = o.Modified.Add(time.Second) }, true},
		"delete marker": {"hello", func(o *api.Object) { o.Deleted = true }, true},
		"not copied":    {"hello", func(o *api.Object) { o.Name = "other" }, true},
	} {
		drive := openDrive(t)
		o, err := drive.Object("plain", "inline")
		ok(t, err)
		listed := api.Object{Name: o.Key, Size: int64(len(c.content)), Modified: o.Versions[0].Modified}
		c.change(&listed)
		cluster := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if !strings.HasSuffix(r.URL.Path, "/inline") {
				_ = json.NewEncoder(w).Encode(api.ObjectPage{Objects: []api.Object{listed}}) // a broken reply fails the sweep
				return
			}
			w.Header().Set("Content-Length", strconv.Itoa(len(c.content)))
			_, _ = io.WriteString(w, c.content)
		}))
		t.Cleanup(cluster.Close)
		client, err := api.New(api.Options{Endpoint: cluster.URL, AccessKey: "root", Secret: "password"})
		ok(t, err)
		s := &sweeper{drive: drive, client: client, activity: drive.Activity()}
		ok(t, s.sweep(t.Context(), "plain", drivesource.Range{After: "inlind", Last: "inline"}))
		if _, err := drive.Object("plain", "inline"); (err == nil) != c.stays || (len(s.notes()) == 1) != c.stays {
			t.Errorf("%s: got error %v and notes %v, want it to stay: %t", name, err, s.notes(), c.stays)
		}
	}
}

func TestAStartCompletesTheDeletionsOfAKilledRun(t *testing.T) {
	drive := openDrive(t)
	o, err := drive.Object("plain", "inline")
	ok(t, err)
	list, err := json.Marshal([]miniodrive.Files{o.Files()})
	ok(t, err)
	ok(t, os.WriteFile(filepath.Join(drive.Dir, miniodrive.MoveFile), list, 0o600))
	ok(t, (&sweeper{drive: drive, activity: drive.Activity()}).resume())
	if _, err := drive.Object("plain", "inline"); !ais.IsKind(err, ais.NotFound) {
		t.Errorf("got %v, want the key to be gone", err)
	}
	if _, err := (&Import{Drive: drive}).Run(t.Context()); !ais.IsKind(err, ais.Precondition) {
		t.Errorf("a copy of the moved drive: got %v, want a refusal", err)
	}
}

func TestRemovalSparesWhatWasNotCopied(t *testing.T) {
	survey := &miniodrive.Survey{Buckets: []miniodrive.Bucket{{Name: "photos", Versions: 1}}}
	for _, c := range []struct {
		kind    string
		lacking bool
		want    string
	}{{"server", false, "cd '/d' && rm -r .minio.sys photos"}, {"user", false, "cd '/d' && rm -r photos"}, {"bucket", true, ""}} {
		if got := Removal("/d", survey, []serverimport.Note{{Kind: c.kind}}, c.lacking); got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}
