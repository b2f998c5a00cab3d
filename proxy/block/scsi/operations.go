package scsi

import "encoding/binary"

// operation is a supported command.
type operation struct {
	// usage is the CDB usage data of SPC-4, 6.35.3: the operation code, then a mask of the bits that are evaluated.
	// Its length is that of the CDB. With hasAction, the low five bits of its second byte are the service action.
	usage     []byte
	hasAction bool
	always    bool // it works for any LUN and leaves unit attentions pending
	writes    bool
	exclusive bool            // no other command runs beside it
	plan      func(*CDB) Plan // nil if it takes no data and returns little
	run       func(*command) Result
}

// operations returns all supported commands, the most frequent first.
func operations() []operation {
	const x, naca = 0xff, 0x04
	cdb6 := func(code byte) []byte { return []byte{code, 0x1f, x, x, x, naca} }
	cdb10 := func(code, flags byte) []byte { return []byte{code, flags, x, x, x, x, 0, x, x, naca} }
	cdb12 := func(code, flags byte) []byte { return []byte{code, flags, x, x, x, x, x, x, x, x, 0, naca} }
	cdb16 := func(code, flags byte) []byte {
		return []byte{code, flags, x, x, x, x, x, x, x, x, x, x, x, x, 0, naca}
	}
	return []operation{
		{usage: cdb10(0x28, 0xf8), plan: planRead, run: read},
		{usage: cdb10(0x2a, 0xf8), plan: planWrite, run: write, writes: true},
		{usage: cdb16(0x88, 0xf8), plan: planRead, run: read},
		{usage: cdb16(0x8a, 0xf8), plan: planWrite, run: write, writes: true},
		{usage: cdb12(0xa8, 0xf8), plan: planRead, run: read},
		{usage: cdb12(0xaa, 0xf8), plan: planWrite, run: write, writes: true},
		{usage: cdb6(0x08), plan: planRead, run: read},
		{usage: cdb6(0x0a), plan: planWrite, run: write, writes: true},
		{usage: cdb10(0x35, 0x02), run: checkRange}, // SYNCHRONIZE CACHE
		{usage: cdb16(0x91, 0x02), run: checkRange},
		{usage: cdb10(0x34, 0x02), run: checkRange}, // PRE-FETCH
		{usage: cdb16(0x90, 0x02), run: checkRange},
		{usage: cdb10(0x2f, 0xf6), plan: planVerify, run: verify},
		{usage: cdb12(0xaf, 0xf6), plan: planVerify, run: verify},
		{usage: cdb16(0x8f, 0xf6), plan: planVerify, run: verify},
		{usage: cdb10(0x2e, 0xf2), plan: planWrite, run: writeAndVerify, writes: true},
		{usage: cdb12(0xae, 0xf2), plan: planWrite, run: writeAndVerify, writes: true},
		{usage: cdb16(0x8e, 0xf2), plan: planWrite, run: writeAndVerify, writes: true},
		{usage: cdb10(0x41, 0xf8), plan: planWriteSame, run: writeSame, writes: true},
		{usage: cdb16(0x93, 0xf9), plan: planWriteSame, run: writeSame, writes: true},
		{usage: []byte{0x42, 0x01, 0, 0, 0, 0, 0, x, x, naca}, plan: planUnmap, run: unmap, writes: true},
		{usage: []byte{0x89, 0xf8, x, x, x, x, x, x, x, x, 0, 0, 0, x, 0, naca},
			plan: planCompareAndWrite, run: compareAndWrite, writes: true, exclusive: true},
		{usage: cdb16(0x9e, 0x12), hasAction: true, run: getLBAStatus},
		{usage: []byte{0x9e, 0x10, 0, 0, 0, 0, 0, 0, 0, 0, x, x, x, x, 0, naca}, hasAction: true, run: readCapacity16},
		{usage: []byte{0x25, 0, 0, 0, 0, 0, 0, 0, 0, naca}, run: readCapacity10},
		{usage: []byte{0x00, 0, 0, 0, 0, naca}, run: func(*command) Result { return Result{} }}, // TEST UNIT READY
		{usage: []byte{0x03, 0x01, 0, 0, x, naca}, run: requestSense, always: true},
		{usage: []byte{0x12, 0x01, x, x, x, naca}, run: inquiry, always: true},
		{usage: []byte{0x1a, 0x08, x, x, x, naca}, run: modeSense},
		{usage: []byte{0x5a, 0x18, x, x, 0, 0, 0, x, x, naca}, run: modeSense},
		{usage: []byte{0x1b, 0x01, 0, 0, 0xf3, naca}, run: startStopUnit},
		{usage: []byte{0xa0, 0, x, 0, 0, 0, x, x, x, x, 0, naca}, run: reportLUNs, always: true},
		{usage: []byte{0xa3, 0x0c, 0x87, x, x, x, x, x, x, x, 0, naca}, hasAction: true, run: reportOperations},
	}
}

// find returns the operation, or nil. Known reports whether any operation has the code.
func (u *Unit) find(code byte, action uint16) (op *operation, known bool) {
	for i := range u.operations {
		op := &u.operations[i]
		if op.usage[0] != code {
			continue
		}
		if !op.hasAction || op.action() == action {
			return op, true
		}
		known = true
	}
	return nil, known
}

func (op *operation) action() uint16 {
	if !op.hasAction {
		return 0
	}
	return uint16(op.usage[1] & 0x1f)
}

// reportOperations is REPORT SUPPORTED OPERATION CODES.
func reportOperations(c *command) Result {
	var timeouts []byte
	if c.CDB[2]&0x80 != 0 {
		timeouts = make([]byte, 12) // zeros mean that no timeout is specified
		timeouts[1] = 10
	}
	allocation := binary.BigEndian.Uint32(c.CDB[6:])
	option := c.CDB[2] & 7
	if option == 0 {
		return reply(allOperations(c.nexus.unit.operations, timeouts), allocation)
	}
	op, known := c.nexus.unit.find(c.CDB[3], binary.BigEndian.Uint16(c.CDB[4:]))
	hasAction := known && (op == nil || op.hasAction)
	if option > 3 || option == 1 && hasAction || option == 2 && known && !hasAction {
		return invalidField(2)
	}
	if op == nil {
		return reply([]byte{0, 1, 0, 0}, allocation) // not supported
	}
	data := []byte{0, 3, 0, byte(len(op.usage))} // supported as the standard says
	if timeouts != nil {
		data[1] |= 0x80
	}
	return reply(append(append(data, op.usage...), timeouts...), allocation)
}

func allOperations(all []operation, timeouts []byte) []byte {
	data := make([]byte, 4)
	for _, op := range all {
		var flags byte
		if op.hasAction {
			flags |= 1
		}
		if timeouts != nil {
			flags |= 2
		}
		data = append(data, op.usage[0], 0, 0, byte(op.action()), 0, flags, 0, byte(len(op.usage)))
		data = append(data, timeouts...)
	}
	binary.BigEndian.PutUint32(data, uint32(len(data)-4))
	return data
}
