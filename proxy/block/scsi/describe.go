package scsi

import (
	"crypto/sha256"
	"encoding/binary"
	"math"
)

// The identity in INQUIRY data, padded to the widths of its fields. Hosts build device paths from it.
const (
	vendor   = "AIS     "
	product  = "BLOCK DEVICE    "
	revision = "0001"
)

// noUnit is the first byte of INQUIRY data for a LUN that does not exist.
const noUnit = 0x7f

func inquiry(c *command) Result {
	allocation := uint32(binary.BigEndian.Uint16(c.CDB[3:]))
	page := c.CDB[2]
	switch {
	case c.CDB[1]&0x02 != 0:
		return invalidField(1)
	case c.CDB[1]&1 == 0 && page != 0:
		return invalidField(2)
	case c.CDB[1]&1 == 0:
		return reply(standardInquiry(c.LUN), allocation)
	case c.LUN != 0:
		return fail(illegalRequest, lunNotSupported)
	}
	body, ok := productData(page, c.info)
	if !ok {
		return invalidField(2)
	}
	return reply(append([]byte{0, page, byte(len(body) >> 8), byte(len(body))}, body...), allocation)
}

func standardInquiry(lun uint64) []byte {
	data := make([]byte, 74)
	if lun != 0 {
		data[0] = noUnit
	}
	data[2] = 6    // SPC-4
	data[3] = 0x12 // hierarchical LUNs, response format 2
	data[4] = byte(len(data) - 5)
	data[7] = 0x02 // command queuing
	copy(data[8:], vendor+product+revision)
	for i, standard := range []uint16{0x00a0, 0x0960, 0x0460, 0x04c0} { // SAM-5, iSCSI, SPC-4, SBC-3
		binary.BigEndian.PutUint16(data[58+2*i:], standard)
	}
	return data
}

// productData returns a page of vital product data without its header of four bytes.
func productData(page byte, info Info) (body []byte, ok bool) {
	switch page {
	case 0x00:
		return []byte{0x00, 0x80, 0x83, 0xb0, 0xb1, 0xb2}, true
	case 0x80:
		return []byte(info.Serial), true
	case 0x83:
		return designators(info.Serial), true
	case 0xb0:
		return blockLimits(info), true
	case 0xb1:
		body = make([]byte, 60)
		body[1] = 1 // the medium does not rotate
		return body, true
	case 0xb2: // UNMAP and both WRITE SAME commands discard, discarded blocks are zeros, provisioning is thin
		return []byte{0, 0xe4, 0x02, 0}, true
	}
	return nil, false
}

// designators identifies the unit by a locally assigned NAA name and by vendor and serial number.
func designators(serial string) []byte {
	sum := sha256.Sum256([]byte(serial))
	sum[0] = 0x30 | sum[0]&0x0f
	body := append([]byte{0x01, 0x03, 0, 8}, sum[:8]...)
	body = append(body, 0x02, 0x01, 0, byte(len(vendor)+len(serial)))
	return append(body, vendor+serial...)
}

func blockLimits(info Info) []byte {
	be := binary.BigEndian
	chunk := uint32(info.ChunkSize / BlockSize)
	page := make([]byte, 64)
	page[4] = 1 // WRITE SAME refuses a count of zero
	page[5] = 1 // blocks in COMPARE AND WRITE
	be.PutUint16(page[6:], uint16(chunk))
	be.PutUint32(page[8:], MaxTransfer/BlockSize)
	be.PutUint32(page[12:], MaxTransfer/BlockSize)
	be.PutUint32(page[20:], MaxDiscard/BlockSize)
	be.PutUint32(page[24:], maxUnmapRanges)
	be.PutUint32(page[28:], chunk)
	page[32] = 0x80 // chunks are aligned to block 0
	be.PutUint64(page[36:], maxWriteSame/BlockSize)
	return page[4:]
}

func lastBlock(info Info) uint64 { return uint64(info.Size/BlockSize) - 1 }

func readCapacity10(c *command) Result {
	data := binary.BigEndian.AppendUint32(nil, uint32(min(lastBlock(c.info), math.MaxUint32)))
	return Result{Data: binary.BigEndian.AppendUint32(data, BlockSize)}
}

func readCapacity16(c *command) Result {
	data := make([]byte, 32)
	binary.BigEndian.PutUint64(data, lastBlock(c.info))
	binary.BigEndian.PutUint32(data[8:], BlockSize)
	// The chunk is not reported as the physical block: file systems take that as their sector size, and many accept
	// no more than 4 KiB. Hosts learn it from the block limits.
	data[14] = 0xc0 // thinly provisioned; discarded blocks are zeros
	return reply(data, binary.BigEndian.Uint32(c.CDB[10:]))
}

func reportLUNs(c *command) Result {
	data := make([]byte, 16)
	switch c.CDB[2] {
	case 0, 2:
		data[3] = 8 // LUN 0
	case 1: // there are no well-known logical units
		data = data[:8]
	default:
		return invalidField(2)
	}
	return reply(data, binary.BigEndian.Uint32(c.CDB[6:]))
}

func requestSense(c *command) Result {
	if c.CDB[1]&1 != 0 { // descriptor format
		return invalidField(1)
	}
	sense := Sense{Key: illegalRequest, Code: lunNotSupported}
	if c.LUN == 0 {
		sense = c.nexus.attention(c.info)
	}
	return reply(sense.Bytes(), uint32(c.CDB[4]))
}

// startStopUnit accepts the start and stop that hosts send at boot and shutdown. The unit stays ready.
func startStopUnit(c *command) Result {
	if c.CDB[4]&0xf2 != 0 { // a power condition, or ejection
		return invalidField(4)
	}
	return Result{}
}
