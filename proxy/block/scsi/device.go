package scsi

import (
	"context"
	"errors"
)

// Limits that a Unit reports to initiators and enforces before it calls its Device.
const (
	// BlockSize is the size of a logical block in bytes.
	BlockSize = 512
	// MaxTransfer is the most bytes that one Read or Write carries.
	MaxTransfer = 1 << 20
	// MaxDiscard is the most bytes that one Discard covers.
	MaxDiscard = 32 << 20
	// MaxExtent is the most bytes that one Extent covers.
	MaxExtent = 1 << 30
)

// ErrGone means that this node no longer serves the device. The command gets no status and its connection is closed,
// so the initiator logs in again and repeats the command at the next owner.
var ErrGone = errors.New("device is no longer served here")

// Device is the storage behind a Unit. Its methods are called concurrently, also for overlapping ranges.
// Offsets and lengths are bytes, multiples of BlockSize, not empty, and within a size that Info has returned.
// No method may use p after it returns.
//
// When Write or Discard returns nil, the change is durable and every later Read sees it. When one returns an error,
// each block holds its old or its new content, and the call cannot change it afterwards. ErrGone and an ended ctx
// are the exceptions: whoever serves the device next must fence such calls first. Aborts, resets, logouts and logins
// rely on this, because they only wait for running calls to return. They never cancel one: ctx ends only when the
// Unit is closed or the server stops. A call should therefore wait out a passing failure instead of returning it.
//
// An error reaches the initiator according to its ais.Kind:
//
//	Corrupt                          MEDIUM ERROR
//	Exhausted                        DATA PROTECT, SPACE ALLOCATION FAILED WRITE PROTECT
//	Unavailable with ais.NounLost    MEDIUM ERROR
//	Unavailable, StaleMap, Canceled  no status; the connection is closed and the initiator repeats the command
//	any other                        HARDWARE ERROR, INTERNAL TARGET FAILURE
type Device interface {
	// Info is called for every command and must not block.
	Info() Info
	// Read fills all of p, whose previous content is arbitrary. Unwritten and discarded blocks read as zeros.
	Read(ctx context.Context, offset int64, p []byte) error
	// Write stores p. It must not modify p.
	Write(ctx context.Context, offset int64, p []byte) error
	// Discard makes the whole range read as zeros, and frees the chunks that lie entirely within it.
	Discard(ctx context.Context, offset, length int64) error
	// Extent reports whether the block at offset takes space, and for how many bytes from offset (at least
	// BlockSize, at most length) the same is true. It may stop early. Unallocated blocks must read as zeros.
	Extent(ctx context.Context, offset, length int64) (n int64, allocated bool, err error)
}

// Info describes a device. Only Size may change, and only by growing; each session is then told once.
type Info struct {
	Size      int64  // bytes; a positive multiple of BlockSize
	ChunkSize int    // the unit of allocation in bytes; a power of two from BlockSize to MaxTransfer
	Serial    string // unique and the same on every node; up to 36 printable ASCII characters
	ReadOnly  bool   // Write and Discard are never called
}
