package replica

import (
	"slices"

	"github.com/ais/ais"
)

// ScanSlots asks for the first page of many slots, each as a Scan from the beginning would return it.
type ScanSlots struct {
	Map   ais.MapVersion
	Bytes int // the reply ends with the page that reaches this many bytes of objects; 0 asks for no records
	Slots []SlotCopies
}

// SlotCopies names the records of a slot that have one copy count.
type SlotCopies struct {
	Slot   ais.Slot
	Copies uint8
}

// ScannedSlots answers ScanSlots.
type ScannedSlots struct {
	Busy bool // the source is serving clients; only releases up to 0.3.0 set it
	// Pages belong to the first slots of the request; there is at least one. Unlike in a reply to Scan, an item without
	// records may still exist.
	Pages []Scanned
	// Release, if it is set, lets the memory of the records be reused. It is not sent.
	Release func()
}

// AppendTo appends the bytes of s.
func (s *ScanSlots) AppendTo(b []byte) []byte {
	b = appendU64(appendU64(append(b, codecVersion), uint64(s.Map)), uint64(s.Bytes))
	b = appendCount(b, len(s.Slots))
	for _, x := range s.Slots {
		b = append(appendU16(b, uint16(x.Slot)), x.Copies)
	}
	return b
}

// DecodeScanSlots reads what ScanSlots.AppendTo gives.
func DecodeScanSlots(b []byte) (*ScanSlots, error) {
	d := decode(b)
	s := &ScanSlots{Map: ais.MapVersion(d.u64()), Bytes: int(d.u64())}
	s.Slots = list(d, 2+1, func() SlotCopies { return SlotCopies{Slot: ais.Slot(d.u16()), Copies: d.u8()} })
	return decoded(s, d.end("scan of slots"))
}

// pageLeast is the size of a page without items.
const pageLeast = wordLeast + 4 + 1 + 4

// SizeBound is at least the size of the bytes of s.
func (s *ScannedSlots) SizeBound() int {
	size := 1 + 1 + 4 + 1 // the last byte is for the method of a compressed reply
	for i := range s.Pages {
		p := &s.Pages[i]
		size += pageLeast + len(p.Word.Groups) + len(p.Word.Pending)*len(ais.Stamp{}) + (&Fetched{p.Records}).Size()
		for j := range p.Items {
			size += itemLeast + len(p.Items[j].Name)
		}
	}
	return size
}

// AppendTo appends the bytes of s.
func (s *ScannedSlots) AppendTo(b []byte) []byte {
	b = appendCount(append(slices.Grow(b, s.SizeBound()), codecVersion, bit(s.Busy, 1)), len(s.Pages))
	for i := range s.Pages {
		p := &s.Pages[i]
		b = appendRecordLists(append(appendItems(p.Word.appendTo(b), p.Items), bit(p.More, 1)), p.Records)
	}
	return b
}

// DecodeScannedSlots reads what ScannedSlots.AppendTo gives; the records alias b.
func DecodeScannedSlots(b []byte) (*ScannedSlots, error) {
	d := decode(b)
	s := &ScannedSlots{Busy: d.bool()}
	s.Pages = list(d, pageLeast, func() Scanned {
		return Scanned{Word: d.word(), Items: d.items(), More: d.bool(), Records: list(d, 4, d.records)}
	})
	return decoded(s, d.end("scanned slots"))
}
