package httpserver

import (
	"context"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais/internal/trace"
)

// Turn is the permission to serve one request, from Config.Share.
type Turn interface {
	// Paced reports whether Pace must see all bytes of the request's body and of the reply.
	Paced() bool
	// Pace accounts for n bytes, and waits until they may pass or ctx ends.
	Pace(ctx context.Context, n int)
	// End is called once, when the reply has been sent or the connection has ended.
	End()
}

// pacedBytes is the most that a paced request transfers between two pauses.
const pacedBytes = 64 << 10

// takeTurn waits until the request may be served, or answers it with 503 and returns false.
func (s *Server) takeTurn(ctx *fasthttp.RequestCtx, c *conn) bool {
	turn, err := s.config.Share(ctx, c.request.door == doorAPI, int(s.open.Load()))
	if turn != nil {
		c.request.Waits.Share = time.Since(c.request.Start)
	}
	if err != nil {
		c.request.Fail(trace.Failure{Cause: trace.Limit})
		s.errorReply(&ctx.Response, c, fasthttp.StatusServiceUnavailable, err.Error())
		return false
	}
	c.request.turn, c.request.paced = turn, turn != nil && turn.Paced()
	return true
}

// writePaced is Write for a paced request.
func (c *conn) writePaced(p []byte) (written int, err error) {
	for written < len(p) && err == nil {
		piece := p[written:min(len(p), written+pacedBytes)]
		c.pace(len(piece))
		var n int
		n, err = c.write(piece)
		written += n
	}
	return written, err
}

// readPaced is read for a paced request.
func (b *Body) readPaced(p []byte) (int, error) {
	n, err := b.read(p[:min(len(p), pacedBytes)])
	if n > 0 {
		b.conn.pace(n)
	}
	return n, err
}

// pace waits until n bytes may pass.
func (c *conn) pace(n int) {
	began := time.Now()
	c.request.turn.Pace(c.server.base, n)
	c.request.Waits.Share += time.Since(began)
}
