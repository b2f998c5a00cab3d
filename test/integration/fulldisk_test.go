package integration

import (
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"
)

// TestStartWithNoByteFree has another program fill the filesystem that holds both the Raft log and the mountpath.
func TestStartWithNoByteFree(t *testing.T) {
	aloneIfFull(t)
	if os.Getuid() != 0 {
		inNamespace(t)
		return
	}
	dir := t.TempDir()
	data := filepath.Join(dir, "data")
	if err := os.Mkdir(data, 0o700); err != nil {
		t.Fatal(err)
	}
	mountTmpfs(t, data, 96<<20)
	n := startNodeIn(t, dir)
	c := newRaw(n)
	c.makeBucket(t, "photos")
	var photos []value
	for i := range 30 {
		photos = append(photos, value{fmt.Sprint("p", i), uint64(i), 1 << 20})
		c.putValue(t, "photos", photos[i])
	}
	// The first start finds preallocated space, so only the later ones depend on the ballast.
	for i, end := range []func(){n.kill, n.stop, n.kill} {
		fillFilesystem(t, data)
		end()
		fillFilesystem(t, data)
		n.start()
		if err := c.checkValue(t.Context(), "photos", photos[i]); err != nil {
			t.Fatal(err)
		}
		c.must(t, call{method: http.MethodGet, path: "/photos"})
		c.must(t, call{method: http.MethodDelete, path: "/photos/" + photos[i].key})
	}
	for _, v := range photos[3:] {
		c.must(t, call{method: http.MethodDelete, path: "/photos/" + v.key})
	}
	eventually(t, 3*time.Minute, "an upload fits again", func() error {
		r, err := c.do(t.Context(), call{method: http.MethodPut, path: "/photos/new", stream: photos[0].reader(), size: photos[0].size})
		if err == nil && r.status != http.StatusOK {
			err = fmt.Errorf("status %d", r.status)
		}
		return err
	})
}

func fillFilesystem(t *testing.T, dir string) {
	t.Helper()
	f, err := os.CreateTemp(dir, "other")
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = f.Close() }() // nothing is read back
	for block := make([]byte, 1<<20); err == nil; {
		_, err = f.Write(block)
	}
	if !errors.Is(err, syscall.ENOSPC) {
		t.Fatal(err)
	}
}
