package httpserver

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"net"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/trace"
	"github.com/valyala/fasthttp"
)

// SendObject makes size bytes of an object from offset on the body of the reply, sets Content-Length,
// and closes r whatever becomes of the reply. Status and the other headers are the handler's.
//
// The header leaves with the first bytes of the object. If the store fails before there were any, the
// client gets an error in its dialect instead; later, the connection is cut, so that a short body
// never looks whole.
func SendObject(ctx *fasthttp.RequestCtx, r ais.ObjectReader, offset, size int64) {
	if r, ok := ctx.UserValue(resumptionKey{}).(Resumption); ok && r.Skip <= size {
		offset, size = offset+r.Skip, size-r.Skip
	}
	if sendLocated(ctx, r, offset, size) {
		return
	}
	var s *sendStream
	c, _ := ctx.Conn().(*conn)
	if c != nil && c.send.object == nil {
		s = &c.send
	} else {
		s = new(sendStream)
	}
	*s = sendStream{conn: c, ctx: ctx, object: r, offset: offset, size: size}
	ctx.Response.SetBodyStream(s, int(size))
}

// sendStream is the body of a reply that is an object.
type sendStream struct {
	conn   *conn     // nil where the request did not come through a Server
	plain  io.Writer // see Divert
	ctx    *fasthttp.RequestCtx
	object ais.ObjectReader
	offset int64
	size   int64
	out    socketWriter // is a field so that a reply allocates none
}

// Read is not used: fasthttp prefers WriteTo.
func (s *sendStream) Read([]byte) (int, error) {
	return 0, errors.New("front: an object is sent by WriteTo only")
}

func (s *sendStream) Close() error {
	if s.object == nil {
		return nil
	}
	err := errors.Join(s.conn.sendHeld(), s.object.Close())
	s.object, s.ctx = nil, nil
	return err
}

// SupportsBodyWriteTo tells fasthttp that WriteTo may take the place of Read.
func (s *sendStream) SupportsBodyWriteTo() bool { return true }

func (s *sendStream) WriteTo(w io.Writer) (int64, error) {
	if s.conn == nil || !s.conn.held.exists() {
		if s.plain != nil {
			w = s.plain
		}
		if err := s.writeObject(s.ctx, w); err != nil {
			return 0, err
		}
		return s.size, nil
	}
	s.out = s.conn.bodyWriter()
	err := s.writeObject(s.conn.server.base, &s.out)
	s.conn.enter(waitNothing)
	if err != nil {
		return 0, s.failed(&s.out, err)
	}
	if s.out.bare {
		s.conn.request.SentBytes += s.size
	}
	return s.size, s.out.sendHeader()
}

func (s *sendStream) writeObject(ctx context.Context, w io.Writer) error {
	if p := s.object.Inline(); p != nil {
		_, err := w.Write(p[s.offset : s.offset+s.size])
		return err
	}
	return s.object.WriteRange(ctx, w, s.offset, s.size)
}

// failed ends a reply that the store could not give. A client that went away is nobody's news.
func (s *sendStream) failed(out *socketWriter, err error) error {
	c := s.conn
	begun := !out.header.exists()
	out.dropHeader()
	if out.err != nil {
		return out.err
	}
	kind := ais.KindOf(err)
	refused := kind == ais.Invalid && !begun // content that cannot be decoded, such as a member of a zip
	if kind != ais.Canceled && !isNetError(err) && !refused {
		c.request.Fail(trace.FailureOf(err))
		c.server.log.Error("send object", slog.String("request", string(c.request.ID[:])),
			slog.String("name", s.object.Object().Name), slog.String("kind", kind.String()), slog.Any("error", err))
	}
	if begun {
		return err
	}
	status, message := fasthttp.StatusInternalServerError, "the object could not be read"
	if kind == ais.Unavailable {
		status = fasthttp.StatusServiceUnavailable
	} else if refused {
		status, message = fasthttp.StatusBadRequest, err.Error()
	}
	c.request.Answer(status)
	var reply fasthttp.Response
	c.server.errorReply(&reply, c, status, message)
	reply.SetConnectionClose()
	_, _ = reply.WriteTo(c) // the connection ends either way
	return err
}

func isNetError(err error) bool {
	_, ok := errors.AsType[*net.OpError](err)
	return ok
}

var _ fasthttp.BodyWriterTo = (*sendStream)(nil)
