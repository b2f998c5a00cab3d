package thrash

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/ais/ais/proxy/block/initiator"
)

const sectorSize = 512

// sectors is what the sectors of one block device may hold. A write is known by its sequence number; 0 is zeros.
// Commands may run at once if each keeps to its own sectors. All moments come from absences.now.
type sectors struct {
	device   uint32 // is part of every sector's content
	absences *absences

	mu  sync.Mutex
	all []sector // whole chunks
}

type sector struct {
	value  uint32        // last acknowledged or read
	failed []failedWrite // since that value was written, oldest first
}

// failedWrite is a write that was not acknowledged. It may be stored until a read shows that it is not. After that it
// may appear only if it got no status, one node was absent during every such read, and none of those reads followed
// another write to its chunk.
type failedWrite struct {
	sequence  uint32
	gotStatus bool
	ended     uint64
	rewritten uint64  // when the first later write to its chunk was acknowledged, or ongoing
	holders   nodeSet // the nodes that may have it
}

func newSectors(device uint32, count int, a *absences) *sectors {
	return &sectors{device: device, absences: a, all: make([]sector, count)}
}

func (s *sectors) clone() *sectors {
	s.mu.Lock()
	defer s.mu.Unlock()
	c := newSectors(s.device, len(s.all), s.absences)
	for i, x := range s.all {
		c.all[i] = sector{value: x.value, failed: slices.Clone(x.failed)}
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

// wrote records the outcome of a write, or with sequence 0 of a discard.
func (s *sectors) wrote(first, count int, sequence uint32, began uint64, outcome error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := s.absences.now()
	end := first + count
	if outcome != nil {
		_, gotStatus := errors.AsType[*initiator.StatusError](outcome)
		w := failedWrite{sequence: sequence, gotStatus: gotStatus, ended: now, rewritten: ongoing, holders: allNodes}
		for i := first; i < end; i++ {
			s.all[i].failed = append(s.all[i].failed, w)
		}
		return
	}
	for i := first; i < end; i++ {
		s.all[i] = sector{value: sequence}
	}
	for chunk := first - first%chunkSectors; chunk < end; chunk += chunkSectors {
		for _, neighbor := range s.all[chunk : chunk+chunkSectors] {
			for i, w := range neighbor.failed {
				if w.ended < began {
					neighbor.failed[i].rewritten = min(w.rewritten, now)
				}
			}
		}
	}
}

// check judges what a read has returned.
func (s *sectors) check(p []byte, first int, began uint64) *Violation {
	s.mu.Lock()
	defer s.mu.Unlock()
	absent := s.absences.since(began)
	var want [sectorSize]byte
	for i := first; len(p) > 0; i, p = i+1, p[sectorSize:] {
		x := &s.all[i]
		got := binary.LittleEndian.Uint32(p)
		s.fill(want[:], i, got)
		if !bytes.Equal(p[:sectorSize], want[:]) {
			return &Violation{Kind: WrongBytes, Message: fmt.Sprintf("sector %d holds bytes that were not written to it: %x…", i, p[:32])}
		}
		if !x.advance(got) {
			v := x.violation(i, got)
			*x = sector{value: got} // report it once
			return v
		}
		x.ruleOut(began, absent)
	}
	return nil
}

// advance makes got the sector's value, and reports false if the sector must not hold it.
func (x *sector) advance(got uint32) bool {
	if got == x.value {
		return true
	}
	i := slices.IndexFunc(x.failed, func(w failedWrite) bool { return w.sequence == got && w.holders != 0 })
	if i < 0 {
		return false
	}
	x.value = got
	x.failed = x.failed[i+1:]
	return true
}

// ruleOut records that a read has returned none of the failed writes.
func (x *sector) ruleOut(began uint64, absent nodeSet) {
	for i := range x.failed {
		w := &x.failed[i]
		w.holders &= absent
		if w.gotStatus || w.rewritten < began {
			w.holders = 0
		}
	}
}

func (x *sector) violation(address int, got uint32) *Violation {
	allowed := []uint32{x.value}
	note := ""
	for _, w := range x.failed {
		if w.holders != 0 {
			allowed = append(allowed, w.sequence)
		} else if w.sequence == got {
			note = "; that write was not acknowledged, and an earlier read has ruled it out"
		}
	}
	kind := Lost
	if got > x.value {
		kind = Resurrected
	}
	return &Violation{Kind: kind, Message: fmt.Sprintf("sector %d holds write %d, want one of %d (0 is zeros)%s", address, got, allowed, note)}
}
