package proxy

import (
	"bytes"
	"context"
	"io"
	"slices"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/httpserver"
)

// stallMax is how long a node may send nothing in the middle of an object before another replica is asked.
const stallMax = 10 * time.Second

// download is an object's body on its way from another node to the client. If that node fails, it continues from
// another replica at the same offset.
type download struct {
	ctx    context.Context // of the request
	p      passage
	source *reply
	size   int
	// resumedAt is the number of bytes that were left at the last resumption, and tries counts those without progress.
	resumedAt, tries int
	stall            *watch // left unused by the last read, or nil
}

func (d *download) Read(b []byte) (int, error) {
	for {
		n, err := d.readSource(b)
		if err == nil || err == io.EOF || d.source.left == 0 || !d.resume() {
			return n, err
		}
		if n > 0 {
			return n, nil
		}
	}
}

func (d *download) readSource(b []byte) (int, error) {
	if d.stall == nil {
		d.stall = d.p.startWatch(d.ctx, d.endStall)
	} else {
		d.stall.restart()
	}
	n, err := d.source.Read(b)
	if unused := d.stall.stop(); unused {
		return n, err
	}
	d.stall = nil
	if n > 0 {
		d.p.g.silences.answered(d.source.from.Node)
	}
	return n, err
}

// endStall ends the source once its node has frozen and was replaced, or after stallMax. The read does not count as
// repeatable, because a node that is stopping may have the only replica.
func (d *download) endStall(reading context.Context) {
	ctx, cancel := context.WithTimeout(reading, stallMax)
	defer cancel()
	d.p.awaitFreeze(ctx, d.source.from, false)
	if reading.Err() == nil {
		d.source.cancel()
	}
}

func (d *download) Close() error { return d.source.Close() }

// resume replaces the source. It reports false if no replica has served the same object within Limits.Hold.
func (d *download) resume() bool {
	p, places := &d.p, d.p.g.config.Places
	if d.tries++; d.source.left != d.resumedAt {
		d.resumedAt, d.tries = d.source.left, 0
	}
	if d.tries > len(places.Copies(p.subject.bucket, p.subject.name)) {
		return false
	}
	var req fasthttp.Request
	p.locateFailed = true
	p.fill(&req, false)
	req.Header.Set(headerPassed, mark{door: p.door, skip: int64(d.size - d.source.left), began: httpserver.Began(p.ctx).Unix()}.String())
	ctx, cancel := context.WithCancel(d.ctx)
	giveUp := time.AfterFunc(p.g.config.Limits.Hold, cancel)
	defer giveUp.Stop()
	for ctx.Err() == nil {
		nodes := slices.Clone(places.Copies(p.subject.bucket, p.subject.name))
		if home, ok := decide(places, &p.subject); ok {
			nodes = append(nodes, home)
		}
		if len(nodes) == 0 {
			break
		}
		first := d.tries % len(nodes)
		if answer, errs := p.race(ctx, slices.Concat(nodes[first:], nodes[:first]), &req); errs == nil {
			next := answer.Value
			next.cancel, next.left = func() { answer.Release(); cancel() }, d.source.left
			if !d.continuedBy(&next.resp.Header) {
				next.drop()
				return false
			}
			d.source.drop()
			d.source = next
			return true
		}
		_ = flow.Sleep(ctx, p.g.config.Limits.Longer)
	}
	cancel()
	return false
}

// continuedBy reports whether a response is the rest of the same range of the same object.
func (d *download) continuedBy(next *fasthttp.ResponseHeader) bool {
	first := &d.source.resp.Header
	for name, value := range first.All() {
		identifies := slices.ContainsFunc([]string{"ETag", "Last-Modified", "Content-Range", "X-Amz-Version-Id"}, func(s string) bool {
			return bytes.EqualFold(name, []byte(s))
		})
		if identifies && !bytes.Equal(value, next.PeekBytes(name)) {
			return false
		}
	}
	return next.StatusCode() == first.StatusCode() && next.ContentLength() == d.source.left
}

// resumable reports whether a response is an object's bytes, identified by an ETag.
func (p *passage) resumable(r *reply) bool {
	h := &r.resp.Header
	return p.ctx.IsGet() && p.anyCopy() && r.left > 0 && h.StatusCode()/100 == 2 && len(h.Peek("ETag"))+len(h.Peek("Etag")) > 0
}
