package drivesource

import (
	"archive/tar"
	"compress/gzip"
	"errors"
	"io"
	"net/http"
	"net/netip"
	"os"
	"path/filepath"
	"reflect"
	"testing"

	"github.com/ais/ais/cli/internal/minio/miniodrive"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/sockets"
	"github.com/ais/ais/xact/remote"
)

func ok(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func unpack(t *testing.T, name string) string {
	file, err := os.Open(name)
	ok(t, err)
	defer func() { ok(t, file.Close()) }()
	unzipped, err := gzip.NewReader(file)
	ok(t, err)
	dir := t.TempDir()
	for archive := tar.NewReader(unzipped); ; {
		h, err := archive.Next()
		if errors.Is(err, io.EOF) {
			return dir
		}
		ok(t, err)
		content, err := io.ReadAll(archive)
		ok(t, err)
		ok(t, os.MkdirAll(filepath.Dir(filepath.Join(dir, h.Name)), 0o755))
		ok(t, os.WriteFile(filepath.Join(dir, h.Name), content, 0o644))
	}
}

// serve serves a drive with TLS, and returns its key and a maker of clients.
func serve(t *testing.T) (remote.Keys, func(remote.Keys) *remote.Client) {
	drive, err := miniodrive.Open(unpack(t, "../miniodrive/testdata/2025-01-20.tar.gz"))
	ok(t, err)
	t.Cleanup(func() { ok(t, drive.Close()) })
	survey, err := drive.Survey(t.Context(), nil)
	ok(t, err)
	source, err := New(drive, survey)
	ok(t, err)
	loopback := RouteTo(t.Context(), nil)
	plain, err := Listen(t.Context(), netip.AddrPortFrom(loopback, 0))
	ok(t, err)
	port, err := secure(plain, loopback)
	ok(t, err)
	server := &http.Server{Handler: source}
	go func() { _ = server.Serve(port) }()
	t.Cleanup(func() { ok(t, server.Close()) })
	return remote.Keys{Access: source.Key.AccessKey, Secret: source.Key.Secret}, func(keys remote.Keys) *remote.Client {
		r := &control.Remote{URL: port.URL, CA: port.CA}
		r.Anonymous = keys.Access == ""
		c, err := remote.NewClient(sockets.OS(), r, keys, 1)
		ok(t, err)
		t.Cleanup(c.Close)
		return c
	}
}

func TestOnlyItsKeyReads(t *testing.T) {
	keys, client := serve(t)
	for _, given := range []remote.Keys{keys, {}, {Access: keys.Access, Secret: "another"}} {
		if _, err := client(given).Bucket("plain").Stat(t.Context(), "inline", remote.Read{}); (err == nil) != (given == keys) {
			t.Errorf("with the key %q: got error %v", given.Access, err)
		}
	}
	if _, err := client(keys).Bucket(miniodrive.SystemFolder).Stat(t.Context(), "config/config.json", remote.Read{}); err == nil {
		t.Error("MinIO's own files are served")
	}
}

func TestPagesEndAnywhere(t *testing.T) {
	keys, client := serve(t)
	for _, c := range []struct {
		bucket   string
		versions bool
		want     int
	}{{"vers", true, 7}, {"vers", false, 2}, {"plain", false, 18}} {
		list := func(size int) (all []remote.Entry) {
			for e, err := range client(keys).Bucket(c.bucket).List(t.Context(), remote.Query{Versions: c.versions, Details: true, PageSize: size}) {
				ok(t, err)
				all = append(all, e)
			}
			return all
		}
		whole := list(0)
		for size := 1; size <= 3; size++ {
			if got := list(size); !reflect.DeepEqual(got, whole) || len(got) != c.want {
				t.Errorf("%+v in pages of %d: got %v, want %v", c, size, got, whole)
			}
		}
	}
}
