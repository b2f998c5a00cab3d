package httpserver_test

import (
	"bufio"
	"net"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais/internal/httpserver"
)

// pipeListener accepts in-memory connections, whose deadlines follow the clock of testing/synctest.
type pipeListener struct {
	conns chan net.Conn
	once  sync.Once
}

func (l *pipeListener) Accept() (net.Conn, error) {
	if c, ok := <-l.conns; ok {
		return c, nil
	}
	return nil, net.ErrClosed
}

func (l *pipeListener) Close() error {
	l.once.Do(func() { close(l.conns) })
	return nil
}

func (*pipeListener) Addr() net.Addr { return &net.TCPAddr{} }

// inBubble runs a test on a simulated clock.
func inBubble(t *testing.T, test func(*testing.T)) {
	t.Helper()
	// The first reply of a process starts fasthttp's endless Date updater, which must stay outside the bubble.
	new(fasthttp.ResponseHeader).Header()
	synctest.Test(t, test)
}

// servePipe runs a server inside a synctest bubble and returns a connection to it.
func servePipe(t *testing.T, change func(*httpserver.Config), h fasthttp.RequestHandler) *client {
	t.Helper()
	t.Cleanup(func() { <-time.After(time.Minute) }) // fasthttp's idle-worker loop ends after its next sleep
	ln := &pipeListener{conns: make(chan net.Conn)}
	serveOn(t, ln, change, h)
	near, far := net.Pipe()
	t.Cleanup(func() { _ = near.Close() })
	ln.conns <- far
	if err := near.SetDeadline(time.Now().Add(time.Second)); err != nil {
		t.Fatal(err)
	}
	return &client{t, near, bufio.NewReader(near)}
}
