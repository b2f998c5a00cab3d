package files

import (
	"bytes"
	"math/rand/v2"
	"testing"

	"github.com/ais/ais/internal/disk"
)

// writebacks records the ranges whose writing was started early.
type writebacks struct {
	disk.File
	ranges []Span
}

func (w *writebacks) Writeback(off, size int64) error {
	w.ranges = append(w.ranges, Span{off, off + size})
	return nil
}

func TestLargeAppendStartsTheDiskEarly(t *testing.T) {
	f, err := disk.NewMem(disk.Options{}).OpenFile("/volume", disk.Create)
	if err != nil {
		t.Fatal(err)
	}
	const at, piece = 4160, 300_032
	data, w := noise(1, 5*piece), &writebacks{File: f}
	if err := writeOverlapped(w, [][]byte{data[:piece], data[piece : 2*piece], data[2*piece : 4*piece], data[4*piece:]}, at); err != nil {
		t.Fatal(err)
	}
	got := make([]byte, len(data))
	if _, err := f.ReadAt(got, at); err != nil || !bytes.Equal(got, data) {
		t.Errorf("the file has other bytes (%v)", err)
	}
	if len(w.ranges) != 2 || w.ranges[0] != (Span{4096, 602112}) || w.ranges[1] != (Span{602112, 1204224}) {
		t.Errorf("got the ranges %v, want the whole pages of the first two pairs of pieces", w.ranges)
	}
}

func noise(seed byte, n int) []byte {
	b := make([]byte, n)
	_, _ = rand.NewChaCha8([32]byte{seed}).Read(b) // it cannot fail
	return b
}
