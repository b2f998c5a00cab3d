package transport

import (
	"bufio"
	"context"
	"errors"
	"io"
	"net"
	"sync"
	"sync/atomic"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/bufpool"
)

// idleWorkersMax is how many workers of a trunk wait for a request. Each holds about 60 KiB.
const idleWorkersMax = 32

// acceptTrunk answers a request to turn the connection into a trunk.
func (s *server) acceptTrunk(ctx *fasthttp.RequestCtx, c *accepted) {
	var err error
	if s.admit != nil {
		err = s.admit(c.peer)
	}
	h := &ctx.Request.Header
	if err == nil && (c.worker != nil || !h.IsPost() || string(h.Peek("Upgrade")) != trunkToken || h.ContentLength() > 0) {
		err = ais.Errorf(ais.Invalid, "%s: want POST with Upgrade: %s", trunkPath, trunkToken)
	}
	if err != nil {
		refuse(&ctx.Response, err)
		return
	}
	c.upgraded = &upgrade{}
	ctx.HijackSetNoResponse(true)
	ctx.Hijack(func(nc net.Conn) { c.hijacked <- nc })
}

// trunkServer is the accepting end of a trunk. It hands each request to a worker, which the HTTP server sees as a
// connection of its own, so admission, rules and handlers are the same as without a trunk.
type trunkServer struct {
	server  *server
	conn    *accepted
	out     *outbox
	workers sync.WaitGroup

	mu      sync.Mutex     // guards what follows; taken before outbox.mu
	idle    []*trunkWorker // the last one used is last
	busy    int
	closing bool
}

// serveTrunk serves a connection that fasthttp has let go of, and returns when its handlers have.
func (s *server) serveTrunk(c *accepted, nc net.Conn) {
	t := &trunkServer{server: s, conn: c, out: newOutbox()}
	if c.SetDeadline(time.Time{}) != nil {
		return
	}
	if _, err := io.WriteString(c, "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: "+trunkToken+"\r\n\r\n"); err != nil {
		return
	}
	done := make(chan struct{})
	var writing sync.WaitGroup
	writing.Go(func() { t.out.run(c.Conn, s.config.StallTimeout, done) })
	stop := context.AfterFunc(s.streams, t.close)
	defer stop()
	for r := bufio.NewReaderSize(nc, streamBuffer); ; {
		m, err := readMessage(r)
		if err != nil || m.kind != kindRequest {
			break
		}
		t.dispatch(m)
	}
	cut(c.Conn)
	t.close()
	t.workers.Wait()
	close(done)
	writing.Wait()
}

// close declines further requests. The peer closes the connection when it has the replies to the earlier ones.
func (t *trunkServer) close() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.closing = true
	for _, w := range t.idle {
		close(w.next)
	}
	t.idle = nil
	t.out.put(kindClosing, 0)
	t.expectEnd()
}

// expectEnd bounds the wait for a peer that does not close a finished trunk. t.mu is held.
func (t *trunkServer) expectEnd() {
	if t.closing && t.busy == 0 {
		_ = t.conn.SetReadDeadline(time.Now().Add(lingerTime))
	}
}

func (t *trunkServer) dispatch(m message) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.closing || t.busy >= trunkPending || t.out.full() {
		t.out.put(kindDeclined, m.id)
		bufpool.Put(m.body)
		return
	}
	t.busy++
	if n := len(t.idle); n > 0 {
		t.idle[n-1].next <- m
		t.idle = t.idle[:n-1]
		return
	}
	w := &trunkWorker{Conn: t.conn.Conn, trunk: t, next: make(chan message, 1)}
	w.begin(m)
	t.workers.Go(w.run)
}

// finished queues a reply, and reports whether the worker is to wait for another request.
func (t *trunkServer) finished(w *trunkWorker, kind messageKind, again bool) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.out.put(kind, w.request.id, w.reply)
	t.busy--
	t.expectEnd()
	if again = again && !t.closing && len(t.idle) < idleWorkersMax; again {
		t.idle = append(t.idle, w)
	}
	return again
}

// trunkWorker is a connection that reads one request of a trunk after another, and collects the replies.
type trunkWorker struct {
	net.Conn // only for its addresses
	trunk    *trunkServer
	next     chan message
	closed   atomic.Bool

	serving bool
	request message
	unread  []byte
	reply   []byte // from bufpool
	tooLong bool
}

func (w *trunkWorker) run() {
	c := &accepted{Conn: w, server: w.trunk.server, peer: w.trunk.conn.peer, worker: w}
	_ = c.server.http.ServeConn(c) // a failure shows as a missing or truncated reply
	c.freeSlot()
	if w.serving {
		w.finish(false)
	}
}

func (w *trunkWorker) begin(m message) { w.serving, w.request, w.unread = true, m, m.body }

func (w *trunkWorker) finish(again bool) bool {
	kind := kindReply
	if w.tooLong {
		kind, w.reply = kindTooLong, w.reply[:0]
	}
	again = w.trunk.finished(w, kind, again)
	bufpool.Put(w.request.body)
	bufpool.Put(w.reply)
	w.serving, w.request, w.unread, w.reply, w.tooLong = false, message{}, nil, nil, false
	return again
}

// Read returns the request. A read past its end means that the reply is complete, and waits for the next request.
func (w *trunkWorker) Read(p []byte) (int, error) {
	for len(w.unread) == 0 {
		if len(w.reply) == 0 || !w.finish(true) {
			return 0, io.EOF
		}
		m, ok := <-w.next
		if !ok {
			return 0, io.EOF
		}
		w.begin(m)
	}
	n := copy(p, w.unread)
	w.unread = w.unread[n:]
	return n, nil
}

func (w *trunkWorker) Write(p []byte) (int, error) {
	if w.closed.Load() {
		return 0, net.ErrClosed
	}
	size := len(w.reply) + len(p)
	if size > messageMax {
		return 0, errors.New("the reply is too long for a trunk")
	}
	if size > cap(w.reply) {
		grown := append(bufpool.Get(size)[:0], w.reply...)
		bufpool.Put(w.reply)
		w.reply = grown
	}
	w.reply = append(w.reply, p...)
	return len(p), nil
}

// dropLong discards the reply to a GET if it may not fit, before any of its body is read.
func (w *trunkWorker) dropLong(ctx *fasthttp.RequestCtx) {
	size := ctx.Response.Header.ContentLength()
	if !ctx.Response.IsBodyStream() {
		size = len(ctx.Response.Body())
	}
	if w.tooLong = ctx.IsGet() && (size < 0 || size > ShortBytesMax); w.tooLong {
		ctx.Response.ResetBody()
		ctx.Response.Header.SetContentLength(0)
	}
}

// Close fails the current request, and ends the worker.
func (w *trunkWorker) Close() error {
	w.closed.Store(true)
	return nil
}

func (*trunkWorker) SetDeadline(time.Time) error      { return nil }
func (*trunkWorker) SetReadDeadline(time.Time) error  { return nil }
func (*trunkWorker) SetWriteDeadline(time.Time) error { return nil }
