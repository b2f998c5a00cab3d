package remote

import (
	"bytes"
	"context"
	"crypto/md5"
	"io"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/bufpool"
)

// piece is the body of one request.
type piece struct {
	Content
	tally *tally
	free  func() // of its memory and its room in the flight; called once
}

// streamed reports whether the request itself reads the source.
func (p *piece) streamed() bool {
	_, is := p.Body.(*stream)
	return is
}

// sums is complete once the request has succeeded.
func (p *piece) sums() sums {
	s := p.tally.sums()
	s.checked = p.checked()
	if p.hasMD5() {
		s.etag.Sum = p.MD5
	}
	return s
}

// source cuts the bytes of a transfer into pieces. A piece that is read before its request carries its MD5, and can be
// sent again. That is so for all of a job's, and for those of a client as far as there is room.
type source struct {
	*Transfer
	client *Client
	object *sharedObject // nil for a client's body
	sizes  []int64       // of the pieces that are left, if Size is known
	offset int64
	count  int
	ended  bool
}

func newSource(c *Client, t *Transfer) *source {
	s := &source{Transfer: t, client: c, sizes: t.Parts}
	if t.Parts == nil {
		s.sizes = []int64{t.Size}
	}
	if t.Object != nil {
		s.object = share(t.Object)
	}
	return s
}

// next returns nil after the last piece. There is at least one.
func (s *source) next(ctx context.Context) (*piece, error) {
	switch {
	case s.ended:
		return nil, nil
	case ctx.Err() != nil:
		return nil, s.client.canceled(ctx)
	case s.Size < 0:
		return s.nextUnsized(ctx)
	}
	size := s.sizes[0]
	s.sizes = s.sizes[1:]
	s.ended = len(s.sizes) == 0
	if err := s.Pace(size); err != nil { // before it takes room, and before a connection would stand idle
		return nil, err
	}
	p := &piece{Content: Content{Size: size}}
	if s.Parts == nil {
		p.MD5 = s.MD5
	}
	p.tally = newTally(!p.hasMD5())
	if s.object != nil {
		return s.fromObject(ctx, p)
	}
	return s.fromBody(ctx, p)
}

// fromObject reads a piece into memory, or twice if it is too large for that.
func (s *source) fromObject(ctx context.Context, p *piece) (*piece, error) {
	p.free = s.client.flights.jobs.enter(ctx, p.Size)
	if p.free == nil {
		return nil, s.client.canceled(ctx)
	}
	section := &section{ctx: ctx, object: s.object, start: s.offset, size: p.Size}
	s.offset += p.Size
	body := &watched{ReadSeeker: section, alive: s.Alive}
	if p.Size <= holdMax {
		return s.hold(p, body)
	}
	if _, err := io.Copy(io.MultiWriter(p.tally, s.Hash), body); err != nil {
		p.free()
		return nil, err
	}
	_, _ = section.Seek(0, io.SeekStart) // that cannot fail
	p.MD5 = p.sums().etag.Sum
	p.Body = body
	return p, nil
}

// fromBody waits for room only for a part, because the parts of one body can travel side by side only from memory.
func (s *source) fromBody(ctx context.Context, p *piece) (*piece, error) {
	switch flight := s.client.flights.clients; {
	case p.Size > holdMax, p.Size > smallMax && p.hasMD5():
	case s.Parts == nil:
		p.free = flight.tryEnter(p.Size)
	default:
		p.free = flight.enter(ctx, p.Size)
		if p.free == nil {
			return nil, s.client.canceled(ctx)
		}
	}
	if p.free != nil {
		return s.hold(p, s.Body)
	}
	p.free = func() {}
	p.Body = &stream{Reader: io.TeeReader(s.Body, io.MultiWriter(p.tally, s.Hash))}
	p.trailer = !p.hasMD5() && s.client.dialect.trailers.Load()
	return p, nil
}

// hold reads a piece into memory.
func (s *source) hold(p *piece, from io.Reader) (*piece, error) {
	buffer, leave := bufpool.Get(int(p.Size)), p.free
	p.free = func() {
		bufpool.Put(buffer)
		leave()
	}
	if _, err := io.ReadFull(from, buffer); err != nil {
		p.free()
		return nil, err
	}
	s.fill(p, buffer)
	return p, nil
}

func (s *source) fill(p *piece, content []byte) {
	_, _ = io.MultiWriter(p.tally, s.Hash).Write(content) // hashes do not fail
	p.MD5 = p.sums().etag.Sum
	p.Body = &watched{ReadSeeker: bytes.NewReader(content), alive: s.Alive}
}

// nextUnsized reads up to holdMax bytes of a body of unknown size. It takes room only once they have proved not to be small.
func (s *source) nextUnsized(ctx context.Context) (*piece, error) {
	var buffer bytes.Buffer
	size, err := buffer.ReadFrom(io.LimitReader(s.Body, smallMax+1))
	leave := func() {}
	if err == nil && size > smallMax {
		leave = s.client.flights.clients.enter(ctx, holdMax)
		if leave == nil {
			return nil, s.client.canceled(ctx)
		}
		if s.count > 0 {
			buffer.Grow(holdMax)
		}
		_, err = buffer.ReadFrom(io.LimitReader(s.Body, holdMax-size))
		size = int64(buffer.Len())
	}
	s.ended = size < holdMax
	s.count++
	if err == nil && size > 0 && s.count > ais.PartsMax {
		err = ais.NounErrorf(ais.Invalid, ais.NounSize, "an upload of this size to a remote needs a Content-Length")
	}
	if err != nil || size == 0 && s.count > 1 {
		leave()
		return nil, err
	}
	p := &piece{Content: Content{Size: size}, tally: newTally(true), free: leave}
	s.fill(p, buffer.Bytes())
	return p, nil
}

// ETag reads the Object of a transfer, and returns the ETag that it gets at a store that follows S3.
func (t *Transfer) ETag(ctx context.Context) (ais.ETag, error) {
	s := newSource(nil, t)
	var parts [][md5.Size]byte
	for _, size := range s.sizes {
		sum := md5.New()
		body := &watched{ReadSeeker: &section{ctx: ctx, object: s.object, start: s.offset, size: size}, alive: t.Alive}
		if _, err := io.Copy(sum, body); err != nil {
			return ais.ETag{}, err
		}
		parts = append(parts, [md5.Size]byte(sum.Sum(nil)))
		s.offset += size
	}
	if t.Parts == nil {
		return ais.ETag{Sum: parts[0]}, nil
	}
	return multipartETag(parts), nil
}

// watched calls alive, if that is set, before each read.
type watched struct {
	io.ReadSeeker
	alive func() error
}

func (w *watched) Read(p []byte) (int, error) {
	if w.alive != nil {
		if err := w.alive(); err != nil {
			return 0, err
		}
	}
	return w.ReadSeeker.Read(p)
}
