package iscsi

import (
	"context"
	"encoding/binary"
	"log/slog"
	"net"
	"strings"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/ais/ais"
	"github.com/ais/ais/proxy/block/pdu"
	"github.com/ais/ais/proxy/block/scsi"
	"github.com/ais/ais/proxy/block/scsi/scsitest"
)

const disk = "iqn.2026-01.test:disk"

// directory is a Directory that tests change.
type directory struct {
	mu      sync.Mutex
	targets map[string]Access
	route   func(context.Context) (Route, error)
}

func (d *directory) set(target string, access Access) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.targets[target] = access
}

func (d *directory) Names() (names []string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for name := range d.targets {
		names = append(names, name)
	}
	return names
}

func (d *directory) Access(_ context.Context, target string) (Access, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	access, ok := d.targets[target]
	if !ok {
		return access, ais.Errorf(ais.NotFound, "no such target")
	}
	return access, nil
}

func (d *directory) Route(ctx context.Context, _ string, _ net.Addr) (Route, error) {
	return d.route(ctx)
}

func routeTo(route Route) *directory {
	return &directory{targets: map[string]Access{disk: {}}, route: func(context.Context) (Route, error) { return route, nil }}
}

// gated is a device whose writes wait while its gate is shut.
type gated struct {
	*scsitest.Memory
	mu      sync.Mutex
	gate    chan struct{}
	blocked int
}

func (g *gated) shut() (open func()) {
	g.mu.Lock()
	defer g.mu.Unlock()
	gate := make(chan struct{})
	g.gate = gate
	return func() { close(gate) }
}

// waiting returns the number of writes at the gate, once nothing else can run.
func (g *gated) waiting() int {
	synctest.Wait()
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.blocked
}

func (g *gated) Write(ctx context.Context, offset int64, p []byte) error {
	g.mu.Lock()
	gate := g.gate
	g.blocked++
	g.mu.Unlock()
	defer func() {
		g.mu.Lock()
		defer g.mu.Unlock()
		g.blocked--
	}()
	if gate != nil {
		select {
		case <-gate:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return g.Memory.Write(ctx, offset, p)
}

// fixture is a server with one device, reached through pipes. It runs in a synctest bubble.
type fixture struct {
	*Server
	t         *testing.T
	directory *directory
	device    *gated
	unit      *scsi.Unit
	accepts   chan net.Conn
	closed    chan struct{}
}

func withServer(t *testing.T, test func(*testing.T, *fixture)) {
	synctest.Test(t, func(t *testing.T) {
		f := &fixture{t: t, device: &gated{Memory: scsitest.NewMemory(2<<20, 16<<10)},
			accepts: make(chan net.Conn), closed: make(chan struct{})}
		f.unit = scsi.NewUnit(t.Context(), f.device)
		f.directory = routeTo(Route{Unit: f.unit})
		f.Server = NewServer(Config{Directory: f.directory, Log: slog.New(slog.DiscardHandler), MaxConnections: 3})
		serve(t, f.Server, f)
		test(t, f)
	})
}

func serve(t testing.TB, s *Server, listener net.Listener) {
	stopped := make(chan error)
	go func() { stopped <- s.Serve(t.Context(), listener) }()
	t.Cleanup(func() {
		if err := <-stopped; err != nil || len(s.logins) != 0 || len(s.attached) != 0 {
			t.Errorf("Serve returned %v and left %d logins and %d sessions", err, len(s.logins), len(s.attached))
		}
	})
}

func (f *fixture) Accept() (net.Conn, error) {
	select {
	case conn := <-f.accepts:
		return conn, nil
	case <-f.closed:
		return nil, net.ErrClosed
	}
}
func (f *fixture) Close() error   { close(f.closed); return nil }
func (f *fixture) Addr() net.Addr { return nil }

func (f *fixture) pipe() net.Conn {
	near, far := net.Pipe()
	f.accepts <- far
	return near
}

type message struct {
	pdu.Header
	data []byte
}

// peer is an initiator that sends exactly what a test says.
type peer struct {
	t        *testing.T
	conn     net.Conn
	received chan message // closed with the connection
	cmdSN    uint32
}

// firstCmdSN makes command numbers wrap around in most tests.
const firstCmdSN = 1<<32 - 2

func (f *fixture) connect() *peer {
	p := &peer{t: f.t, conn: f.pipe(), received: make(chan message, 256), cmdSN: firstCmdSN}
	go func() {
		defer close(p.received)
		r := pdu.Reader{From: p.conn, MaxData: largestLength}
		for {
			var m message
			err := r.ReadHeader(&m.Header)
			if err == nil {
				m.data, err = r.Data(&m.Header)
			}
			if err != nil {
				return
			}
			p.received <- m
		}
	}()
	return p
}

// session returns a peer that is logged in to the disk.
func (f *fixture) session(name string, pairs ...string) *peer {
	f.t.Helper()
	p := f.connect()
	p.startLogin(name, pairs...)
	p.loginStatus(0)
	return p
}

// The second byte of login requests.
const (
	securityToOperational = pdu.Transit | stageOperational
	operationalToFull     = pdu.Transit | stageOperational<<2 | stageFullFeature
)

func text(pairs ...string) []byte { return []byte(strings.Join(pairs, "\x00") + "\x00") }

func loginRequest(flags byte) pdu.Header {
	h := pdu.New(pdu.LoginRequest|pdu.Immediate, flags, 0)
	h.Set(pdu.CmdSN, firstCmdSN)
	return h
}

func (p *peer) startLogin(name string, pairs ...string) {
	p.send(loginRequest(operationalToFull), text(append(pairs, "InitiatorName="+name, "TargetName="+disk)...))
}

func (p *peer) loginStatus(want uint16) pdu.Text {
	p.t.Helper()
	m := p.next(pdu.LoginResponse)
	answer, err := pdu.ParseText(m.data)
	if got := binary.BigEndian.Uint16(m.Header[36:]); got != want || err != nil {
		p.t.Fatalf("got login status %#04x (%v), want %#04x", got, err, want)
	}
	if want != 0 {
		p.ended()
	}
	return answer
}

// send ignores errors: tests look at what comes back.
func (p *peer) send(h pdu.Header, data []byte) {
	w := pdu.Writer{To: p.conn}
	w.Add(&h, data)
	_ = w.Flush()
}

// request sends a PDU with the next command number.
func (p *peer) request(h pdu.Header, data []byte) {
	h.Set(pdu.CmdSN, p.cmdSN)
	if !h.Immediate() {
		p.cmdSN++
	}
	p.send(h, data)
}

func (p *peer) next(want pdu.Opcode) message {
	p.t.Helper()
	m, ok := <-p.received
	if !ok || m.Opcode() != want {
		p.t.Fatalf("got % x (connected: %t), want opcode %#02x", m.Header, ok, want)
	}
	return m
}

// good expects GOOD status for a task.
func (p *peer) good(tag uint32) message {
	p.t.Helper()
	m := p.next(pdu.Response)
	if m.Header[3] != 0 || m.Get(pdu.TaskTag) != tag {
		p.t.Fatalf("got status %d with sense % x for task %d, want GOOD for task %d", m.Header[3], m.data, m.Get(pdu.TaskTag), tag)
	}
	return m
}

// silent checks that the connection is open and that the server has nothing to say.
func (p *peer) silent() {
	p.t.Helper()
	synctest.Wait()
	select {
	case m, ok := <-p.received:
		p.t.Fatalf("got % x (connected: %t), want nothing", m.Header, ok)
	default:
	}
}

// ended checks that the server has closed the connection, without waiting for a timeout.
func (p *peer) ended() {
	p.t.Helper()
	synctest.Wait()
	select {
	case m, ok := <-p.received:
		if ok {
			p.t.Fatalf("got % x, want the end of the connection", m.Header)
		}
	default:
		p.t.Fatal("the connection is still open")
	}
}

// transfer returns a READ (10) or WRITE (10) for a length in bytes at the start of the disk.
func transfer(direction byte, tag uint32, length int) pdu.Header {
	h := pdu.New(pdu.Command, pdu.Final|direction, tag)
	h.Set(pdu.ExpectedLength, uint32(length))
	h[32] = 0x28
	if direction == pdu.Writes {
		h[32] = 0x2a
	}
	binary.BigEndian.PutUint16(h[39:], uint16(length/scsi.BlockSize))
	return h
}

func testUnitReady(tag uint32) pdu.Header { return pdu.New(pdu.Command, pdu.Final, tag) }

func dataFor(r2t message) pdu.Header {
	h := pdu.New(pdu.DataOut, pdu.Final, r2t.Get(pdu.TaskTag))
	h.Set(pdu.TransferTag, r2t.Get(pdu.TransferTag))
	h.Set(pdu.BufferOffset, r2t.Get(pdu.BufferOffset))
	return h
}

func taskRequest(function byte, referenced uint32) pdu.Header {
	h := pdu.New(pdu.TaskRequest|pdu.Immediate, pdu.Final|function, 1000)
	h.Set(pdu.ReferencedTag, referenced)
	return h
}

func textRequest(transferTag uint32) pdu.Header {
	return with(pdu.New(pdu.TextRequest, pdu.Final, 1), pdu.TransferTag, transferTag)
}

func with(h pdu.Header, f pdu.Field, value uint32) pdu.Header {
	h.Set(f, value)
	return h
}
