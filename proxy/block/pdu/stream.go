package pdu

import (
	"encoding/binary"
	"errors"
	"fmt"
	"hash/crc32"
	"io"
	"net"
)

// ErrMalformed is wrapped by errors that mean that the peer broke the protocol.
var ErrMalformed = errors.New("iSCSI protocol error")

// Malformed returns an error that wraps ErrMalformed.
func Malformed(format string, args ...any) error {
	return fmt.Errorf("%w: %s", ErrMalformed, fmt.Sprintf(format, args...))
}

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// Digests says which digests a connection uses.
type Digests struct{ Header, Data bool }

func padding(length int) int { return -length & 3 }

// Reader reads PDUs. After an error the stream is out of step and must be closed.
type Reader struct {
	From    io.Reader
	Digests Digests
	MaxData int // longer data is an error
	scratch [255*4 + 4]byte
}

// ReadHeader reads the next header and skips additional headers. The caller must then consume the data.
func (r *Reader) ReadHeader(h *Header) error {
	if _, err := io.ReadFull(r.From, h[:]); err != nil {
		return err
	}
	if h.DataLength() > r.MaxData {
		return Malformed("PDU has %d bytes of data; the limit is %d", h.DataLength(), r.MaxData)
	}
	if h[4] != 0 && h.Opcode() != Command {
		return Malformed("additional header in a PDU with opcode %#02x", h.Opcode())
	}
	return r.finish("header", h[:], int(h[4])*4, r.Digests.Header)
}

// ReadData reads the data of the current PDU into p, which must have exactly its length.
func (r *Reader) ReadData(p []byte) error {
	if len(p) == 0 {
		return nil
	}
	if _, err := io.ReadFull(r.From, p); err != nil {
		return err
	}
	return r.finish("data", p, padding(len(p)), r.Digests.Data)
}

// Data reads the data of the current PDU into new memory.
func (r *Reader) Data(h *Header) ([]byte, error) {
	p := make([]byte, h.DataLength())
	return p, r.ReadData(p)
}

// finish reads the extra bytes that follow a segment, and checks the digest of both.
func (r *Reader) finish(what string, segment []byte, extra int, digest bool) error {
	rest := r.scratch[:extra]
	if digest {
		rest = r.scratch[:extra+4]
	}
	if _, err := io.ReadFull(r.From, rest); err != nil {
		return err
	}
	if digest && checksum(segment, rest[:extra]) != binary.LittleEndian.Uint32(rest[extra:]) {
		return Malformed("wrong %s digest", what)
	}
	return nil
}

func checksum(segment, extra []byte) uint32 {
	return crc32.Update(crc32.Checksum(segment, castagnoli), castagnoli, extra)
}

// flushAfter bounds the memory of a Writer: it holds at most this many PDUs.
const flushAfter = 256

// Writer collects PDUs and writes them with one system call. It does not copy their data.
type Writer struct {
	To      io.Writer
	Digests Digests
	framing []byte // headers, padding and digests
	parts   net.Buffers
	sent    int // how much of framing is in parts
	count   int
	err     error
}

// Add queues a PDU and sets its data length. The data must not change until Flush returns.
func (w *Writer) Add(h *Header, data []byte) {
	h[5], h[6], h[7] = byte(len(data)>>16), byte(len(data)>>8), byte(len(data))
	start := len(w.framing)
	w.framing = append(w.framing, h[:]...)
	if w.Digests.Header {
		w.framing = binary.LittleEndian.AppendUint32(w.framing, checksum(w.framing[start:], nil))
	}
	if len(data) > 0 {
		w.parts = append(w.parts, w.framing[w.sent:], data)
		w.sent = len(w.framing)
		w.framing = append(w.framing, make([]byte, padding(len(data)))...)
		if w.Digests.Data {
			w.framing = binary.LittleEndian.AppendUint32(w.framing, checksum(data, w.framing[w.sent:]))
		}
	}
	if w.count++; w.count == flushAfter {
		w.err = w.Flush()
	}
}

// Flush writes the queued PDUs. Once a write has failed, it only returns that error.
func (w *Writer) Flush() error {
	if w.sent < len(w.framing) {
		w.parts = append(w.parts, w.framing[w.sent:])
	}
	parts := w.parts
	if w.err == nil && len(parts) > 0 {
		_, w.err = w.parts.WriteTo(w.To)
	}
	clear(parts)
	w.framing, w.parts, w.sent, w.count = w.framing[:0], parts[:0], 0, 0
	return w.err
}
