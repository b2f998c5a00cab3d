package scsi

import "encoding/binary"

// Sense keys (SPC-4, 4.5.6).
const (
	mediumError    = 0x3
	hardwareError  = 0x4
	illegalRequest = 0x5
	unitAttention  = 0x6
	dataProtect    = 0x7
	miscompare     = 0xe
)

// Additional sense codes, with the qualifier in the low byte.
const (
	writeError            = 0x0c00
	unrecoveredReadError  = 0x1100
	parameterListLength   = 0x1a00
	miscompareInVerify    = 0x1d00
	invalidOpcode         = 0x2000
	lbaOutOfRange         = 0x2100
	invalidFieldInCDB     = 0x2400
	lunNotSupported       = 0x2500
	invalidFieldInList    = 0x2600
	writeProtected        = 0x2700
	spaceAllocationFailed = 0x2707
	resetOccurred         = 0x2903
	capacityChanged       = 0x2a09
	savingNotSupported    = 0x3900
	internalFailure       = 0x4400
)

// Sense says why a command failed.
type Sense struct {
	Key  byte
	Code uint16 // the additional sense code, with its qualifier in the low byte
	// detail is the index of the invalid byte of the CDB, or the offset of a miscompare.
	detail uint32
}

// Bytes returns the sense data in fixed format.
func (s Sense) Bytes() []byte {
	b := make([]byte, 18)
	b[0], b[2], b[7] = 0x70, s.Key, byte(len(b)-8)
	binary.BigEndian.PutUint16(b[12:], s.Code)
	switch s.Code {
	case miscompareInVerify:
		b[0] |= 0x80 // the information field is valid
		binary.BigEndian.PutUint32(b[3:], s.detail)
	case invalidFieldInCDB:
		b[15] = 0xc0 // the field pointer is valid and refers to the CDB
		binary.BigEndian.PutUint16(b[16:], uint16(s.detail))
	}
	return b
}

func fail(key byte, code uint16) Result { return Result{Sense: Sense{Key: key, Code: code}} }

func invalidField(index int) Result {
	return Result{Sense: Sense{Key: illegalRequest, Code: invalidFieldInCDB, detail: uint32(index)}}
}

// Failed reports whether the command ended in anything but GOOD status.
func (r Result) Failed() bool { return r.Gone || r.Sense.Key != 0 }
