package proxy

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/httpserver"
)

// TestOverTransport runs the scenarios of this file, which depend on the real network between nodes.

const putLine = "PUT /bbb/n HTTP/1.1\r\nHost: h\r\n"

func replyOn(t *testing.T, conn net.Conn) *http.Response {
	t.Helper()
	t.Cleanup(func() { _ = conn.Close() })
	_ = conn.SetReadDeadline(time.Now().Add(patience))
	resp, err := http.ReadResponse(bufio.NewReader(conn), nil)
	if err != nil {
		t.Fatal(err)
	}
	return resp
}

func refusalNeedsNoBody(t *testing.T) {
	gateway, home, _ := pair(t)
	home.instead(func(ctx *fasthttp.RequestCtx) { ctx.SetStatusCode(403) })
	for _, rest := range []string{
		"Expect: 100-continue\r\nContent-Length: 5\r\n\r\n",
		"Expect: 100-continue\r\nContent-Length: 5000000\r\n\r\n",
		"Expect: 100-continue\r\nTransfer-Encoding: chunked\r\n\r\n",
		"Content-Length: 5\r\n\r\n",
		"Content-Length: 5\r\n\r\nhe",
		"Expect: 100-continue\r\nContent-Length: 500000\r\n\r\n",
		"Content-Length: 500000\r\n\r\n",
		"Content-Length: 500000\r\n\r\nhe",
	} {
		if got := raw(t, gateway.public, putLine+rest).StatusCode; got != 403 {
			t.Errorf("%q: first reply %d, want 403", rest, got)
		}
	}
}

func slowUploadIsRelayed(t *testing.T) {
	gateway, home, _ := pair(t)
	home.instead(func(ctx *fasthttp.RequestCtx) { _, _ = io.CopyN(ctx, httpserver.RequestBody(ctx), 2) })
	for _, rest := range []string{"Content-Length: 5\r\n\r\nhe", "Transfer-Encoding: chunked\r\n\r\n2\r\nhe\r\n"} {
		if got, err := io.ReadAll(raw(t, gateway.public, putLine+rest).Body); string(got) != "he" {
			t.Errorf("%q: the home read %q, %v; want what has been sent so far", rest, got, err)
		}
	}
}

func interruptedUploadIsSentAgain(t *testing.T) {
	gateway, home, _ := pair(t)
	home.instead(func(ctx *fasthttp.RequestCtx) {
		home.instead(nil)
		httpserver.SetFailure(ctx, ais.Errorf(ais.StaleMap, "not now"))
	})
	conn := newest(t, gateway.public, putLine+"Content-Length: 5\r\n\r\nhe")
	eventually(t, "sent again", func() bool { return home.served("") == 2 })
	_, _ = fmt.Fprint(conn, "llo")
	if got := whole(t, replyOn(t, conn)); !strings.Contains(got, `body 5 "hello" <nil>`) {
		t.Errorf("got %s, want the whole body", got)
	}
}

func truncatedUploadIsAnswered(t *testing.T) {
	gateway, home, _ := pair(t)
	home.instead(func(ctx *fasthttp.RequestCtx) {
		if _, err := io.Copy(ctx, httpserver.RequestBody(ctx)); errors.Is(err, io.ErrUnexpectedEOF) {
			ctx.SetStatusCode(418)
		}
	})
	const chunked = "Transfer-Encoding: chunked\r\n\r\n"
	for _, rest := range []string{"Content-Length: 5\r\n\r\nhe", chunked, chunked + "2\r\nhe\r\n", chunked + "zz\r\n"} {
		conn := newest(t, gateway.public, putLine+rest)
		_ = conn.(*net.TCPConn).CloseWrite()
		if got := replyOn(t, conn).StatusCode; got != 418 {
			t.Errorf("%q: got %d, want the home's refusal", rest, got)
		}
	}
}

func eventsAreFlushed(t *testing.T) {
	gateway, home, _ := pair(t)
	stream, events := io.Pipe()
	defer func() { _ = events.Close() }()
	home.instead(func(ctx *fasthttp.RequestCtx) {
		ctx.Response.ImmediateHeaderFlush = true
		ctx.SetBodyStream(stream, -1)
	})
	conn := newest(t, gateway.public, "GET /bbb/n HTTP/1.1\r\nHost: h\r\n\r\n")
	lines := bufio.NewReader(replyOn(t, conn).Body)
	for _, event := range []string{"one\n", "two\n"} {
		_, _ = fmt.Fprint(events, event)
		if got, err := lines.ReadString('\n'); got != event {
			t.Fatalf("got %q, %v, want %q", got, err, event)
		}
	}
	_ = conn.Close()
	eventually(t, "closed at the home", func() bool { _, err := fmt.Fprintln(events); return err != nil })
}

func requestIDAndPanic(t *testing.T) {
	gateway, home, _ := pair(t)
	home.instead(func(*fasthttp.RequestCtx) { panic("a bug") })
	if a := gateway.do("GET", "/bbb/n", ""); a.status != 500 {
		t.Errorf("a panic at the home: got %d, %v, want 500", a.status, a.err)
	}
	home.instead(func(ctx *fasthttp.RequestCtx) {
		ctx.Response.Header.SetBytesV("X-Amz-Request-Id", httpserver.RequestID(ctx))
		ctx.SetBody(httpserver.RequestID(ctx))
		if httpserver.Context(ctx).Done() == nil {
			t.Error("the request's context does not end with the node")
		}
	})
	if a := gateway.do("GET", "/bbb/n", "", headerRequest, "0123456789abcdef"); len(a.body) != 16 || a.body != a.header.Get("X-Amz-Request-Id") {
		t.Errorf("request id: %q at the home, %q at the gateway", a.body, a.header.Get("X-Amz-Request-Id"))
	}
}
