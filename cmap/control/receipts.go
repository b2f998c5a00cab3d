package control

import (
	"maps"
	"slices"
	"unicode/utf8"

	"github.com/ais/ais"
)

// The commands that record what other clusters have replicated to this one.
const (
	KindReceiptPut   Kind = "receipt.put"
	KindReceiptLapse Kind = "receipt.lapse"
)

const (
	receiptsMax    = 1000 // of one bucket; the oldest gives way
	receiptTextMax = 1024
)

// Receipt says how much of another bucket's changes a bucket holds. A restore of the cluster takes it back with the objects.
type Receipt struct {
	From   uint64 `json:"from,string"`      // the sending bucket
	Prefix string `json:"prefix,omitempty"` // of its copies
	Serial int64  `json:"serial,string"`    // rises with each receipt of the sender
	Note   string `json:"note,omitempty"`   // the sender defines the form
	// Map is the version of the cluster map when the receipt was stored. Every start of a node raises that.
	Map ais.MapVersion `json:"map"`
	// GovernsUnix is the time until which the copies are left to the sender's lifecycle rules, or 0.
	GovernsUnix int64 `json:"governs,omitempty"`
	// Lapsed says that the bucket's own rules have expired copies since a receipt last governed them.
	Lapsed bool `json:"lapsed,omitempty"`
}

// ReceiptPut replaces a sender's receipt, if that is still Replaces and the map has the version that the new one names.
type ReceiptPut struct {
	Bucket   ais.BucketID `json:"bucket"`
	Receipt  Receipt      `json:"receipt"`
	Replaces Receipt      `json:"replaces,omitzero"`
	// First removes the receipts of other senders for the same prefix.
	First bool `json:"first,omitempty"`
}

// ReceiptLapse sets Lapsed in a sender's receipt, if there is one.
type ReceiptLapse struct {
	Bucket ais.BucketID `json:"bucket"`
	From   uint64       `json:"from,string"`
}

// Kind implements Command.
func (ReceiptPut) Kind() Kind { return KindReceiptPut }

// Kind implements Command.
func (ReceiptLapse) Kind() Kind { return KindReceiptLapse }

// Receipts returns the receipts of a bucket, oldest first. The caller must not change them.
func (v *View) Receipts(bucket ais.BucketID) []Receipt { return v.receipts[bucket] }

// Receipt returns what a bucket holds of one sender. It is zero if there is no receipt.
func (v *View) Receipt(bucket ais.BucketID, from uint64) Receipt {
	for _, r := range v.receipts[bucket] {
		if r.From == from {
			return r
		}
	}
	return Receipt{}
}

func (c ReceiptPut) check() error {
	r := c.Receipt
	if r.From == 0 || r.Serial <= 0 {
		return ais.Errorf(ais.Invalid, "a receipt needs a sender and a serial number")
	}
	for _, text := range []string{r.Prefix, r.Note} {
		if len(text) > receiptTextMax || !utf8.ValidString(text) {
			return ais.Errorf(ais.Invalid, "a text of %d bytes in a receipt: want at most %d of valid UTF-8", len(text), receiptTextMax)
		}
	}
	return nil
}

func (c ReceiptPut) apply(next *View, _ ais.ControlIndex) (Result, error) {
	if _, ok := next.BucketByID(c.Bucket); !ok {
		return Result{}, ais.NounErrorf(ais.NotFound, ais.NounBucket, "the bucket was deleted")
	}
	r, old := c.Receipt, next.Receipt(c.Bucket, c.Receipt.From)
	if old != c.Replaces || r.Map != next.Map().Version() {
		return Result{}, ais.Errorf(ais.Precondition, "the receipt or the cluster map has changed")
	}
	r.Lapsed = old.Lapsed && r.GovernsUnix == 0
	all := slices.DeleteFunc(slices.Clone(next.receipts[c.Bucket]), func(other Receipt) bool {
		return other.From == r.From || c.First && other.Prefix == r.Prefix
	})
	all = append(all, r)
	next.setReceipts(c.Bucket, all[max(len(all)-receiptsMax, 0):])
	return Result{}, nil
}

func (ReceiptLapse) check() error { return nil }

func (c ReceiptLapse) apply(next *View, _ ais.ControlIndex) (Result, error) {
	all := slices.Clone(next.receipts[c.Bucket])
	i := slices.IndexFunc(all, func(r Receipt) bool { return r.From == c.From })
	if i < 0 {
		return Result{}, nil
	}
	all[i].Lapsed = true
	next.setReceipts(c.Bucket, all)
	return Result{}, nil
}

func (v *View) setReceipts(id ais.BucketID, receipts []Receipt) {
	all := map[ais.BucketID][]Receipt{}
	maps.Copy(all, v.receipts)
	all[id] = receipts
	if len(receipts) == 0 {
		delete(all, id)
	}
	v.receipts = all
	if len(all) == 0 {
		v.receipts = nil
	}
}

func (s *snapshot) receiptList(v *View) error {
	for id, receipts := range s.Receipts {
		if _, ok := v.BucketByID(id); !ok || len(receipts) == 0 {
			return s.corrupt("holds the receipts of bucket %d, which has none", id)
		}
	}
	v.receipts = s.Receipts
	return nil
}
