package volume

import (
	"testing"

	"github.com/ais/ais"
)

// The copy has received writes that the witness never got: a version, a delete marker, and the delete of an old version.
func TestDropVersionKeepsTheRestOfTheName(t *testing.T) {
	witness, home, b := newSource(t), newSource(t), newCopy(t)
	defer b.end()
	home.s.opt.Clock.SetMap(2, 2) // its stamps are later
	var ids []ais.VersionID
	for i := range 3 {
		ids = append(ids, witness.put("k", noise(uint64(i), 200_000), true).Object.Version)
	}
	ofOld := witness.writes[1]
	witness.part(witness.upload("k"), 1, noise(4, 200_000))
	for _, records := range witness.writes {
		b.bring(witness, false, records...)
	}
	unacknowledged := home.put("k", []byte("unacknowledged"), true).Object.Version
	marker := home.do("k", func(tx *Tx) (*Pending, error) { return tx.Prepare(Entry{Marker: true, Versioned: true}) }).Object.Version
	for _, records := range home.writes {
		b.bring(home, false, records...)
	}
	drop := func(v ais.VersionID, records [][]byte) {
		t.Helper()
		items, err := b.s.ItemsLike(Item{Bucket: testBucket, Name: "k", Version: v})
		if err != nil || len(items) != 1 {
			t.Fatalf("version %s: got %+v, %v, want one item", v, items, err)
		}
		b.must(b.s.DropVersion(t.Context(), items[0], records))
	}
	drop(unacknowledged, nil)
	drop(marker, nil)
	drop(ids[1], ofOld)

	b.same(witness)
	b.end()
	b.rebuilt()
	b.same(witness)
}
