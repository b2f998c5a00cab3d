package volume

import (
	"slices"
	"testing"

	"github.com/ais/ais"
)

// A part is acknowledged after the witness has listed the key, and before the drop that replaces its upload.
func TestDropNameKeepsANewerPart(t *testing.T) {
	src, b := newSource(t), newCopy(t)
	defer b.end()
	upload := src.upload("k")
	src.part(upload, 1, noise(1, 200_000))
	upTo := src.s.opt.Clock.Stamp()
	witnessed := slices.Concat(src.writes...)
	src.part(upload, 2, noise(2, 200_000))
	for _, records := range src.writes {
		b.bring(src, false, records...)
	}

	b.must(b.s.DropName(t.Context(), testBucket, "k", upTo, witnessed))
	b.same(src)
	b.end()
	b.rebuilt()
	b.same(src)
}

// Callers drop item by item, so an upload may go before its parts.
func TestDropNameRemovesPartsAfterTheirUpload(t *testing.T) {
	src := newSource(t)
	upload := src.upload("k")
	opened := src.s.opt.Clock.Stamp()
	src.part(upload, 1, noise(1, 200_000))
	slot := src.s.opt.Slot(testBucket, "k")
	wantItems := func(want int, when string) {
		t.Helper()
		items, _, err := src.s.Log(slot, 1, ais.Stamp{}, 10)
		if err != nil || len(items) != want {
			t.Fatalf("%s: got %+v, %v, want %d items", when, items, err, want)
		}
	}

	src.must(src.s.DropName(t.Context(), testBucket, "k", opened, nil))
	wantItems(1, "after the drop of the upload")
	src.must(src.s.DropName(t.Context(), testBucket, "k", src.s.opt.Clock.Stamp(), nil))
	wantItems(0, "after the drop of the part")
	src.settled()
	if rows := src.rowsIn(spaceUploadID); rows != 0 {
		t.Errorf("got %d rows of uploads, want none", rows)
	}
	src.end()
	src.rebuilt()
	wantItems(0, "after an index rebuild")
}
