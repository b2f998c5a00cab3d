package cli

import (
	"bytes"
	"io"
	"os"
	"path/filepath"
	"testing"
)

type countedReads struct {
	io.Reader
	count int
}

func (r *countedReads) Read(p []byte) (int, error) {
	r.count++
	return r.Reader.Read(p)
}

func TestDownloadsMoveLargePieces(t *testing.T) {
	for _, c := range []struct{ bytes, declared, reads int }{{4 << 20, 4 << 20, 9}, {4 << 20, -1, 9}, {100, 100, 2}, {0, 0, 1}} {
		file := filepath.Join(t.TempDir(), "file")
		content := bytes.Repeat([]byte("x"), c.bytes)
		body := &countedReads{Reader: bytes.NewReader(content)}
		if err := createFile(file, func(w io.Writer) error { return copyBody(w, body, int64(c.declared)) }); err != nil {
			t.Fatal(err)
		}
		if got, err := os.ReadFile(file); err != nil || !bytes.Equal(got, content) || body.count > c.reads {
			t.Errorf("%+v: got %d bytes with %d reads: %v", c, len(got), body.count, err)
		}
	}
}
