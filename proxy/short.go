package proxy

import (
	"context"
	"io"
	"path"
	"sync/atomic"
	"time"

	"github.com/valyala/fasthttp"
	"github.com/zeebo/xxh3"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/bufpool"
	"github.com/ais/ais/internal/syntax"
	"github.com/ais/ais/internal/transport"
)

// smallBodyWait is how long the gateway waits for the rest of a small body. A slower client's body is streamed, so that
// the home's refusal does not wait for it.
const smallBodyWait = 20 * time.Millisecond

// isShort reports whether a request without a streamed body may go through Config.DoShort: it is a read, or has a short
// reply. A copy and a POST can stream their replies, and a customer key must not stay in shared buffers.
func (g *Gateway) isShort(h *fasthttp.RequestHeader) bool {
	return g.config.DoShort != nil && len(h.Peek("X-Amz-Server-Side-Encryption-Customer-Key")) == 0 &&
		(h.IsGet() || h.IsHead() || h.IsDelete() || h.IsPut() && len(h.Peek("X-Amz-Copy-Source")) == 0)
}

// do forwards a request in the cheapest way that suits it.
func (p *passage) do(ctx context.Context, to Home, req *fasthttp.Request, resp *fasthttp.Response) error {
	g := p.g
	if req.IsBodyStream() || !g.isShort(&req.Header) {
		return g.config.Do(ctx, to, req, resp)
	}
	if !req.Header.IsGet() || hasShortRange(&req.Header) {
		return g.config.DoShort(ctx, to, req, resp)
	}
	send, long := g.config.DoShort, g.longReplies.of(&p.subject)
	if long.Load() {
		send = g.config.Do
	}
	err := send(ctx, to, req, resp)
	if err == nil && resp.StatusCode()/100 == 2 {
		size := resp.Header.ContentLength()
		long.Store(size < 0 || size > transport.ShortBytesMax)
	}
	return err
}

func hasShortRange(h *fasthttp.RequestHeader) bool {
	span, kind := syntax.ParseRange(string(h.Peek("Range")), ais.ObjectMax)
	return kind == syntax.RangePart && span.Size <= transport.ShortBytesMax
}

// longReplies predicts whether the reply to a GET is too long for Config.DoShort, which would then send the request twice.
// Objects with the same folder and extension tend to have similar sizes: train/1.jpg predicts train/2.jpg, whatever was
// read in between, such as train/1.json. A wrong prediction or a collision costs only time.
type longReplies [1 << 14]atomic.Bool

// of returns whether the last reply for a similar key was long.
func (l *longReplies) of(s *subject) *atomic.Bool {
	folder, file := path.Split(s.name)
	var hash uint64
	for _, part := range [...]string{s.bucket, folder, path.Ext(file)} {
		hash = 31*hash + xxh3.HashString(part)
	}
	return &l[hash%uint64(len(l))]
}

// smallBody reads the whole body into a buffer from bufpool, so that the request can share a connection with others. It
// returns nil, with the body rewound, if the body is large or slow, or if the client waits for 100 Continue.
func (p *passage) smallBody() []byte {
	if !p.g.isShort(&p.ctx.Request.Header) {
		return nil
	}
	return p.readSmall()
}

// takeCompletion keeps the body of a CompleteMultipartUpload before any home asks for it. The client is kept alive
// only from the end of its body (httpserver.KeepAlive), and it needs that most while there is no home.
func (p *passage) takeCompletion() {
	if !p.subject.atHome || !p.ctx.IsPost() {
		return
	}
	if buf := p.readSmall(); buf != nil {
		bufpool.Put(buf)
		p.client.body.Replay()
	}
}

// readSmall is smallBody for any method.
func (p *passage) readSmall() []byte {
	size := p.client.body.Size()
	if !p.keepsAll() || size > transport.ShortBytesMax {
		return nil
	}
	buf := bufpool.Get(int(size))
	if !p.readPromptly(buf) {
		bufpool.Put(buf)
		p.client.body.Replay()
		return nil
	}
	return buf
}

// bodyBegins reports whether the client is sending a kept body. Many clients write it a moment after the header.
func (p *passage) bodyBegins() bool {
	body := p.client.body
	if !body.Arrived() && body.Size() > transport.ShortBytesMax { // readSmall has waited for a shorter one
		p.readPromptly(make([]byte, 1))
		body.Replay()
	}
	return body.Arrived()
}

// readPromptly fills buf from the body, unless that takes longer than smallBodyWait or needs a 100 Continue.
func (p *passage) readPromptly(buf []byte) bool {
	body := p.client.body
	if !body.Arrived() && len(p.ctx.Request.Header.Peek("Expect")) > 0 {
		return false
	}
	resume := make(chan func(), 1)
	timer := time.AfterFunc(smallBodyWait, func() { resume <- body.Interrupt() })
	_, err := io.ReadFull(body, buf)
	if !timer.Stop() {
		(<-resume)()
	}
	return err == nil
}
