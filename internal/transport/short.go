package transport

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"io"
	"sync"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/bufpool"
)

// CallInto is Call for a reply that is expected to fit into room, where it is read to. A failed call may overwrite room
// too. If room has at most ShortBytesMax, concurrent calls to a peer share one connection, which costs much less CPU.
func (e *Endpoint) CallInto(ctx context.Context, to Address, route string, request, room []byte) ([]byte, error) {
	var t *trunk
	if len(room) <= ShortBytesMax {
		t = e.trunkTo(ctx, to)
	}
	if t == nil || ctx.Err() != nil || checkPath([]byte(route)) != nil {
		return e.call(ctx, to, route, request, readInto(room))
	}
	var header [192]byte
	reply, err := t.exchange(ctx, appendCallHeader(ctx, header[:0], route, len(request)), request)
	if errors.Is(err, errNotTaken) {
		return e.call(ctx, to, route, request, readInto(room))
	}
	if err != nil {
		return nil, networkError(ctx, to, err)
	}
	defer bufpool.Put(reply)
	s := e.takeScratch()
	defer e.scratch.Put(s)
	body, err := s.parse(reply, &s.response)
	switch {
	case err != nil:
		return nil, networkError(ctx, to, err)
	case len(s.response.Peek(headerError)) > 0:
		return nil, refusal(body)
	case s.response.StatusCode() != fasthttp.StatusOK || s.response.ContentLength() != len(body):
		return nil, ais.Errorf(ais.Unavailable, "%s: status %d with %d bytes", to, s.response.StatusCode(), len(body))
	}
	return append(room[:0:len(room)], body...), nil
}

// DoShort is Do for a request whose body is not a stream, and whose reply is expected to be at most ShortBytesMax.
// Concurrent requests to a peer share one connection. If the reply to a GET is longer, the handler runs a second time
// for Do. A longer reply to any other request is an error.
func (e *Endpoint) DoShort(ctx context.Context, to Address, req *fasthttp.Request, resp *fasthttp.Response) error {
	t := e.trunkTo(ctx, to)
	if t == nil || ctx.Err() != nil || req.IsBodyStream() || checkPath(req.Header.RequestURI()) != nil {
		return e.Do(ctx, to, req, resp)
	}
	if err := e.doOn(ctx, t, to, req, resp); !errors.Is(err, errNotTaken) {
		return err
	}
	return e.Do(ctx, to, req, resp)
}

func (e *Endpoint) doOn(ctx context.Context, t *trunk, to Address, req *fasthttp.Request, resp *fasthttp.Response) error {
	what := errand{to: to, passed: true}
	p, err := e.join(what) // counts towards Config.Passing
	if err != nil {
		return err
	}
	defer e.part(what, p)
	s := e.takeScratch()
	defer e.scratch.Put(s)
	copyForwarded(&s.request, req, false)
	reply, err := t.exchange(ctx, s.request.Header(), req.Body())
	if errors.Is(err, errNotTaken) {
		return err
	}
	var body []byte
	if err == nil {
		body, err = s.parse(reply, &resp.Header)
	}
	if err != nil {
		return networkError(ctx, to, err)
	}
	return attachShort(to, req, resp, &shortBody{reply: reply, rest: body})
}

// attachShort gives resp its body, or returns the error with which the peer's transport answered.
func attachShort(to Address, req *fasthttp.Request, resp *fasthttp.Response, b *shortBody) error {
	status, size := resp.StatusCode(), resp.Header.ContentLength()
	var err error
	switch refused := len(resp.Header.Peek(headerError)) > 0; {
	case refused && status == fasthttp.StatusTooManyRequests:
		err = busy(to)
	case refused && req.Header.IsHead():
		err = ais.Errorf(ais.Unavailable, "%s: status %d", to, status)
	case refused:
		err = refusal(b.rest)
	case req.Header.IsHead() || status == fasthttp.StatusNoContent || status == fasthttp.StatusNotModified:
		resp.SkipBody = true
	case size != len(b.rest):
		err = ais.Errorf(ais.Unavailable, "%s: %d bytes of a reply of %d: %w", to, len(b.rest), size, io.ErrUnexpectedEOF)
	case resp.StreamBody:
		resp.SetBodyStream(b, size)
		return nil
	default:
		resp.SetBody(b.rest)
	}
	_ = b.Close()
	return err
}

// shortBody is the body of a reply that came on a trunk.
type shortBody struct {
	reply []byte // from bufpool
	rest  []byte // the part of reply that is still to be read
}

func (b *shortBody) Read(p []byte) (int, error) {
	n := copy(p, b.rest)
	if b.rest = b.rest[n:]; len(b.rest) == 0 {
		return n, io.EOF
	}
	return n, nil
}

func (b *shortBody) Close() error {
	bufpool.Put(b.reply)
	b.reply, b.rest = nil, nil
	return nil
}

// shortScratch is the memory that one short request needs. The endpoint recycles it.
type shortScratch struct {
	request  fasthttp.RequestHeader
	response fasthttp.ResponseHeader
	source   bytes.Reader
	reader   *bufio.Reader
}

type scratchPool struct{ scratch sync.Pool }

func (p *scratchPool) takeScratch() *shortScratch {
	if s, ok := p.scratch.Get().(*shortScratch); ok {
		return s
	}
	return &shortScratch{reader: bufio.NewReaderSize(nil, 1<<10)}
}

// parse reads the header of a reply into h, and returns the body.
func (s *shortScratch) parse(reply []byte, h *fasthttp.ResponseHeader) ([]byte, error) {
	const headerEnd = "\r\n\r\n"
	header, _, ok := bytes.Cut(reply, []byte(headerEnd))
	if !ok {
		return nil, io.ErrUnexpectedEOF
	}
	size := len(header) + len(headerEnd)
	if size > s.reader.Size() {
		s.reader = bufio.NewReaderSize(nil, 2*size)
	}
	s.source.Reset(reply[:size])
	s.reader.Reset(&s.source)
	return reply[size:], unexpected(h.Read(s.reader))
}
