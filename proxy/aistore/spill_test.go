package aistore

import (
	"testing"

	"github.com/ais/ais/internal/disk"
)

func TestSpillIsReadAtAnyOffset(t *testing.T) {
	t.Parallel()
	const text = "members that were read before their turn"
	spill, err := NewScratch(disk.NewMem(disk.Options{}), "/").NewSpill()
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = spill.Close() }()
	for _, piece := range []string{text[:7], text[7:]} {
		if _, err := spill.Write([]byte(piece)); err != nil {
			t.Fatal(err)
		}
	}
	for offset := range len(text) {
		got := make([]byte, len(text)-offset)
		n, err := spill.ReadAt(got, int64(offset))
		if string(got[:n]) != text[offset:] {
			t.Errorf("from %d: got %q, %v", offset, got[:n], err)
		}
	}
}
