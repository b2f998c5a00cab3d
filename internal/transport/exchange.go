package transport

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/bufpool"
	"github.com/ais/ais/internal/bulktls"
)

// interrupter is a request body whose Read can be ended from another goroutine. Reads fail until resume is called.
type interrupter interface{ Interrupt() (resume func()) }

// exchange sends a request and reads the header of the answer, which may come before all of the body
// is sent; good says that the connection can be used again.
func (l *lease) exchange(req *fasthttp.Request, resp *fasthttp.Response) (good bool, err error) {
	size := req.Header.ContentLength()
	expect := req.IsBodyStream() && size != 0 && (req.MayContinue() || size >= invitedFrom && l.e.plain.on())
	l.writeHeader(req, expect)
	if !req.IsBodyStream() {
		_, _ = l.writer.Write(req.Body())
		if err := l.writer.Flush(); err != nil {
			_ = l.SetReadDeadline(time.Now().Add(lingerTime))
			if readHeader(l.reader, &resp.Header) != nil { // it may have refused before it had read all
				return false, err
			}
			return false, nil
		}
		return true, readHeader(l.reader, &resp.Header)
	}
	invited := false
	if expect {
		if err := l.writer.Flush(); err != nil {
			return false, err
		}
		if err := resp.Header.Read(l.reader); err != nil {
			return false, unexpected(err)
		}
		if resp.StatusCode() != fasthttp.StatusContinue {
			return true, nil
		}
		invited = string(resp.Header.Peek(headerPlain)) == "1"
	}
	return l.exchangeBody(l.bodyWriter(invited), req.BodyStream(), size, resp)
}

// writeHeader buffers the header of a request. The path gets the prefix of HTTP routes. The writer keeps any error.
func (l *lease) writeHeader(req *fasthttp.Request, expect bool) {
	var h fasthttp.RequestHeader
	copyForwarded(&h, req, expect)
	_ = h.Write(l.writer)
	if h.ContentLength() == -1 {
		_, _ = l.writer.WriteString(chunkLead)
	}
}

// copyForwarded makes h the header with which req travels to the peer.
func copyForwarded(h *fasthttp.RequestHeader, req *fasthttp.Request, expect bool) {
	req.Header.CopyTo(h)
	h.SetRequestURI(httpPrefix + string(req.Header.RequestURI()))
	h.Del("Expect")
	if expect {
		h.Set("Expect", "100-continue")
	}
	h.ResetConnectionClose()
	h.Del("Connection")
	h.SetProtocol("HTTP/1.1")
	h.SetNoDefaultContentType(true)
	if len(h.Host()) == 0 {
		h.SetHost("ais")
	}
	if req.IsBodyStream() {
		h.SetContentLength(max(h.ContentLength(), -1))
	} else if size := len(req.Body()); size > 0 || h.ContentLength() > 0 || h.ContentLength() == -1 {
		h.SetContentLength(size)
	}
}

// exchangeBody sends a body while it waits for the header of the answer.
func (l *lease) exchangeBody(to io.Writer, body io.Reader, size int, resp *fasthttp.Response) (good bool, err error) {
	sent := make(chan error, 1)
	go func() {
		err := sendBody(l.writer, to, &source{body}, size)
		if err != nil {
			l.sendFailed(err)
		}
		sent <- err
	}()
	err = readHeader(l.reader, &resp.Header)
	var sendErr error
	select {
	case sendErr = <-sent:
	default:
		// The answer is here, or there will be none: the rest of the body does not matter. The body is the caller's
		// again once nobody reads it.
		_ = l.SetWriteDeadline(time.Unix(1, 0))
		if b, ok := body.(interrupter); ok {
			defer b.Interrupt()()
		}
		sendErr = <-sent
	}
	if err != nil && sendErr != nil && !isTimeout(sendErr) {
		err = sendErr
	}
	return sendErr == nil, err
}

// sendFailed ends the wait for an answer to a request that will never be complete.
func (l *lease) sendFailed(err error) {
	half, ok := l.Conn.(interface{ CloseWrite() error })
	switch {
	case ok && errors.Is(err, io.ErrUnexpectedEOF) && half.CloseWrite() == nil:
		// The peer's handler sees the truncated body too, and answers.
	case isRefusal(err): // of the body's reader: the peer waits for more, and must not get it
		l.abort()
	default:
		_ = l.SetReadDeadline(time.Now().Add(lingerTime))
	}
}

// sendBody flushes after every read, so that the peer sees a slow client make progress. A negative size means chunked.
// A body of known size is written to w by way of to.
func sendBody(w *bufio.Writer, to io.Writer, body io.Reader, size int) error {
	if size < 0 {
		if _, err := io.Copy(chunkWriter{w}, body); err != nil {
			return err
		}
		_, _ = w.WriteString("\r\n\r\n") // chunkLead was the size of the last chunk
	}
	buf := bufpool.Get(min(max(size, 0), bulktls.GatherBytes))
	defer bufpool.Put(buf)
	for left := size; left > 0; {
		n, err := body.Read(buf[:min(left, len(buf))])
		if _, err := to.Write(buf[:n]); err != nil {
			return err
		}
		if err := w.Flush(); err != nil {
			return err
		}
		if left -= n; left > 0 && err == io.EOF {
			return ais.NounErrorf(ais.Invalid, ais.NounBody, "body of %d bytes: want %d", size-left, size)
		} else if left > 0 && err != nil {
			return err
		}
	}
	return w.Flush()
}

// chunkLead is a leading zero of the next chunk's size, sent ahead. fasthttp takes a connection that ends between two
// chunks for a complete body, and older nodes do not correct that, so the stream never rests there.
const chunkLead = "0"

// chunkWriter sends each Write as one chunk.
type chunkWriter struct{ w *bufio.Writer }

func (c chunkWriter) Write(p []byte) (int, error) {
	_, _ = fmt.Fprintf(c.w, "%x\r\n", len(p))
	_, _ = c.w.Write(p)
	_, _ = c.w.WriteString("\r\n" + chunkLead)
	return len(p), c.w.Flush()
}

// source is a body to be sent. Its errors are the asker's, not the network's: they keep their kind.
type source struct{ io.Reader }

func (s *source) Read(p []byte) (int, error) {
	n, err := s.Reader.Read(p)
	if _, ok := errors.AsType[*ais.Error](err); err != nil && err != io.EOF && !ok {
		err = ais.NounErrorf(ais.Canceled, ais.NounBody, "body: %w", err)
	}
	return n, err
}
