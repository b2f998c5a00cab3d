package transport_test

import (
	"bytes"
	"context"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais/internal/bulktls"
	"github.com/ais/ais/internal/sockets"
	"github.com/ais/ais/internal/transport"
)

// overheard is a network that records both directions of the connections that it dials.
type overheard struct {
	sockets.Network
	mu   sync.Mutex
	seen []byte
}

func (o *overheard) Write(p []byte) (int, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.seen = append(o.seen, p...)
	return len(p), nil
}

// take returns what has passed since the last call.
func (o *overheard) take() []byte {
	o.mu.Lock()
	defer o.mu.Unlock()
	seen := o.seen
	o.seen = nil
	return seen
}

func (o *overheard) Dial(ctx context.Context, options net.Dialer, protocol, address string) (net.Conn, error) {
	nc, err := o.Network.Dial(ctx, options, protocol, address)
	return overheardConn{nc, o}, err
}

type overheardConn struct {
	net.Conn
	to *overheard
}

func (c overheardConn) Read(p []byte) (int, error)  { return io.TeeReader(c.Conn, c.to).Read(p) }
func (c overheardConn) Write(p []byte) (int, error) { return io.MultiWriter(c.to, c.Conn).Write(p) }

// One stream follows the switch in both directions.
func TestOnlyMarkedBytesLeaveTLS(t *testing.T) {
	const part = 300 << 10
	hidden, public := bytes.Repeat([]byte("hidden.."), part/8), bytes.Repeat([]byte("public.."), part/8)
	payload, marked := bytes.Join([][]byte{hidden, public, hidden}, nil), transport.Span{From: part, To: 2 * part}
	mux := transport.NewMux()
	mux.Handle("/call", transport.Rule{}, func(context.Context, transport.Peer, []byte) ([]byte, error) { return payload, nil })
	mux.HandleStream("/echo", transport.Rule{}, func(ctx context.Context, _ transport.Peer, s transport.Stream) error {
		for {
			_, got, err := s.Receive(ctx)
			if err == nil {
				err = transport.SendBulk(ctx, s, got)
			}
			if err != nil {
				return err
			}
		}
	})
	var plain atomic.Bool
	n, o, wire := newTLSNetwork(t), options(mux), &overheard{Network: sockets.OS()}
	o.Plain, o.Sockets = plain.Load, wire
	_, host, _ := n.start(t, peer(2, bothRoles), o)
	e, _, _ := n.start(t, peer(1, bothRoles), o)
	ctx, to := t.Context(), transport.Address{Node: 2, Host: host}
	s, err := e.Open(ctx, to, "/echo")
	if err != nil {
		t.Fatal(err)
	}
	check := func(what string, got []byte, err error, visible bool) {
		t.Helper()
		seen := wire.take()
		if err != nil || !bytes.Equal(got, payload) {
			t.Errorf("%s: got %d bytes and %v, want the payload", what, len(got), err)
		}
		if bytes.Contains(seen, hidden[:8]) || bytes.Contains(seen, public[:8]) != visible {
			t.Errorf("%s, plain %v: want the marked bytes visible: %v, and no others", what, plain.Load(), visible)
		}
	}
	for _, on := range []bool{false, true, false} {
		plain.Store(on)
		got, err := e.Call(ctx, to, "/call", nil)
		check("a call", got, err, false)
		got, err = e.Call(transport.WithPlainReply(ctx, marked), to, "/call", nil)
		check("a marked call", got, err, on)
		if err = transport.SendMixed(ctx, s, payload, marked); err == nil {
			_, got, err = s.Receive(ctx)
		}
		check("a marked frame", got, err, on)
	}
	_ = s.Close()
}

// spoiler is a network whose dialed connections change one byte of a run of x, and may break behind it.
type spoiler struct {
	sockets.Network
	intact int  // bytes of the run before the changed one
	breaks bool // so its checksum is never reached
}

func (s spoiler) Dial(ctx context.Context, options net.Dialer, protocol, address string) (net.Conn, error) {
	nc, err := s.Network.Dial(ctx, options, protocol, address)
	return &spoiledConn{Conn: nc, spoiler: s}, err
}

type spoiledConn struct {
	net.Conn
	spoiler
	seen int // a few are in TLS records
}

func (c *spoiledConn) Read(p []byte) (int, error) {
	if c.breaks && c.seen > c.intact {
		return 0, io.EOF
	}
	n, err := c.Conn.Read(p[:min(len(p), 1000)])
	for i := range n {
		if p[i] != 'x' {
			continue
		}
		if c.seen++; c.seen == c.intact+1 {
			p[i] = 'y'
		}
	}
	return n, err
}

// A gateway passes each byte on at once, and continues from another node behind the last one.
func TestAForwardedReplyYieldsOnlyVerifiedBytes(t *testing.T) {
	object := bytes.Repeat([]byte("x"), 1<<20)
	mux := transport.NewMux()
	mux.HandleHTTP("/object", transport.Rule{}, func(ctx *fasthttp.RequestCtx, _ transport.Peer) {
		ctx.Response.SetBodyStream(&plainObject{Reader: bytes.NewReader(object)}, len(object))
	})
	for _, wire := range []spoiler{{intact: 300 << 10}, {intact: 300 << 10, breaks: true}, {intact: 2 * len(object)}} {
		for _, step := range []int{100, 100 << 10, len(object)} {
			n, o := newTLSNetwork(t), options(mux)
			wire.Network = sockets.OS()
			o.Plain, o.Sockets = func() bool { return true }, wire
			_, host, _ := n.start(t, peer(2, bothRoles), o)
			e, _, _ := n.start(t, peer(1, bothRoles), o)
			var req fasthttp.Request
			req.SetRequestURI("/object")
			resp := fasthttp.Response{StreamBody: true}
			if err := e.Do(t.Context(), transport.Address{Node: 2, Host: host}, &req, &resp); err != nil {
				t.Fatal(err)
			}
			var got bytes.Buffer
			_, err := io.CopyBuffer(struct{ io.Writer }{&got}, resp.BodyStream(), make([]byte, step))
			_ = resp.CloseBodyStream()
			want := len(object)
			if wire.intact < want {
				want = bulktls.GatherBytes // the piece before the damage
			}
			if !bytes.Equal(got.Bytes(), object[:want]) || (err == nil) != (want == len(object)) {
				t.Errorf("%+v, reads of %d: got %d bytes and %v, want %d intact ones", wire, step, got.Len(), err, want)
			}
		}
	}
}

// plainObject is the body of a reply, of which all is plain.
type plainObject struct {
	*bytes.Reader
	plain io.Writer
}

func (*plainObject) SupportsBodyWriteTo() bool { return true }

func (o *plainObject) Divert(plain io.Writer) bool {
	o.plain = plain
	return true
}

func (o *plainObject) WriteTo(io.Writer) (int64, error) { return o.Reader.WriteTo(o.plain) }
