package remote

import (
	"bytes"
	"crypto/md5"
	"encoding/base64"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"net/http"
	"sync"

	"github.com/ais/ais/internal/auth"
)

const emptySHA256 = "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855"

// Content is the body of a request. It is read from its start for each try, and not after the call has returned. An error
// of Body ends the call, which returns it unchanged.
type Content struct {
	Body io.ReadSeeker // nil if there is none
	Size int64
	MD5  [md5.Size]byte // the remote refuses other bytes; zero if it is not known

	trailer bool // a checksum follows the body
}

// document returns v as XML.
func document(v any) Content {
	text, err := xml.Marshal(v)
	if err != nil {
		panic(fmt.Sprintf("remote: encode %T: %v", v, err))
	}
	return Content{Body: bytes.NewReader(text), Size: int64(len(text)), MD5: md5.Sum(text)}
}

func (c Content) hasMD5() bool { return c.MD5 != [md5.Size]byte{} }

// checked reports whether the request carries a digest.
func (c Content) checked() bool { return c.hasMD5() || c.trailer }

// describe adds the headers of the content, and returns what a signature says about it.
func (c Content) describe(h http.Header) (payload string) {
	switch {
	case c.Body == nil:
		return emptySHA256
	case c.trailer:
		announceTrailer(h, c.Size)
		return auth.StreamingUnsignedTrailer
	case c.hasMD5():
		h.Set("Content-Md5", base64.StdEncoding.EncodeToString(c.MD5[:])) // it is signed
	}
	return auth.UnsignedPayload
}

// frame returns the bytes of the content as they travel, and their number.
func (c Content) frame(body io.Reader) (io.ReadCloser, int64) {
	if c.trailer {
		return io.NopCloser(newChunker(body, c.Size)), chunkedSize(c.Size)
	}
	return io.NopCloser(body), c.Size
}

// spent reports whether the request cannot be repeated.
func (c Content) spent() bool {
	s, ok := c.Body.(*stream)
	return ok && s.begun
}

// stream is a body that is read once. Its request is repeated only if nothing was read.
type stream struct {
	io.Reader
	begun bool
}

func (s *stream) Read(p []byte) (int, error) {
	s.begun = true
	return s.Reader.Read(p)
}

// Seek is called only before the first Read.
func (s *stream) Seek(int64, int) (int64, error) { return 0, nil }

// guard reads the content for one try. net/http may still read after the try has ended, hence the lock.
type guard struct {
	mu    sync.Mutex
	body  io.Reader
	left  int64
	err   error
	ended bool
}

func (g *guard) Read(p []byte) (int, error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	switch {
	case g.ended, g.err != nil:
		return 0, io.ErrClosedPipe
	case g.left == 0:
		return 0, io.EOF
	}
	n, err := g.body.Read(p[:min(int64(len(p)), g.left)])
	if g.left -= int64(n); errors.Is(err, io.EOF) && g.left > 0 {
		g.err = fmt.Errorf("the content lacks %d bytes: %w", g.left, io.ErrUnexpectedEOF)
	} else if !errors.Is(err, io.EOF) {
		g.err = err
	}
	return n, g.err
}

// end stops all further reads, and returns the error of the content.
func (g *guard) end() error {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.ended = true
	return g.err
}
