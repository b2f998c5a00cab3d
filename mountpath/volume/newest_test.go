package volume

import (
	"fmt"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

func TestNewestFollowsWritesRemovalsAndRestarts(t *testing.T) {
	b := newBench(t, disk.NewMem(disk.Options{}))
	b.start()
	defer b.end()
	slot, sibling := b.s.opt.Slot(testBucket, "a"), ""
	for i := 0; sibling == "" || b.s.opt.Slot(testBucket, sibling) != slot; i++ {
		sibling = fmt.Sprint("k", i)
	}
	want := func(stamp ais.Stamp, when string) {
		t.Helper()
		if got, err := b.s.Newest(slot, 1); got != stamp || err != nil {
			t.Errorf("%s: got %v, %v, want %v", when, got, err, stamp)
		}
	}
	want(ais.Stamp{}, "an empty slot")
	first := b.put("a", nil).Modified
	second := b.put(sibling, nil).Modified
	want(second, "two entries")
	if err := b.s.DropName(t.Context(), testBucket, sibling, second, nil); err != nil {
		t.Fatal(err)
	}
	want(first, "the newest was dropped")
	b.end()
	b.start()
	want(first, "after a restart")
	want(b.put("a", nil).Modified, "an overwrite")

	tx, err := b.s.Begin(t.Context(), testBucket, "a")
	if err != nil {
		t.Fatal(err)
	}
	defer tx.End()
	open, upload, err := tx.PrepareUpload(ais.Attributes{})
	if err != nil || open.put() != nil {
		t.Fatalf("cannot open an upload: %v", err)
	}
	last := b.put(sibling, nil).Modified
	want(last, "an entry after an open upload")
	abort, err := tx.PrepareAbort(t.Context(), upload.ID)
	if err != nil || abort.put() != nil {
		t.Fatalf("cannot abort the upload: %v", err)
	}
	want(abort.Modified(), "a closed upload")
}
