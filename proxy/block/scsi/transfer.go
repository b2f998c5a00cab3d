package scsi

import (
	"bytes"
	"encoding/binary"
)

// span is the range of blocks that a command addresses.
type span struct {
	lba     uint64
	blocks  uint32
	countAt int // the index of the block count in the CDB
}

// span decodes the range. The top three bits of an operation code give the layout of its CDB.
func (c *CDB) span() span {
	be := binary.BigEndian
	switch c[0] >> 5 {
	case 0: // a count of zero means 256 here
		return span{uint64(be.Uint32(c[:]) & 0x1fffff), uint32(c[4]-1) + 1, 4}
	case 4:
		return span{be.Uint64(c[2:]), be.Uint32(c[10:]), 10}
	case 5:
		return span{uint64(be.Uint32(c[2:])), be.Uint32(c[6:]), 6}
	}
	return span{uint64(be.Uint32(c[2:])), uint32(be.Uint16(c[7:])), 7}
}

func (s span) offset() int64 { return int64(s.lba) * BlockSize }
func (s span) length() int64 { return int64(s.blocks) * BlockSize }

func (s span) within(info Info) bool {
	total := uint64(info.Size / BlockSize)
	return s.lba < total && uint64(s.blocks) <= total-s.lba
}

// transferSize is the length of the range in bytes, or 0 if it is more than one command may transfer.
func (c *CDB) transferSize() int {
	if length := c.span().length(); length <= MaxTransfer {
		return int(length)
	}
	return 0
}

// checkedSpan returns the range of a command that may cover at most limit bytes.
func (c *command) checkedSpan(limit int64) (span, Result) {
	s := c.CDB.span()
	switch {
	case c.CDB[1]&0xe0 != 0: // protection information is not supported
		return s, invalidField(1)
	case !s.within(c.info):
		return s, fail(illegalRequest, lbaOutOfRange)
	case s.length() > limit:
		return s, invalidField(s.countAt)
	}
	return s, Result{}
}

// checkRange is all that SYNCHRONIZE CACHE and PRE-FETCH do without a cache.
func checkRange(c *command) Result {
	if !c.CDB.span().within(c.info) {
		return fail(illegalRequest, lbaOutOfRange)
	}
	return Result{}
}

func (c *command) read(offset int64, p []byte) Result {
	if len(p) == 0 {
		return Result{}
	}
	return c.outcome(c.device.Read(c.ctx, offset, p), unrecoveredReadError)
}

func (c *command) write(offset int64, p []byte) Result {
	if len(p) == 0 {
		return Result{}
	}
	return c.outcome(c.device.Write(c.ctx, offset, p), writeError)
}

func planRead(cdb *CDB) Plan { return Plan{Class: "read", Buffer: cdb.transferSize()} }

func read(c *command) Result {
	s, r := c.checkedSpan(MaxTransfer)
	if r.Failed() {
		return r
	}
	if r := c.read(s.offset(), c.Buffer); r.Failed() {
		return r
	}
	return Result{Data: c.Buffer}
}

func planWrite(cdb *CDB) Plan {
	size := cdb.transferSize()
	return Plan{Class: "write", Out: size, Buffer: size}
}

// received returns the whole blocks that arrived for a write. If the initiator offered less than its CDB says,
// the transport reports the rest as a residual.
func (c *command) received() []byte {
	return c.Buffer[:min(len(c.Buffer), c.Offered/BlockSize*BlockSize)]
}

func write(c *command) Result {
	s, r := c.checkedSpan(MaxTransfer)
	if r.Failed() {
		return r
	}
	return c.write(s.offset(), c.received())
}

// writeAndVerify reads the blocks back, which checks their checksums. It does not compare them: a concurrent
// write may have replaced them by then.
func writeAndVerify(c *command) Result {
	if r := write(c); r.Failed() {
		return r
	}
	return c.read(c.CDB.span().offset(), c.received())
}

// The values of VERIFY's BYTCHK field.
const (
	verifyMedium   = 0
	verifyAll      = 1 // compare with as many blocks from the initiator
	verifyReserved = 2
	verifyOne      = 3 // compare each block with one block from the initiator
)

func planVerify(cdb *CDB) Plan {
	size, out := cdb.transferSize(), 0
	switch cdb[1] >> 1 & 3 {
	case verifyAll:
		out = size
	case verifyOne:
		out = min(size, BlockSize)
	}
	return Plan{Class: "other", Out: out, Buffer: out + size}
}

func verify(c *command) Result {
	s, r := c.checkedSpan(MaxTransfer)
	if r.Failed() {
		return r
	}
	mode, out := c.CDB[1]>>1&3, planVerify(&c.CDB).Out
	if mode == verifyReserved {
		return invalidField(1)
	}
	if c.Offered < out {
		return invalidField(s.countAt)
	}
	want, stored := c.Buffer[:out], c.Buffer[out:]
	if r := c.read(s.offset(), stored); r.Failed() || mode == verifyMedium {
		return r
	}
	for ; len(stored) > 0; stored = stored[out:] {
		if r := compare(want, stored[:out]); r.Failed() {
			return r
		}
	}
	return Result{}
}

// compare reports the offset of the first byte that differs.
func compare(want, stored []byte) Result {
	if bytes.Equal(want, stored) {
		return Result{}
	}
	at := 0
	for want[at] == stored[at] {
		at++
	}
	return Result{Sense: Sense{Key: miscompare, Code: miscompareInVerify, detail: uint32(at)}}
}

// COMPARE AND WRITE is limited to one block, because a Device changes only single blocks atomically.
func planCompareAndWrite(cdb *CDB) Plan {
	if cdb[13] != 1 {
		return Plan{Class: "write"}
	}
	return Plan{Class: "write", Out: 2 * BlockSize, Buffer: 3 * BlockSize}
}

func compareAndWrite(c *command) Result {
	if blocks := int(c.CDB[13]); blocks > 1 || c.Offered != 2*blocks*BlockSize {
		return invalidField(13)
	}
	s, r := c.checkedSpan(BlockSize)
	if r.Failed() || s.blocks == 0 {
		return r
	}
	want, replacement, stored := c.Buffer[:BlockSize], c.Buffer[BlockSize:2*BlockSize], c.Buffer[2*BlockSize:]
	if r := c.read(s.offset(), stored); r.Failed() {
		return r
	}
	if r := compare(want, stored); r.Failed() {
		return r
	}
	return c.write(s.offset(), replacement)
}
