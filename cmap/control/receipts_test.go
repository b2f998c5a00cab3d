package control

import (
	"testing"

	"github.com/ais/ais"
)

func TestReceipts(t *testing.T) {
	v := NewView()
	created, err := BucketCreate{Bucket: ais.Bucket{Name: "copies"}}.apply(v, 1)
	if err != nil {
		t.Fatal(err)
	}
	b := created.Bucket
	put := func(r Receipt, first bool) error {
		r.Map += v.Map().Version()
		_, err := ReceiptPut{Bucket: b.ID, Receipt: r, Replaces: v.Receipt(b.ID, r.From), First: first}.apply(v, 0)
		return err
	}
	for _, r := range []Receipt{{From: 1, Serial: 1}, {From: 2, Serial: 1, Prefix: "other/"}} {
		if err := put(r, true); err != nil {
			t.Fatal(err)
		}
	}
	if err := put(Receipt{From: 1, Serial: 2, Map: 1}, false); !ais.IsKind(err, ais.Precondition) {
		t.Errorf("under another map: got %v", err)
	}
	stale := ReceiptPut{Bucket: b.ID, Receipt: Receipt{From: 1, Serial: 3, Map: v.Map().Version()}, Replaces: Receipt{From: 1, Serial: 2}}
	if _, err := stale.apply(v, 0); !ais.IsKind(err, ais.Precondition) {
		t.Errorf("in place of a receipt that the bucket lacks: got %v", err)
	}
	if _, err := (ReceiptLapse{Bucket: b.ID, From: 1}).apply(v, 0); err != nil {
		t.Fatal(err)
	}
	for _, governs := range []int64{0, 5} {
		if err := put(Receipt{From: 1, Serial: 4, GovernsUnix: governs}, false); err != nil || v.Receipt(b.ID, 1).Lapsed != (governs == 0) {
			t.Errorf("got %+v, %v: want the lapse kept until a receipt governs", v.Receipt(b.ID, 1), err)
		}
	}
	if err := put(Receipt{From: 3, Serial: 1}, true); err != nil || v.Receipt(b.ID, 1).Serial != 0 || v.Receipt(b.ID, 2).Serial == 0 {
		t.Errorf("got %+v, %v: want only the predecessor removed", v.Receipts(b.ID), err)
	}
}
