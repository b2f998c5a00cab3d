package volume

import (
	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume/internal/compression"
)

// Sizer is a writer that finds out how many bytes a bucket with compression would store for some bodies, without the heads
// of their records. It is for one goroutine.
type Sizer struct {
	codec  *compression.Codec
	extent []byte // the content that is not counted yet
	stored int64
}

// NewSizer returns a Sizer at the start of a body.
func NewSizer() *Sizer {
	return &Sizer{codec: compression.NewCodec(0), extent: make([]byte, 0, ais.ExtentMax)}
}

// Write takes the next bytes of a body. It never fails.
func (s *Sizer) Write(p []byte) (int, error) {
	for rest := p; len(rest) > 0; {
		n := min(len(rest), ais.ExtentMax-len(s.extent))
		s.extent = append(s.extent, rest[:n]...)
		rest = rest[n:]
		if len(s.extent) == ais.ExtentMax {
			s.countExtent()
		}
	}
	return len(p), nil
}

// End returns the stored bytes of the body, and begins the next.
func (s *Sizer) End() int64 {
	s.countExtent()
	stored := s.stored
	s.stored = 0
	return stored
}

func (s *Sizer) countExtent() {
	payload := s.codec.Compress(s.extent[:0], s.extent)
	if payload == nil {
		payload = s.extent
	}
	s.stored += int64(len(payload))
	s.extent = s.extent[:0]
}
