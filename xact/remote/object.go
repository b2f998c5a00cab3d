package remote

import (
	"context"
	"io"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/bufpool"
)

// windowBytes is how much of a local object is read at once.
const windowBytes = 2 << 20

// sharedObject lets the requests of a transfer take turns at a reader that is for one goroutine.
type sharedObject struct {
	ais.ObjectReader
	turn chan struct{}
}

func share(r ais.ObjectReader) *sharedObject { return &sharedObject{r, make(chan struct{}, 1)} }

// WriteRange does not keep its turn while w waits.
func (o *sharedObject) WriteRange(ctx context.Context, w io.Writer, offset, size int64) error {
	buffer := bufpool.Get(int(min(size, windowBytes)))
	defer bufpool.Put(buffer)
	for end := offset + size; offset < end; offset += windowBytes {
		window := buffer[:min(end-offset, windowBytes)]
		if err := o.readAt(ctx, window, offset); err != nil {
			return err
		}
		if _, err := w.Write(window); err != nil {
			return err
		}
	}
	return nil
}

// readAt fills p.
func (o *sharedObject) readAt(ctx context.Context, p []byte, offset int64) error {
	o.turn <- struct{}{}
	defer func() { <-o.turn }()
	rest := unfilled(p)
	err := o.ObjectReader.WriteRange(ctx, &rest, offset, int64(len(p)))
	if err == nil && len(rest) > 0 {
		err = ais.Errorf(ais.Internal, "a read of the object lacks %d bytes", len(rest))
	}
	return err
}

// unfilled is the rest of a buffer.
type unfilled []byte

func (u *unfilled) Write(p []byte) (int, error) {
	n := copy(*u, p)
	*u = (*u)[n:]
	if n < len(p) {
		return n, io.ErrShortWrite
	}
	return n, nil
}

// section reads a range of a local object. It can seek only to its start.
type section struct {
	ctx         context.Context
	object      *sharedObject
	start, size int64

	fetched int64
	window  []byte
	unread  []byte // of window
}

func (s *section) Read(p []byte) (int, error) {
	left := s.size - s.fetched
	switch {
	case len(s.unread) > 0:
	case left == 0:
		return 0, io.EOF
	case int64(len(p)) >= left:
		return s.fetch(p[:left])
	default:
		if s.window == nil {
			s.window = make([]byte, min(s.size, windowBytes))
		}
		n, err := s.fetch(s.window[:min(left, windowBytes)])
		if err != nil {
			return 0, err
		}
		s.unread = s.window[:n]
	}
	n := copy(p, s.unread)
	s.unread = s.unread[n:]
	return n, nil
}

func (s *section) fetch(p []byte) (int, error) {
	if err := s.object.readAt(s.ctx, p, s.start+s.fetched); err != nil {
		return 0, err
	}
	s.fetched += int64(len(p))
	return len(p), nil
}

func (s *section) Seek(int64, int) (int64, error) {
	s.fetched = 0
	s.unread = nil
	return 0, nil
}
