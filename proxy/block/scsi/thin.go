package scsi

import (
	"encoding/binary"
	"slices"
)

// maxUnmapRanges is the most ranges in one UNMAP. Together they may cover MaxDiscard bytes.
const maxUnmapRanges = 256

// maxWriteSame is the most bytes that one WRITE SAME covers. It is less than MaxDiscard, since they may all have to
// be written before the initiator's timeout.
const maxWriteSame = 16 << 20

// Flags of WRITE SAME.
const (
	sameUnmap       = 0x08
	sameNoData      = 0x01 // NDOB: the block is zeros and is not transferred; only in the 16-byte CDB
	sameUnsupported = 0x16 // ANCHOR and two obsolete bits
)

func planWriteSame(cdb *CDB) Plan {
	p := Plan{Class: "write", Out: BlockSize, Buffer: int(min(max(cdb.span().length(), BlockSize), MaxTransfer))}
	if cdb[1]&sameUnmap != 0 {
		p.Class = "discard"
	}
	if cdb[1]&sameNoData != 0 {
		p.Out = 0
	}
	return p
}

func writeSame(c *command) Result {
	flags, out := c.CDB[1], planWriteSame(&c.CDB).Out
	if flags&sameUnsupported != 0 || flags&sameNoData != 0 && c.CDB[0] == 0x41 {
		return invalidField(1)
	}
	s, r := c.checkedSpan(maxWriteSame)
	if r.Failed() {
		return r
	}
	if s.blocks == 0 || c.Offered != out {
		return invalidField(s.countAt)
	}
	block := c.Buffer[:BlockSize]
	clear(block[out:])
	// A discarded block reads as zeros, so any other content has to be written. Zeros are discarded even without the UNMAP
	// bit: writing them would reserve no space, because every write takes new space.
	if slices.Max(block) == 0 {
		return c.discard(s)
	}
	for filled := BlockSize; filled < len(c.Buffer); {
		filled += copy(c.Buffer[filled:], c.Buffer[:filled])
	}
	for at, end := s.offset(), s.offset()+s.length(); at < end; {
		// Pieces end at multiples of MaxTransfer, so that none splits a chunk.
		n := min(end-at, MaxTransfer-at%MaxTransfer)
		if r := c.write(at, c.Buffer[:n]); r.Failed() {
			return r
		}
		at += n
	}
	return Result{}
}

func (c *command) discard(s span) Result {
	return c.outcome(c.device.Discard(c.ctx, s.offset(), s.length()), writeError)
}

func planUnmap(cdb *CDB) Plan {
	size := int(binary.BigEndian.Uint16(cdb[7:]))
	return Plan{Class: "discard", Out: size, Buffer: size}
}

func unmap(c *command) Result {
	if c.CDB[1]&1 != 0 { // ANCHOR
		return invalidField(1)
	}
	if len(c.Buffer) == 0 {
		return Result{}
	}
	if len(c.Buffer) < 8 || c.Offered < len(c.Buffer) {
		return fail(illegalRequest, parameterListLength)
	}
	list := c.Buffer[8:]
	list = list[:min(len(list), int(binary.BigEndian.Uint16(c.Buffer[2:])))]
	if len(list)/16 > maxUnmapRanges {
		return fail(illegalRequest, invalidFieldInList)
	}
	// Check all ranges first, so that a refused command changes nothing.
	var spans []span
	var total int64
	for ; len(list) >= 16; list = list[16:] {
		s := span{lba: binary.BigEndian.Uint64(list), blocks: binary.BigEndian.Uint32(list[8:])}
		if s.blocks == 0 && s.lba <= uint64(c.info.Size/BlockSize) {
			continue
		}
		if !s.within(c.info) {
			return fail(illegalRequest, lbaOutOfRange)
		}
		spans, total = append(spans, s), total+s.length()
	}
	if total > MaxDiscard {
		return fail(illegalRequest, invalidFieldInList)
	}
	for _, s := range spans {
		if r := c.discard(s); r.Failed() {
			return r
		}
	}
	return Result{}
}

// getLBAStatus returns one descriptor. The initiator asks again for what follows it.
func getLBAStatus(c *command) Result {
	s := span{lba: binary.BigEndian.Uint64(c.CDB[2:])}
	if !s.within(c.info) {
		return fail(illegalRequest, lbaOutOfRange)
	}
	// The range ends at a multiple of MaxExtent, so that it splits no chunk.
	length := min(c.info.Size-s.offset(), MaxExtent-s.offset()%MaxExtent)
	n, allocated, err := c.device.Extent(c.ctx, s.offset(), length)
	if err != nil {
		return c.outcome(err, unrecoveredReadError)
	}
	data := make([]byte, 24)
	binary.BigEndian.PutUint32(data, uint32(len(data)-4))
	binary.BigEndian.PutUint64(data[8:], s.lba)
	binary.BigEndian.PutUint32(data[16:], uint32(n/BlockSize))
	if !allocated {
		data[20] = 1
	}
	return reply(data, binary.BigEndian.Uint32(c.CDB[10:]))
}
