package thrash

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"slices"
)

const sectorSize = 512

// sectors is what the sectors of one block device may hold. A write is known by its sequence number; 0 is zeros.
// Goroutines may use it at once if each keeps to its own sectors.
type sectors struct {
	device uint32     // is part of every sector's content
	values [][]uint32 // by sector: the last acknowledged or read value, then the later ones with an unknown outcome
	// interrupted has, by sector, the writes with an unknown outcome since the last acknowledged one. Reads do not clear it.
	interrupted [][]uint32
}

func newSectors(device uint32, count int) *sectors {
	s := &sectors{device: device, values: make([][]uint32, count), interrupted: make([][]uint32, count)}
	for i := range s.values {
		s.values[i] = []uint32{0}
	}
	return s
}

func (s *sectors) clone() *sectors {
	c := &sectors{device: s.device, values: make([][]uint32, len(s.values)), interrupted: make([][]uint32, len(s.values))}
	for i := range s.values {
		c.values[i], c.interrupted[i] = slices.Clone(s.values[i]), slices.Clone(s.interrupted[i])
	}
	return c
}

// fill sets p to the content of a write from a sector on: the device, the sector's address and the sequence number,
// repeated.
func (s *sectors) fill(p []byte, first int, sequence uint32) {
	if sequence == 0 {
		clear(p)
		return
	}
	for at := 0; at < len(p); at += 16 {
		binary.LittleEndian.PutUint32(p[at:], sequence)
		binary.LittleEndian.PutUint32(p[at+4:], uint32(first+at/sectorSize))
		binary.LittleEndian.PutUint32(p[at+8:], s.device)
		binary.LittleEndian.PutUint32(p[at+12:], uint32(at%sectorSize))
	}
}

// wrote records a write, or with sequence 0 a discard.
func (s *sectors) wrote(first, count int, sequence uint32, acknowledged bool) {
	for i := first; i < first+count; i++ {
		if acknowledged {
			s.values[i], s.interrupted[i] = s.values[i][:0], nil
		} else {
			s.interrupted[i] = append(s.interrupted[i], sequence)
		}
		s.values[i] = append(s.values[i], sequence)
	}
}

// check judges what a read has returned. From then on each sector must keep that value until it is written.
func (s *sectors) check(p []byte, first int) *Violation {
	var want [sectorSize]byte
	for i := first; len(p) > 0; i, p = i+1, p[sectorSize:] {
		got := binary.LittleEndian.Uint32(p)
		s.fill(want[:], i, got)
		allowed := s.values[i]
		s.values[i] = []uint32{got}
		kind := Lost
		switch {
		case !bytes.Equal(p[:sectorSize], want[:]):
			return &Violation{Kind: WrongBytes, Message: fmt.Sprintf("sector %d holds bytes that were not written to it: %x…", i, p[:32])}
		case slices.Contains(allowed, got):
			continue
		case got != 0 && (allowed[0] == 0 || got > allowed[0]):
			kind = Resurrected
		}
		message := fmt.Sprintf("sector %d holds write %d, want one of %d (0 is zeros)", i, got, allowed)
		if slices.Contains(s.interrupted[i], got) {
			message += "; that write was interrupted, and no acknowledged one has followed it"
		}
		return &Violation{Kind: kind, Message: message}
	}
	return nil
}
