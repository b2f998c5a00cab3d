package aistore

import (
	"bytes"
	"io"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

func TestAnArrivingPartCountsAgainstTheScratch(t *testing.T) {
	t.Parallel()
	s := NewScratch(disk.OS(), t.TempDir())
	s.bytesMax = 2 * scratchStepBytes
	content := bytes.Repeat([]byte("seven b"), scratchStepBytes/7)
	first, second := s.receivePart(), s.receivePart()
	_, _ = first.Write(content) // it never fails
	if s.bytes < int64(len(content)) || cap(first.file.buffer) > 2*copyBytes {
		t.Errorf("got %d bytes reserved and %d in memory for a part of %d", s.bytes, cap(first.file.buffer), len(content))
	}
	n, err := second.Write(make([]byte, s.bytesMax))
	if int64(n) != s.bytesMax || err != nil || second.file != nil {
		t.Errorf("without room: got %d, %v; want the part to go on without a copy", n, err)
	}

	var upload ais.WriteID
	part := ais.PartInfo{Number: 1, Size: int64(len(content))}
	s.keepPart(upload, part, first.file.content())
	first.drop()
	var got []byte
	err = s.readParts(upload, []ais.PartInfo{part}, func(r io.Reader) (err error) {
		got, err = io.ReadAll(r)
		return err
	})
	s.dropUpload(upload)
	if err != nil || !bytes.Equal(got, content) || s.files != 0 || s.bytes != 0 {
		t.Errorf("got %d bytes, %v, and %d files of %d bytes are left", len(got), err, s.files, s.bytes)
	}
}
