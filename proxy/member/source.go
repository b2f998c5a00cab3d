package member

import (
	"context"
	"errors"
	"io"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/bufpool"
)

// windowMax is the most that a source reads at once by default.
const windowMax = 1 << 20

// source is a shard as an io.ReadSeeker. It reads whole blocks, and more of them at once while it is read in order.
type source struct {
	ctx   context.Context
	shard ais.ObjectReader
	at    int64
	end   int64 // reads stop here
	// err is a failure of the store. It is kept because a parser's error must not be blamed on the archive then.
	err error

	window    []byte // from bufpool
	windowAt  int64
	windowMax int64
	read      int64 // bytes of the shard, so far
}

func newSource(ctx context.Context, shard ais.ObjectReader) *source {
	return &source{ctx: ctx, shard: shard, end: shard.Object().Size, windowMax: windowMax}
}

func (s *source) Read(p []byte) (int, error) {
	if s.at >= s.end {
		return 0, io.EOF
	}
	if s.err == nil && (s.at < s.windowAt || s.at >= s.windowAt+int64(len(s.window))) {
		s.err = s.fill()
	}
	if s.err != nil {
		return 0, s.err
	}
	n := copy(p, s.window[s.at-s.windowAt:])
	s.at += int64(n)
	return n, nil
}

func (s *source) fill() error {
	start, size := s.at-s.at%ais.BlockSize, int64(ais.BlockSize)
	if gap := start - s.windowAt - int64(len(s.window)); gap >= 0 && gap <= ais.BlockSize {
		size = max(size, min(2*int64(len(s.window)), s.windowMax))
	}
	size = min(size, s.end-start)
	s.read += size
	s.release()
	s.window, s.windowAt = bufpool.Get(int(size))[:0], start
	if err := s.shard.WriteRange(s.ctx, (*windowWriter)(s), start, size); err != nil {
		return err
	}
	if int64(len(s.window)) != size {
		return ais.Errorf(ais.Internal, "read %d bytes of %q at offset %d, expected %d", len(s.window), s.shard.Object().Name, start, size)
	}
	return nil
}

type windowWriter source

func (w *windowWriter) Write(p []byte) (int, error) {
	w.window = append(w.window, p...)
	return len(p), nil
}

// Seek supports only what archive/tar uses.
func (s *source) Seek(offset int64, whence int) (int64, error) {
	if whence != io.SeekCurrent || offset < 0 {
		return 0, errors.ErrUnsupported
	}
	s.at += min(offset, s.end-s.at)
	return s.at, nil
}

// readAt fills p from an offset that an archive has named.
func (s *source) readAt(p []byte, offset int64) error {
	if offset < 0 {
		return errTruncated
	}
	s.at = offset
	_, err := io.ReadFull(s, p)
	return err
}

func (s *source) position() int64 { return s.at }

// release returns the buffer. The source stays usable.
func (s *source) release() {
	if s.window != nil {
		bufpool.Put(s.window)
		s.window = nil
	}
}
