package aistore

import (
	"bytes"
	"io"
	"os"
	"strings"
	"testing"
	"testing/iotest"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/auth"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/proxy/gate"
)

func TestScratchKeepsWholePiecesWithinItsLimit(t *testing.T) {
	t.Parallel()
	s, on := NewScratch(disk.OS(), t.TempDir()), gate.Resource{Bucket: &ais.Bucket{ID: 1}, Key: "k"}
	s.bytesMax = 2 * scratchStepBytes
	p, _, err := s.take(on, "", "")
	if err != nil {
		t.Fatal(err)
	}
	add := func(piece io.Reader) error {
		var body auth.Body
		body.Reset(piece, -1, &auth.Payload{DecodedLength: -1})
		return p.add(p.file.size, &body)
	}
	const first, second = "a secret of 21 bytes,", " and another"
	if err := add(strings.NewReader(first)); err != nil {
		t.Fatal(err)
	}
	if err := add(io.MultiReader(strings.NewReader("cut"), iotest.ErrReader(io.ErrUnexpectedEOF))); err == nil {
		t.Error("a broken piece was accepted")
	}
	if err := add(bytes.NewReader(make([]byte, s.bytesMax))); !ais.IsKind(err, ais.Exhausted) {
		t.Errorf("past the limit: got %v, want kind Exhausted", err)
	}
	if !p.incomplete || s.bytes != int64(len(first)) {
		t.Errorf("after failed pieces: incomplete is %v, and %d bytes are reserved", p.incomplete, s.bytes)
	}
	if err := add(strings.NewReader(second)); err != nil {
		t.Fatal(err)
	}
	if got, err := io.ReadAll(p.file.content()); err != nil || string(got) != first+second {
		t.Errorf("got %.80q, %v, want %q", got, err, first+second)
	}
	if stored, _ := io.ReadAll(io.NewSectionReader(p.file.file, 0, p.file.size)); bytes.Contains(stored, []byte("secret")) {
		t.Error("the file is not encrypted")
	}
	if names, err := os.ReadDir(s.dir); err != nil || len(names) > 0 {
		t.Errorf("the directory has %v, %v; want no names", names, err)
	}

	s.keep(p)
	if s.dropIdle(appendIdleMax); len(s.appends) != 1 {
		t.Error("an append in use was dropped")
	}
	s.dropIdle(0)
	if _, _, err := s.take(on, "", p.handle()); !ais.IsKind(err, ais.Invalid) || s.files != 0 || s.bytes != 0 {
		t.Errorf("after the drop: got %v with %d files of %d bytes, want kind Invalid and none", err, s.files, s.bytes)
	}
}
