package transport

import (
	"bufio"
	"bytes"
	"io"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/valyala/fasthttp"
)

// Older nodes read chunks with plain fasthttp, and must not take a broken body for a complete one.
func TestOlderNodeDetectsBrokenChunks(t *testing.T) {
	for _, text := range []string{"", "hello"} {
		for _, end := range []error{io.EOF, io.ErrClosedPipe} {
			var wire bytes.Buffer
			var sent, received fasthttp.Request
			sent.SetBodyStream(io.MultiReader(strings.NewReader(text), iotest.ErrReader(end)), -1)
			l := lease{dialed: &dialed{writer: bufio.NewWriter(&wire)}}
			l.writeHeader(&sent, false)
			_ = l.writer.Flush()
			_ = sendBody(l.writer, l.writer, sent.BodyStream(), -1)
			r := bufio.NewReader(&wire)
			if received.Header.Read(r) != nil || received.ContinueReadBodyStream(r, prefetch) != nil {
				t.Fatal("malformed request")
			}
			if got, err := io.ReadAll(received.BodyStream()); string(got) != text || (err == nil) != (end == io.EOF) {
				t.Errorf("%q ending in %v: got %q, %v", text, end, got, err)
			}
		}
	}
}
