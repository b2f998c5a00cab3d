package transport

import (
	"bufio"
	"context"
	"errors"
	"io"
	"net/http/httputil"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/bulktls"
	"github.com/valyala/fasthttp"
)

func (e *Endpoint) Do(ctx context.Context, to Address, req *fasthttp.Request, resp *fasthttp.Response) error {
	if err := checkPath(req.Header.RequestURI()); err != nil {
		return err
	}
	l, err := e.borrow(ctx, errand{to: to, passed: true})
	if err != nil {
		return err
	}
	if m, ok := l.Conn.(*bulktls.Mixed); ok {
		m.VerifyFirst() // the caller passes the reply on while it arrives
	}
	good, err := l.exchange(req, resp)
	if err != nil {
		l.giveBack(false)
		return networkError(ctx, to, err)
	}
	if len(resp.Header.Peek(headerError)) > 0 {
		return l.refusedPass(resp, good)
	}
	if err := l.attachBody(req, resp, good); err != nil {
		return networkError(ctx, to, err)
	}
	return nil
}

// refusedPass reads the error with which the peer's transport, not its handler, answered.
func (l *lease) refusedPass(resp *fasthttp.Response, good bool) error {
	size := resp.Header.ContentLength()
	if size < 0 || size > 2*wireMessageMost {
		l.giveBack(false)
		return ais.Errorf(ais.Unavailable, "%s: status %d", l.what.to, resp.StatusCode())
	}
	body := make([]byte, size)
	_ = l.SetReadDeadline(time.Now().Add(lingerTime)) // an interrupted send has left it in the past
	_, err := io.ReadFull(l.reader, body)
	l.giveBack(good && err == nil && !resp.Header.ConnectionClose())
	if err != nil {
		return ais.Errorf(ais.Unavailable, "%s: %w", l.what.to, unexpected(err))
	}
	if resp.StatusCode() == fasthttp.StatusTooManyRequests {
		return busy(l.what.to)
	}
	return refusal(body)
}

// attachBody gives resp its body: a stream that holds the lease, or all of it.
func (l *lease) attachBody(req *fasthttp.Request, resp *fasthttp.Response, good bool) error {
	size := resp.Header.ContentLength()
	b := &replyBody{lease: l, good: good && !resp.Header.ConnectionClose()}
	switch s := resp.StatusCode(); {
	case req.Header.IsHead() || s == fasthttp.StatusNoContent || s == fasthttp.StatusNotModified:
		resp.SkipBody = true
		return b.whole()
	case size >= 0:
		b.body = &sized{r: l.reader, left: int64(size)}
	case size == -1:
		b.body = &trailed{Reader: httputil.NewChunkedReader(l.reader), after: l.reader}
	default:
		b.body, b.good = l.reader, false // to the end of the connection
	}
	if resp.StreamBody {
		resp.SetBodyStream(b, size)
		return nil
	}
	body, err := io.ReadAll(io.LimitReader(b, int64(l.e.config.ReplyBytes)+1))
	_ = b.Close()
	if err == nil && len(body) > l.e.config.ReplyBytes {
		err = ais.Errorf(ais.Exhausted, "%s: a reply of more than %d bytes", l.what.to, l.e.config.ReplyBytes)
	}
	if err != nil {
		return err
	}
	resp.SetBodyRaw(body)
	return nil
}

// replyBody is the body of a reply; closing it gives the connection back.
type replyBody struct {
	*lease
	body io.Reader
	good bool // the connection can be used again once the body is read
	done bool // to its end
	once sync.Once
}

func (b *replyBody) Read(p []byte) (int, error) {
	if b.done {
		return 0, io.EOF
	}
	_ = b.SetReadDeadline(time.Now().Add(b.e.config.StallTimeout))
	if b.ctx.Err() != nil { // the deadline above may have undone that of abort
		return 0, contextError(b.ctx, b.what.to.String())
	}
	n, err := b.body.Read(p)
	if err == io.EOF {
		b.done = true
	} else if err != nil {
		err = networkError(b.ctx, b.what.to, err)
	}
	return n, err
}

func (b *replyBody) Close() error {
	b.once.Do(func() { b.giveBack(b.good && b.done) })
	return nil
}

func (b *replyBody) whole() error {
	b.done = true
	return b.Close()
}

// sized is a body of known length; an end before it is no end.
type sized struct {
	r    io.Reader
	left int64
}

func (s *sized) Read(p []byte) (int, error) {
	if s.left == 0 {
		return 0, io.EOF
	}
	n, err := s.r.Read(p[:min(int64(len(p)), s.left)])
	s.left -= int64(n)
	switch {
	case s.left == 0:
		return n, io.EOF
	case err != nil:
		return n, unexpected(err)
	}
	return n, nil
}

// trailed is a chunked body. Behind its last chunk come trailers, which nobody wants, and an empty line.
type trailed struct {
	io.Reader
	after *bufio.Reader
}

// trailersMost bounds the trailers.
const trailersMost = 16

func (t *trailed) Read(p []byte) (int, error) {
	n, err := t.Reader.Read(p)
	if err != io.EOF {
		return n, err
	}
	for range trailersMost {
		line, err := t.after.ReadSlice('\n')
		if err != nil {
			return n, unexpected(err)
		}
		if len(line) <= 2 {
			return n, io.EOF
		}
	}
	return n, errors.New("too many trailers")
}
