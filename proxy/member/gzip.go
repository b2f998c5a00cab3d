package member

import (
	"bufio"
	"context"
	"io"
	"slices"
	"sync"

	"github.com/klauspost/compress/gzip"

	"github.com/ais/ais"
)

const (
	gzipMagic     = "\x1f\x8b"
	parkedMax     = 4        // inflaters of one shard
	inflaterBytes = 64 << 10 // about
)

// tarGzip reads the whole shard, so that its checksum and its expansion are checked before any member is served.
func (s *scan) tarGzip() error {
	z := newInflater(s.source)
	if err := s.tar(z); err != nil {
		return err
	}
	_, err := io.Copy(io.Discard, z)
	return err
}

// inflater decompresses concatenated gzip streams, and ignores the padding that bsdtar puts behind the last.
type inflater struct {
	source     *source
	compressed *bufio.Reader
	stream     gzip.Reader
	inStream   bool
	at         int64 // bytes returned
}

func newInflater(s *source) *inflater { return &inflater{source: s, compressed: bufio.NewReader(s)} }

func (z *inflater) Read(p []byte) (n int, err error) {
	for n == 0 && err == nil && len(p) > 0 {
		if !z.inStream {
			if magic, _ := z.compressed.Peek(len(gzipMagic)); string(magic) != gzipMagic {
				return 0, io.EOF // the source keeps an error of the store
			}
			if err := z.stream.Reset(z.compressed); err != nil {
				return 0, explain(err)
			}
			z.stream.Multistream(false)
			z.inStream = true
		}
		if n, err = z.stream.Read(p); err == io.EOF {
			z.inStream, err = false, nil
		}
	}
	if z.at += int64(n); explodes(z.at, z.source.at) {
		return 0, errExpansion
	}
	return n, err
}

func (z *inflater) position() int64 { return z.at }

// parkedInflaters keeps the positions of recent reads of a tar.gz. Reading its members in order thus decompresses it
// once, not once for each member.
type parkedInflaters struct {
	mu   sync.Mutex
	idle []*inflater // the oldest first
}

// take returns the inflater that is closest before offset, or a new one.
func (p *parkedInflaters) take(ctx context.Context, shard ais.ObjectReader, offset int64) *inflater {
	p.mu.Lock()
	defer p.mu.Unlock()
	best := -1
	for i, z := range p.idle {
		if z.at <= offset && (best < 0 || z.at > p.idle[best].at) {
			best = i
		}
	}
	if best < 0 {
		return newInflater(newSource(ctx, shard))
	}
	z := p.idle[best]
	p.idle = slices.Delete(p.idle, best, best+1)
	z.source.ctx, z.source.shard = ctx, shard
	return z
}

// park keeps an inflater that has not failed.
func (p *parkedInflaters) park(z *inflater) {
	z.source.release()
	z.source.ctx, z.source.shard = nil, nil
	z.source.windowMax = windowMax
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.idle) == parkedMax {
		p.idle = slices.Delete(p.idle, 0, 1)
	}
	p.idle = append(p.idle, z)
}
