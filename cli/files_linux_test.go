package cli

import (
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
)

func TestReplacedFileKeepsItsMode(t *testing.T) {
	for _, mode := range []os.FileMode{0o600, 0o400, 0o775} {
		file := filepath.Join(t.TempDir(), "file")
		writeFile(t, file, "old")
		if err := os.Chmod(file, mode); err != nil {
			t.Fatal(err)
		}
		check := func(info os.FileInfo, err error) {
			if err != nil {
				t.Fatal(err)
			}
			if info.Mode() != mode {
				t.Errorf("%s has mode %v, want %v", info.Name(), info.Mode(), mode)
			}
		}
		err := createFile(file, func(w io.Writer) error {
			check(w.(*os.File).Stat()) // before it has content
			return fillWith("new")(w)
		})
		if err != nil {
			t.Fatal(err)
		}
		check(os.Stat(file))
	}
}

func TestUploadBodyFailsIfTheSizeChanges(t *testing.T) {
	const size = 100_000
	for _, newSize := range []int64{size / 2, size + 1} {
		file := filepath.Join(t.TempDir(), "log")
		writeFile(t, file, strings.Repeat("x", size))
		f, err := os.Open(file)
		if err != nil {
			t.Fatal(err)
		}
		if err := os.Truncate(file, newSize); err != nil {
			t.Fatal(err)
		}
		n, err := io.Copy(io.Discard, &countedFile{file: f, size: size, moved: &countingWriter{}})
		_ = f.Close()
		if n >= size || err == nil || !strings.Contains(err.Error(), "log was not stored: its size changed") {
			t.Errorf("new size %d: read %d bytes, error %v", newSize, n, err)
		}
	}
}

func TestPutReadsFilesThatMisreportTheirSize(t *testing.T) {
	want, err := os.ReadFile("/proc/version")
	if err != nil {
		t.Fatal(err)
	}
	var got atomic.Value
	code, stderr := runAgainst(t, func(w http.ResponseWriter, r *http.Request) {
		b, _ := io.ReadAll(r.Body)
		got.Store(string(b))
		_, _ = io.WriteString(w, "{}")
	}, "put", "/proc/version", "bucket/")
	if code != exitOK || got.Load() != string(want) {
		t.Errorf("exit %d, %q; stored %q, want %q", code, stderr, got.Load(), want)
	}
}
