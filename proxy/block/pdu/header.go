package pdu

import "encoding/binary"

// Opcode is the type of a PDU.
type Opcode byte

// Opcodes that initiators send.
const (
	NopOut        Opcode = 0x00
	Command       Opcode = 0x01
	TaskRequest   Opcode = 0x02
	LoginRequest  Opcode = 0x03
	TextRequest   Opcode = 0x04
	DataOut       Opcode = 0x05
	LogoutRequest Opcode = 0x06
	SNACK         Opcode = 0x10
)

// Opcodes that targets send.
const (
	NopIn          Opcode = 0x20
	Response       Opcode = 0x21
	TaskResponse   Opcode = 0x22
	LoginResponse  Opcode = 0x23
	TextResponse   Opcode = 0x24
	DataIn         Opcode = 0x25
	LogoutResponse Opcode = 0x26
	R2T            Opcode = 0x31
	Reject         Opcode = 0x3f
)

// Immediate is the bit in the first byte of a request that exempts it from command numbering.
const Immediate = 0x40

// Bits of the second byte. Their meaning depends on the opcode.
const (
	Final     = 0x80
	Transit   = 0x80 // login: go on to the next stage
	Continue  = 0x40 // login, text: the text continues in the next PDU
	Reads     = 0x40 // command
	Writes    = 0x20 // command
	Overflow  = 0x04 // response, Data-In
	Underflow = 0x02 // response, Data-In
	HasStatus = 0x01 // Data-In
)

// NoTag is the reserved value of task tags and transfer tags.
const NoTag = 0xffffffff

// Field is the offset of a 32-bit field in a header.
type Field int

// The fields. Those that share an offset belong to different opcodes.
const (
	TaskTag        Field = 16
	TransferTag    Field = 20
	ExpectedLength Field = 20 // command
	ReferencedTag  Field = 20 // task management
	CmdSN          Field = 24
	StatSN         Field = 24
	ExpStatSN      Field = 28
	ExpCmdSN       Field = 28
	MaxCmdSN       Field = 32
	RefCmdSN       Field = 32 // task management
	DataSN         Field = 36 // also R2TSN and ExpDataSN
	BufferOffset   Field = 40
	Residual       Field = 44
	DesiredLength  Field = 44 // R2T
)

// Header is the basic header segment.
type Header [48]byte

// New returns a header with its opcode, its flags and the initiator's task tag.
func New(op Opcode, flags byte, tag uint32) Header {
	h := Header{byte(op), flags}
	h.Set(TaskTag, tag)
	return h
}

// Opcode returns the type of the PDU.
func (h *Header) Opcode() Opcode { return Opcode(h[0] & 0x3f) }

// Immediate reports whether a request is exempt from command numbering.
func (h *Header) Immediate() bool { return h[0]&Immediate != 0 }

// Has reports whether a bit of the second byte is set.
func (h *Header) Has(flag byte) bool { return h[1]&flag != 0 }

// DataLength returns the length of the data without padding.
func (h *Header) DataLength() int { return int(h[5])<<16 | int(h[6])<<8 | int(h[7]) }

// LUN returns the logical unit number as it is encoded.
func (h *Header) LUN() uint64 { return binary.BigEndian.Uint64(h[8:]) }

// SetLUN sets the logical unit number.
func (h *Header) SetLUN(lun uint64) { binary.BigEndian.PutUint64(h[8:], lun) }

// Get returns a field.
func (h *Header) Get(f Field) uint32 { return binary.BigEndian.Uint32(h[f:]) }

// Set sets a field.
func (h *Header) Set(f Field, value uint32) { binary.BigEndian.PutUint32(h[f:], value) }
