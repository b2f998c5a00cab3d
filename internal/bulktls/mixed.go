package bulktls

import (
	"crypto/tls"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"io"
	"net"
	"sync"

	"github.com/ais/ais/internal/bufpool"
)

// errDamaged says that plain bytes have changed on their way. Without VerifyFirst, all but the last may have been read.
var errDamaged = errors.New("plain bytes from the peer do not match their checksum")

// Mixed is a Conn whose writer may send some bytes of the stream outside TLS. The reader sees one stream. Anybody on the
// way can read and replace those bytes, but can change neither their number nor their place.
//
// After Mix, the stream consists of pieces. The head of each travels inside TLS: its size with plainFlag (4 bytes,
// big-endian), and the CRC32C of a plain piece (4).
type Mixed struct {
	*Conn
	divider *divider
	mixing  bool

	writing sync.Mutex // keeps a head and its piece together

	// These belong to the reader.
	in          piece
	verifyFirst bool
	verified    surplus // of the last plain piece
}

const (
	headBytes = 8
	plainFlag = 1 << 31
	pieceMax  = 1 << 30
	plainMax  = GatherBytes // of a piece, because a reader may have to hold all of it
)

// piece is the piece that is being read.
type piece struct {
	head   [headBytes]byte
	have   int // bytes of the next head
	left   int
	plain  bool
	marked bool   // plainMark has been read
	sum    uint32 // of what has been read
	broken error
}

// NewMixed is New for a connection that may mix later.
func NewMixed(nc net.Conn, side func(net.Conn, *tls.Config) *tls.Conn, config *tls.Config) *Mixed {
	d := &divider{socket: newSocket(nc)}
	return &Mixed{Conn: &Conn{Conn: side(d, config), socket: d.socket}, divider: d}
}

// Mix must be called by both ends or by neither, between the handshake and any other use.
func (m *Mixed) Mix() { m.mixing = true }

// VerifyFirst is for a reader that cannot take back what it has read. Read then returns no byte of a plain piece before it has
// verified all of them, and any error within such a piece is final. That costs a copy of what does not fit the caller's buffer.
func (m *Mixed) VerifyFirst() { m.verifyFirst = true }

// Buffered reports whether bytes were read ahead from the socket.
func (m *Mixed) Buffered() bool {
	return m.Conn.Buffered() || m.divider.kept != nil || m.in.left > 0 || m.verified.kept != nil
}

// Write sends p inside TLS.
func (m *Mixed) Write(p []byte) (int, error) { return m.write(p, pieceMax, m.writeEncrypted) }

// WritePlain sends p outside TLS, without a copy. Without Mix it is Write.
func (m *Mixed) WritePlain(p []byte) (int, error) { return m.write(p, plainMax, m.writePlain) }

func (m *Mixed) write(p []byte, most int, send func([]byte) error) (n int, err error) {
	if !m.mixing {
		return m.Conn.Write(p)
	}
	m.writing.Lock()
	defer m.writing.Unlock()
	for n < len(p) {
		next := p[n:min(len(p), n+most)]
		if err := send(next); err != nil {
			return n, err
		}
		n += len(next)
	}
	return n, nil
}

func appendHead(b []byte, size, sum uint32) []byte {
	return binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint32(b, size), sum)
}

func (m *Mixed) writeEncrypted(p []byte) error {
	if headBytes+len(p) <= RecordBytes {
		record := bufpool.Get(headBytes + len(p))
		defer bufpool.Put(record)
		_, err := m.Conn.Write(append(appendHead(record[:0], uint32(len(p)), 0), p...))
		return err
	}
	m.socket.hold(true)
	_, err := m.Conn.Write(appendHead(nil, uint32(len(p)), 0))
	m.socket.hold(false)
	if err == nil {
		_, err = m.Conn.Write(p)
	}
	return err
}

// writePlain has the record of the head carry p, so that the wait for the socket happens inside tls.Conn.Write. Close can
// interrupt it there, and a failure ends the connection.
func (m *Mixed) writePlain(p []byte) error {
	head := appendHead(nil, uint32(len(p))|plainFlag, updateSum(0, p))
	m.divider.attach(p)
	defer m.divider.attach(nil)
	_, err := m.Conn.Write(head)
	return err
}

func updateSum(sum uint32, p []byte) uint32 {
	return crc32.Update(sum, crc32.MakeTable(crc32.Castagnoli), p)
}

// Read may be called again after a timeout.
func (m *Mixed) Read(p []byte) (int, error) {
	in := &m.in
	switch {
	case !m.mixing || len(p) == 0:
		return m.Conn.Read(p)
	case in.broken != nil:
		return 0, in.broken
	case m.verified.kept != nil:
		return m.verified.take(p), nil
	}
	for in.left == 0 {
		if err := m.readHead(); err != nil {
			return 0, err
		}
	}
	p = p[:min(len(p), in.left)]
	if in.plain && m.verifyFirst {
		return m.readVerified(p)
	}
	return m.readPiece(p)
}

// readVerified reads a whole piece, and keeps what does not fit into p.
func (m *Mixed) readVerified(p []byte) (int, error) {
	for _, part := range [][]byte{p, m.verified.room(m.in.left - len(p))} {
		for len(part) > 0 {
			n, err := m.readPiece(part)
			if part = part[n:]; err != nil {
				m.in.broken = err
				return 0, err
			}
		}
	}
	return len(p), nil
}

// readPiece needs a p that ends within the piece.
func (m *Mixed) readPiece(p []byte) (n int, err error) {
	in := &m.in
	if in.plain {
		n, err = m.readPlain(p)
	} else {
		n, err = m.Conn.Read(p)
	}
	in.left -= n
	if err == io.EOF && in.left > 0 {
		err = io.ErrUnexpectedEOF
	}
	return n, err
}

func (m *Mixed) readHead() error {
	in := &m.in
	n, err := io.ReadFull(m.Conn, in.head[in.have:])
	if in.have += n; err != nil {
		return err
	}
	size := binary.BigEndian.Uint32(in.head[:])
	*in = piece{head: in.head, left: int(size &^ plainFlag), plain: size&plainFlag != 0}
	return nil
}

func (m *Mixed) readPlain(p []byte) (int, error) {
	in := &m.in
	if !in.marked {
		if _, err := io.ReadFull(plainReader{m.divider}, p[:1]); err != nil {
			return 0, err
		}
		in.marked = true
		if p[0] != plainMark {
			in.broken = errMisplaced
			return 0, in.broken
		}
	}
	n, err := plainReader{m.divider}.Read(p)
	in.sum = updateSum(in.sum, p[:n])
	if n == in.left && in.sum != binary.BigEndian.Uint32(in.head[4:]) {
		in.broken = errDamaged
		return 0, in.broken
	}
	return n, err
}
