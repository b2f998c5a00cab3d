package scsi

import (
	"encoding/binary"
	"math"
)

// Values of MODE SENSE's page control field, and the code that selects all pages.
const (
	changeableValues = 1
	savedValues      = 3
	allPages         = 0x3f
)

// modeSense serves both CDB sizes. No parameter can be changed.
func modeSense(c *command) Result {
	control, code, subpage := c.CDB[2]>>6, c.CDB[2]&0x3f, c.CDB[3]
	if control == savedValues {
		return fail(illegalRequest, savingNotSupported)
	}
	if subpage != 0 && subpage != 0xff {
		return invalidField(3)
	}
	var pages []byte
	for _, page := range modePages() {
		if control == changeableValues {
			clear(page[2:])
		}
		if code == allPages || code == page[0] {
			pages = append(pages, page...)
		}
	}
	if pages == nil {
		return invalidField(2)
	}
	flags := byte(0x10) // DPO and FUA are accepted
	if c.info.ReadOnly {
		flags |= 0x80
	}
	short := c.CDB[0] == 0x1a
	var descriptor []byte
	if c.CDB[1]&0x08 == 0 {
		descriptor = blockDescriptor(c.info, !short && c.CDB[1]&0x10 != 0)
	}
	size := len(descriptor) + len(pages)
	header, allocation := []byte{byte(size + 3), 0, flags, byte(len(descriptor))}, uint32(c.CDB[4])
	if !short {
		header = []byte{0, byte(size + 6), 0, flags, byte(len(descriptor) / 16), 0, 0, byte(len(descriptor))}
		allocation = uint32(binary.BigEndian.Uint16(c.CDB[7:]))
	}
	return reply(append(append(header, descriptor...), pages...), allocation)
}

func modePages() [][]byte {
	page := func(code, length byte, start ...byte) []byte {
		p := make([]byte, 2+length)
		p[0], p[1] = code, length
		copy(p[2:], start)
		return p
	}
	return [][]byte{
		page(0x01, 10), // error recovery
		page(0x08, 18), // caching: there is no write cache
		// Control: each session has its own task set, commands may be reordered, and BUSY has no time limit.
		page(0x0a, 10, 0x20, 0x10, 0, 0, 0, 0, 0xff, 0xff),
		page(0x1c, 10, 0x08), // informational exceptions are disabled
	}
}

func blockDescriptor(info Info, long bool) []byte {
	be := binary.BigEndian
	blocks := uint64(info.Size / BlockSize)
	if long {
		return be.AppendUint64(be.AppendUint64(nil, blocks), BlockSize)
	}
	return be.AppendUint32(be.AppendUint32(nil, uint32(min(blocks, math.MaxUint32))), BlockSize)
}
