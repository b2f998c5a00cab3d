package batch

import (
	"archive/tar"
	"bytes"
	"io"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/bufpool"
)

// ErrorName is the name of the truncated file that ends a stream which has failed between two entries. It holds the
// error's kind, a colon, a space and the message.
const ErrorName = "__error__"

const (
	blockBytes  = 512
	bufferBytes = 1 << 20     // what Start reads
	flushBytes  = 256 << 10   // few enough to stay in the processor's cache
	flushEvery  = time.Second // so that slow entries do not leave the client without bytes
)

var zeros [2 * blockBytes]byte

// tarWriter buffers a tar stream.
//
// Python's tarfile and GNU tar accept an archive that ends between two files, and tarfile even one that ends inside a
// header. Both refuse one that ends inside a file's content. So the buffer is flushed while content is still due, in case
// the process dies, and abort begins a file if none is open.
type tarWriter struct {
	w       io.Writer // nil until the reply begins
	buffer  []byte
	left    int64 // content of the current file that has not been written yet
	padding int   // due after it
	written int64
	flushed time.Time
	err     error // of w
}

func (t *tarWriter) open() { t.buffer = bufpool.Get(bufferBytes)[:0] }

func (t *tarWriter) release() {
	if t.buffer != nil {
		bufpool.Put(t.buffer)
		t.buffer = nil
	}
}

// accepts reports whether a file of a size can be written now.
func (t *tarWriter) accepts(size int64) bool {
	return t.w != nil || size <= int64(bufferBytes-len(t.buffer))
}

// begin starts the next file. modified is in Unix seconds.
func (t *tarWriter) begin(name string, size, modified int64) error {
	if t.w != nil && size == 0 && len(t.buffer) >= bufferBytes { // a long run of empty files
		if err := t.flush(); err != nil {
			return err
		}
	}
	buffer, err := appendHeader(append(t.buffer, zeros[:t.padding]...), name, size, max(modified, 0))
	if err == nil {
		t.buffer, t.left, t.padding = buffer, size, int(-size&(blockBytes-1))
	}
	return err
}

// Write adds content to the current file.
func (t *tarWriter) Write(p []byte) (int, error) {
	if int64(len(p)) > t.left {
		return 0, ais.Errorf(ais.Internal, "the store returned more bytes than were asked for")
	}
	for rest := p; len(rest) > 0; {
		n := len(rest)
		if t.w != nil {
			if len(t.buffer) >= flushBytes || time.Since(t.flushed) >= flushEvery {
				if err := t.flush(); err != nil {
					return len(p) - len(rest), err
				}
			}
			n = min(n, flushBytes-len(t.buffer))
		}
		t.buffer, rest, t.left = append(t.buffer, rest[:n]...), rest[n:], t.left-int64(n)
	}
	return len(p), nil
}

func (t *tarWriter) flush() error {
	if t.err == nil && len(t.buffer) > 0 {
		var n int
		n, t.err = t.w.Write(t.buffer)
		t.written += int64(n)
	}
	t.buffer = t.buffer[:0]
	t.flushed = time.Now()
	return t.err
}

// finish ends the archive.
func (t *tarWriter) finish() error {
	t.buffer = append(append(t.buffer, zeros[:t.padding]...), zeros[:]...)
	return t.flush()
}

// abort ends the stream inside a file.
func (t *tarWriter) abort(cause error) {
	if t.left == 0 {
		kind, message := ais.KindOf(cause), cause.Error()
		if kind == ais.Internal || kind == ais.Corrupt {
			message = "an entry could not be read: see the node's log" // the details are for operators
		}
		text := kind.String() + ": " + message + "\n"
		if t.begin(ErrorName, int64(len(text))+blockBytes, 0) == nil {
			t.buffer = append(t.buffer, text...)
		}
	}
	_ = t.flush() // the error that counts is cause
}

// appendHeader appends the header of a regular file. A NUL and a final slash, which such a name cannot have, are
// percent-encoded.
func appendHeader(b []byte, name string, size, modified int64) ([]byte, error) {
	name = strings.ReplaceAll(name, "\x00", "%00")
	if stem, ok := strings.CutSuffix(name, "/"); ok {
		name = stem + "%2F"
	}
	const nameMax, numberMax = 100, 1<<33 - 1
	if len(name) <= nameMax && max(size, modified) <= numberMax && !strings.ContainsFunc(name, func(r rune) bool { return r >= utf8.RuneSelf }) {
		return appendUstar(b, name, size, modified), nil
	}
	out := bytes.NewBuffer(b)
	if err := tar.NewWriter(out).WriteHeader(&tar.Header{Typeflag: tar.TypeReg, Name: name, Size: size, Mode: 0o644, ModTime: time.Unix(modified, 0)}); err != nil {
		return nil, ais.Errorf(ais.Invalid, "the name cannot be written to a tar: %w", err)
	}
	return out.Bytes(), nil
}

// The fields of a ustar header that are the same for all files, with spaces for the checksum.
const (
	ustarOwner   = "0000644\x000000000\x000000000\x00" // at 100: mode, user, group
	ustarType    = "        0"                         // at 148
	ustarMagic   = "ustar\x0000"                       // at 257
	ustarDevices = "0000000\x000000000"                // at 329
)

// appendUstar writes what archive/tar does for a short ASCII name, without its allocations.
func appendUstar(b []byte, name string, size, modified int64) []byte {
	b = append(b, zeros[:blockBytes]...)
	h := b[len(b)-blockBytes:]
	copy(h, name)
	copy(h[100:], ustarOwner)
	putOctal(h[124:135], size)
	putOctal(h[136:147], modified)
	copy(h[148:], ustarType)
	copy(h[257:], ustarMagic)
	copy(h[329:], ustarDevices)
	var sum int64
	for _, c := range h[:329+len(ustarDevices)] {
		sum += int64(c)
	}
	putOctal(h[148:154], sum)
	h[154] = 0
	return b
}

func putOctal(digits []byte, n int64) {
	for i := len(digits) - 1; i >= 0; i, n = i-1, n>>3 {
		digits[i] = '0' + byte(n&7)
	}
}
