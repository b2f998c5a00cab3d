package proxy

import (
	"io"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais/internal/httpserver"
	"github.com/ais/ais/internal/transport"
)

// headerLocate tells the serving node that the gateway can read coded sets itself. The bytes of an erasure-coded object
// then cross the network once, from the holder of the shard to the gateway.
const headerLocate = "Ais-Locate"

// offerLocate sets or removes headerLocate.
func (p *passage) offerLocate(h *fasthttp.RequestHeader) {
	if p.g.config.OpenLocated != nil && p.ctx.IsGet() && !p.locateFailed && !p.g.hasDeputy() {
		h.Set(headerLocate, "1")
	} else {
		h.Del(headerLocate)
	}
}

// hasDeputy reports whether this node has withdrawn from service. Its disks may hang, so it must not read its own shards.
func (g *Gateway) hasDeputy() bool {
	if g.config.Deputy == nil {
		return false
	}
	_, ok := g.config.Deputy()
	return ok
}

// followLocation replaces a body that is a location with the bytes found there. If those cannot be read, it drops the
// reply and reports false. The next attempt then leaves the read, and the wording of its error, to the serving node.
func (p *passage) followLocation(r *reply) bool {
	h := &r.resp.Header
	if len(h.Peek(httpserver.HeaderLocated)) == 0 {
		return true
	}
	if h.Del(httpserver.HeaderLocated); h.StatusCode()/100 != 2 || p.g.config.OpenLocated == nil {
		return true
	}
	located, err := io.ReadAll(io.LimitReader(r.resp.BodyStream(), transport.ShortBytesMax))
	var body io.ReadCloser
	var size int64
	if err == nil {
		body, size, err = p.g.config.OpenLocated(located)
	}
	if err != nil {
		p.g.config.Log.Debug("cannot read an object from its shards", "err", err)
		p.locateFailed = true
		r.drop()
		return false
	}
	r.resp.SetBodyStream(body, int(size)) // closes the previous stream
	r.located, _ = body.(io.WriterTo)
	p.g.metrics.located.Inc()
	return true
}

// Push implements httpserver.Pusher for bytes from shards. If those fail, the next Read continues from another node.
func (d *download) Push(w io.Writer) (int64, error) {
	r := d.source
	if r.located == nil {
		return 0, nil
	}
	client := watchedWriter{Writer: w}
	n, err := r.located.WriteTo(&client)
	if r.left -= int(n); err != nil && client.err == nil {
		r.resp.SetBodyStream(failedReader{err}, r.resp.Header.ContentLength()) // closes the previous stream
	}
	return n, client.err
}

// watchedWriter remembers whether it has failed.
type watchedWriter struct {
	io.Writer
	err error
}

func (w *watchedWriter) Write(p []byte) (n int, err error) {
	n, w.err = w.Writer.Write(p)
	return n, w.err
}

type failedReader struct{ err error }

func (r failedReader) Read([]byte) (int, error) { return 0, r.err }
