package bugreport

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"errors"
	"regexp"
	"sync"
	"time"
)

// archive is a .tar.gz in memory. It is safe for concurrent use.
type archive struct {
	mu     sync.Mutex
	packed bytes.Buffer
	zip    *gzip.Writer
	tar    *tar.Writer
}

func newArchive() *archive {
	a := &archive{}
	a.zip = gzip.NewWriter(&a.packed)
	a.tar = tar.NewWriter(a.zip)
	return a
}

func (a *archive) add(name string, content []byte) error {
	content = redact(content)
	a.mu.Lock()
	defer a.mu.Unlock()
	if err := a.tar.WriteHeader(&tar.Header{Name: "ais-report/" + name, Mode: 0o600, Size: int64(len(content)), ModTime: time.Now().Truncate(time.Second)}); err != nil {
		return err
	}
	_, err := a.tar.Write(content)
	return err
}

func (a *archive) finish() ([]byte, error) {
	err := errors.Join(a.tar.Close(), a.zip.Close())
	return a.packed.Bytes(), err
}

// urlInText captures the scheme and the host of a URL, also within a JSON string.
var urlInText = regexp.MustCompile(`(\w+://)(?:[^\s"/?#]*@)?([^\s"\\/?#]*)(?:[^\s"\\]|\\[u\\])*`)

func redact(text []byte) []byte { return urlInText.ReplaceAll(text, []byte("$1$2")) }
