package replica

import (
	"github.com/ais/ais"
)

// ScanSlots asks for the first page of many slots, each as a Scan from the beginning would return it.
type ScanSlots struct {
	Map   ais.MapVersion
	Slots []SlotCopies
}

// SlotCopies names the records of a slot that have one copy count.
type SlotCopies struct {
	Slot   ais.Slot
	Copies uint8
}

// ScannedSlots answers ScanSlots.
type ScannedSlots struct {
	// Pages belong to the first slots of the request; there is at least one. They have no records.
	Pages []Scanned
}

// AppendTo appends the bytes of s.
func (s *ScanSlots) AppendTo(b []byte) []byte {
	b = appendU64(appendU64(append(b, codecVersion), uint64(s.Map)), 0) // reserved
	b = appendCount(b, len(s.Slots))
	for _, x := range s.Slots {
		b = append(appendU16(b, uint16(x.Slot)), x.Copies)
	}
	return b
}

// DecodeScanSlots reads what ScanSlots.AppendTo gives.
func DecodeScanSlots(b []byte) (*ScanSlots, error) {
	d := decode(b)
	s := &ScanSlots{Map: ais.MapVersion(d.u64())}
	if d.u64() != 0 {
		d.fail(ais.Errorf(ais.Invalid, "the reserved field is not 0"))
	}
	s.Slots = list(d, 2+1, func() SlotCopies { return SlotCopies{Slot: ais.Slot(d.u16()), Copies: d.u8()} })
	return decoded(s, d.end("scan of slots"))
}

// pageLeast is the size of a page without items.
const pageLeast = wordLeast + 4 + 1 + 4

// AppendTo appends the bytes of s.
func (s *ScannedSlots) AppendTo(b []byte) []byte {
	b = appendCount(append(b, codecVersion, 0), len(s.Pages)) // the byte of flags is reserved
	for i := range s.Pages {
		p := &s.Pages[i]
		b = appendRecordLists(append(appendItems(p.Word.appendTo(b), p.Items), bit(p.More, 1)), p.Records)
	}
	return b
}

// DecodeScannedSlots reads what ScannedSlots.AppendTo gives; the records alias b.
func DecodeScannedSlots(b []byte) (*ScannedSlots, error) {
	d := decode(b)
	d.flags(0)
	s := &ScannedSlots{}
	s.Pages = list(d, pageLeast, func() Scanned {
		return Scanned{Word: d.word(), Items: d.items(), More: d.bool(), Records: list(d, 4, d.records)}
	})
	return decoded(s, d.end("scanned slots"))
}
