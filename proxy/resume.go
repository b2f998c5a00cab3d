package proxy

import (
	"bytes"
	"context"
	"io"
	"slices"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais/front"
	"github.com/ais/ais/internal/program/flow"
)

// stallMax is how long a node may send nothing in the middle of an object before another replica is asked.
const stallMax = 10 * time.Second

// download is an object's body on its way from another node to the client. If that node fails, it continues from
// another replica at the same offset.
type download struct {
	p      passage
	source *reply
	size   int
	// resumedAt is the number of bytes that were left at the last resumption, and tries counts those without progress.
	resumedAt, tries int
	stall            *time.Timer // ends the source; nil until its first read
}

func (d *download) Read(b []byte) (int, error) {
	for {
		if d.stall == nil {
			d.stall = time.AfterFunc(stallMax, d.source.cancel)
		} else {
			d.stall.Reset(stallMax)
		}
		n, err := d.source.Read(b)
		d.stall.Stop()
		if err == nil || err == io.EOF || d.source.left == 0 || !d.resume() {
			return n, err
		}
		if n > 0 {
			return n, nil
		}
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
	req.Header.Set(headerPassed, mark{door: p.door, skip: int64(d.size - d.source.left), began: front.Began(p.ctx).Unix()}.String())
	ctx, cancel := context.WithCancel(front.Context(p.ctx))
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
			d.source, d.stall = next, nil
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
