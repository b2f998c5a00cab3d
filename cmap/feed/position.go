package feed

import (
	"bytes"
	"encoding/binary"

	"github.com/ais/ais"
)

// Position orders the records of a bucket over all homes. It rearranges a record's version stamp so that the counter
// ranks above the boot epoch, which differs between homes. All fields are big-endian:
//
//	generation 2 │ map version 5 │ counter 6 │ boot epoch 3 │ slot 2
//
// The zero Position is before every record.
type Position [PositionLen]byte

// PositionLen is the size of a Position in bytes.
const PositionLen = 18

// PositionOf returns the position of a record.
func PositionOf(s ais.Stamp, slot ais.Slot) (p Position) {
	copy(p[:7], s[:7])
	copy(p[7:13], s[10:])
	copy(p[13:16], s[7:10])
	binary.BigEndian.PutUint16(p[16:], uint16(slot))
	return p
}

// Watermark returns the last position that has the map version and the counter of a stamp.
func Watermark(s ais.Stamp) Position {
	p := PositionOf(s, 0)
	copy(p[13:], "\xff\xff\xff\xff\xff")
	return p
}

// Beginning returns the position between the records of a map and those of all earlier ones.
func Beginning(generation ais.Generation, v ais.MapVersion) Position {
	return PositionOf(ais.MakeStamp(uint16(generation), uint64(v), 0, 0), 0)
}

// End returns the position after every record.
func End() Position { return Position(bytes.Repeat([]byte{0xff}, PositionLen)) }

// Stamp returns the version stamp of the record at p.
func (p Position) Stamp() (s ais.Stamp) {
	copy(s[:7], p[:7])
	copy(s[7:10], p[13:16])
	copy(s[10:], p[7:13])
	return s
}

// Slot returns the slot of the record at p.
func (p Position) Slot() ais.Slot { return ais.Slot(binary.BigEndian.Uint16(p[16:])) }

// Compare returns -1, 0 or +1 as p is before, at or after q.
func (p Position) Compare(q Position) int { return bytes.Compare(p[:], q[:]) }

// Less reports whether p is before q.
func (p Position) Less(q Position) bool { return p.Compare(q) < 0 }

// Previous returns the position just before p, which must not be zero.
func (p Position) Previous() Position {
	for i := len(p) - 1; i >= 0; i-- {
		if p[i]--; p[i] != 0xff {
			break
		}
	}
	return p
}

// Min returns the earlier of two positions.
func Min(p, q Position) Position {
	if q.Less(p) {
		return q
	}
	return p
}
