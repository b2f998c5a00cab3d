package main

import (
	"bufio"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/binary"
	"errors"
	"io"
	"net"
	"runtime"
	"sync"
	"time"

	"github.com/ais/ais/internal/bufpool"
	"github.com/ais/ais/internal/rawtcp"
)

// A message is six numbers of four bytes: kind, id, offset, total, and the lengths of the key and the data that follow.
const (
	kindPut = iota
	kindGet
	kindReply

	headerBytes = 6 * 4
)

// link is a TLS connection between two nodes. Concurrent messages share records and system calls.
type link struct {
	reader *bufio.Reader
	due    chan struct{} // there is something to flush

	writing       sync.Mutex
	plain, cipher *bufio.Writer

	mu      sync.Mutex
	lastID  uint32
	waiting map[uint32]func(piece)
}

// buffered is the socket below TLS.
type buffered struct {
	net.Conn
	in  io.Reader
	out io.Writer
}

func (b *buffered) Read(p []byte) (int, error)  { return b.in.Read(p) }
func (b *buffered) Write(p []byte) (int, error) { return b.out.Write(p) }

// newTLSConfig encrypts, and authenticates nobody.
func newTLSConfig() (*tls.Config, error) {
	public, private, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		return nil, err
	}
	certificate, err := x509.CreateCertificate(rand.Reader, &x509.Certificate{}, &x509.Certificate{}, public, private)
	return &tls.Config{Certificates: []tls.Certificate{{Certificate: [][]byte{certificate}, PrivateKey: private}},
		InsecureSkipVerify: true, DynamicRecordSizingDisabled: true, MinVersion: tls.VersionTLS13}, err
}

func newLink(c net.Conn, side func(net.Conn, *tls.Config) *tls.Conn, config *tls.Config) (*link, error) {
	socket := &buffered{Conn: c, in: bufio.NewReaderSize(c, 128<<10), out: c}
	secure := side(socket, config)
	if err := secure.Handshake(); err != nil {
		return nil, err
	}
	l := &link{reader: bufio.NewReaderSize(secure, 16<<10), due: make(chan struct{}, 1), waiting: map[uint32]func(piece){},
		plain: bufio.NewWriterSize(secure, 16<<10), cipher: bufio.NewWriterSize(c, blockBytes+16<<10)}
	socket.out = l.cipher
	go l.flush()
	return l, nil
}

// dialLink waits for another node to start.
func dialLink(address string, config *tls.Config) (*link, error) {
	again := time.NewTicker(50 * time.Millisecond)
	defer again.Stop()
	c, err := net.Dial("tcp", address)
	for tries := 0; err != nil && tries < 1200; tries++ {
		<-again.C
		c, err = net.Dial("tcp", address)
	}
	if err != nil {
		return nil, err
	}
	l, err := newLink(rawtcp.Wrap(c), tls.Client, config)
	if err == nil {
		go l.deliverReplies()
	}
	return l, err
}

// call sends a request, and passes the reply to done.
func (l *link) call(kind int, p piece, done func(piece)) {
	l.mu.Lock()
	l.lastID++
	id := l.lastID
	l.waiting[id] = done
	l.mu.Unlock()
	l.send(kind, id, p)
}

func (l *link) deliverReplies() {
	for {
		_, id, p := l.receive()
		l.mu.Lock()
		done := l.waiting[id]
		delete(l.waiting, id)
		l.mu.Unlock()
		done(p)
	}
}

func serveLink(c net.Conn, config *tls.Config, s *store) {
	l, err := newLink(c, tls.Server, config)
	for check(err); ; {
		kind, id, p := l.receive()
		if kind == kindPut {
			s.put(p, func() {
				bufpool.Put(p.data)
				l.send(kindReply, id, piece{})
			})
			continue
		}
		found := s.get(p)
		l.send(kindReply, id, found)
		bufpool.Put(found.data)
	}
}

// send leaves errors to flush, which meets them again.
func (l *link) send(kind int, id uint32, p piece) {
	l.writing.Lock()
	header := l.plain.AvailableBuffer()
	for _, n := range [...]int{kind, int(id), p.offset, p.total, len(p.key), len(p.data)} {
		header = binary.LittleEndian.AppendUint32(header, uint32(n))
	}
	_, _ = l.plain.Write(append(header, p.key...))
	_, _ = l.plain.Write(p.data)
	l.writing.Unlock()
	select {
	case l.due <- struct{}{}:
	default:
	}
}

func (l *link) flush() {
	for range l.due {
		runtime.Gosched() // others may add to this write
		l.writing.Lock()
		check(errors.Join(l.plain.Flush(), l.cipher.Flush()))
		l.writing.Unlock()
	}
}

func (l *link) receive() (kind int, id uint32, p piece) {
	var header [headerBytes]byte
	_, err := io.ReadFull(l.reader, header[:])
	check(err)
	field := func(i int) int { return int(binary.LittleEndian.Uint32(header[4*i:])) }
	key := make([]byte, field(4))
	_, err = io.ReadFull(l.reader, key)
	check(err)
	p = piece{key: string(key), offset: field(2), total: field(3)}
	if size := field(5); size > 0 {
		p.data = bufpool.Get(size)
		_, err = io.ReadFull(l.reader, p.data)
		check(err)
	}
	return field(0), uint32(field(1)), p
}
