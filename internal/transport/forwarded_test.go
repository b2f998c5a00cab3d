package transport_test

import (
	"io"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais/internal/transport"
	"github.com/ais/ais/internal/transport/transporttest"
	"github.com/valyala/fasthttp"
)

// startGet forwards a GET and leaves the body of the reply unread.
func startGet(t *testing.T, e *transport.Endpoint, host string) (*fasthttp.Response, error) {
	var req fasthttp.Request
	req.Header.SetRequestURI("/b/o")
	resp := &fasthttp.Response{StreamBody: true}
	t.Cleanup(func() { _ = resp.CloseBodyStream() })
	return resp, e.Do(t.Context(), transport.Address{Host: host}, &req, resp)
}

type endlessBody struct{}

func (endlessBody) Read(p []byte) (int, error) { return len(p), nil }

func endlessMux(rule transport.Rule) *transport.Mux {
	mux := echoMux()
	mux.HandleHTTP("/", rule, func(ctx *fasthttp.RequestCtx, _ transport.Peer) { ctx.SetBodyStream(endlessBody{}, 1<<40) })
	return mux
}

func TestPausedReplyContinues(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := &memoryNetwork{memory: transporttest.NewMemory()}
		_, host, _ := n.start(t, peer(2, bothRoles), options(endlessMux(transport.Rule{})))
		a, _, _ := n.start(t, peer(1, bothRoles), options(nil))
		resp, err := startGet(t, a, host)
		if err != nil {
			t.Fatal(err)
		}
		<-time.After(time.Hour)
		if n, err := io.CopyN(io.Discard, resp.BodyStream(), 32<<20); err != nil {
			t.Errorf("after a pause: %v after %d bytes", err, n)
		}
	})
}

// The kernel would end a paused reply after TCP_USER_TIMEOUT, which is too long for a test to wait.
func TestForwardedReplyHasNoUserTimeout(t *testing.T) {
	n, mux := newTLSNetwork(t), transport.NewMux()
	mux.HandleHTTP("/", transport.Rule{}, func(ctx *fasthttp.RequestCtx, _ transport.Peer) {
		if ms, err := transport.UserTimeoutForTest(ctx.Conn()); ms != 0 || err != nil {
			t.Errorf("TCP_USER_TIMEOUT: got %d ms, %v, want none", ms, err)
		}
	})
	_, host, _ := n.start(t, peer(2, bothRoles), options(mux))
	a, _, _ := n.start(t, peer(1, bothRoles), options(nil))
	if _, err := startGet(t, a, host); err != nil {
		t.Fatal(err)
	}
}
