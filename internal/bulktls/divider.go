package bulktls

import (
	"encoding/binary"
	"errors"
	"sync/atomic"

	"github.com/ais/ais/internal/bufpool"
)

// plainMark precedes plain bytes on the socket. No TLS record begins with it.
const plainMark = 0

var errMisplaced = errors.New("plain bytes are not where the peer has announced them")

// divider lies between crypto/tls and the socket. crypto/tls reads ahead, so it is given nothing from a plainMark on.
type divider struct {
	*socket
	attached atomic.Pointer[[]byte] // plain bytes that follow the next record

	// These belong to the reader.
	records recordWalk
	surplus
}

// surplus is bytes that were read before their reader had room for them.
type surplus struct {
	kept []byte // from bufpool; nil when all of it is used
	rest []byte // of kept
}

// attach has the next record followed by p. nil withdraws that.
func (d *divider) attach(p []byte) {
	if p == nil {
		d.attached.Store(nil)
		return
	}
	d.attached.Store(&p)
}

func (d *divider) Write(record []byte) (int, error) {
	plain := d.attached.Swap(nil)
	if plain == nil {
		return d.socket.Write(record)
	}
	if err := d.writeBoth(append(record[:len(record):len(record)], plainMark), *plain); err != nil {
		return 0, err
	}
	return len(record), nil
}

// Read returns only bytes of TLS records.
func (d *divider) Read(p []byte) (n int, err error) {
	if d.kept != nil {
		n = d.records.pass(d.rest[:min(len(p), len(d.rest))])
		d.take(p[:n])
	} else {
		var got int
		got, err = d.socket.Read(p)
		n = d.records.pass(p[:got])
		copy(d.room(got-n), p[n:got])
	}
	if n == 0 && len(p) > 0 && d.kept != nil {
		return 0, errMisplaced
	}
	return n, err
}

// room returns the buffer for n bytes. s must be empty.
func (s *surplus) room(n int) []byte {
	if n > 0 {
		s.kept = bufpool.Get(n)
		s.rest = s.kept
	}
	return s.rest
}

func (s *surplus) take(p []byte) int {
	n := copy(p, s.rest)
	s.rest = s.rest[n:]
	if len(s.rest) == 0 {
		bufpool.Put(s.kept)
		s.kept, s.rest = nil, nil
	}
	return n
}

// plainReader reads what lies between the records.
type plainReader struct{ *divider }

func (r plainReader) Read(p []byte) (int, error) {
	if r.kept != nil {
		return r.take(p), nil
	}
	return r.readDirect(p)
}

// recordWalk follows the boundaries of TLS records. Whether they are genuine is for crypto/tls to say.
type recordWalk struct {
	header [5]byte // type (1), version (2), length (2)
	have   int     // bytes of header
	left   int     // bytes of the record behind it
}

// pass moves over the next bytes up to a plainMark, and returns their number.
func (w *recordWalk) pass(b []byte) (n int) {
	for n < len(b) {
		switch {
		case w.left > 0:
			k := min(w.left, len(b)-n)
			n, w.left = n+k, w.left-k
		case w.have == 0 && b[n] == plainMark:
			return n
		default:
			k := copy(w.header[w.have:], b[n:])
			n, w.have = n+k, w.have+k
			if w.have == len(w.header) {
				w.have, w.left = 0, int(binary.BigEndian.Uint16(w.header[3:]))
			}
		}
	}
	return n
}
