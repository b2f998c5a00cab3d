package volume

import (
	"context"
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/bufpool"
	"github.com/ais/ais/internal/disk"
)

// stageBuffers are the buffers in which extents are made ready. There is a bound; who finds none free
// waits. The one given back last is taken first, so that a few writers keep a few buffers warm, and
// the others can be let go.
//
// Uploads take a token of receiving or of received first. Together those are fewer than permits, so that slow clients
// cannot hold up complete extents, and neither can hold up the extents that other replicas send.
//
// A permit lasts while the store needs the buffer. A borrower may hold it longer, within bounds of its own, so that a
// slow replica holds up no other write.
type stageBuffers struct {
	permits   chan struct{}
	receiving chan struct{} // buffers that fill at the pace of a client
	received  chan struct{} // buffers for extents that have arrived in full
	pieces    sync.Pool     // of *[readPiece]byte

	mu     sync.Mutex
	free   [][]byte
	unused int // how many of free nobody has taken since the last trim
}

func newStageBuffers(n int) *stageBuffers {
	reserved := max(1, n/8)
	return &stageBuffers{permits: make(chan struct{}, n),
		receiving: make(chan struct{}, max(1, n-2*reserved)), received: make(chan struct{}, reserved),
		pieces: sync.Pool{New: func() any { return new([readPiece]byte) }}}
}

func takeToken(ctx context.Context, tokens chan<- struct{}) error {
	select {
	case tokens <- struct{}{}:
		return nil
	case <-ctx.Done():
		return ais.Errorf(ais.Canceled, "waiting for a buffer: %w", ctx.Err())
	}
}

// take waits for a buffer of stageBuffer bytes, or for the end of ctx.
func (b *stageBuffers) take(ctx context.Context) (*bufpool.Shared, error) {
	if err := takeToken(ctx, b.permits); err != nil {
		return nil, err
	}
	return bufpool.Share(b.warmest(), b.recycle), nil
}

// takeGiven is take for a buffer that has its extent already.
func (b *stageBuffers) takeGiven(ctx context.Context, given *bufpool.Shared) (*bufpool.Shared, error) {
	if err := takeToken(ctx, b.permits); err != nil {
		return nil, err
	}
	given.Hold()
	return given, nil
}

func (b *stageBuffers) warmest() []byte {
	b.mu.Lock()
	defer b.mu.Unlock()
	if n := len(b.free); n > 0 {
		buf := b.free[n-1]
		b.free = b.free[:n-1]
		b.unused = min(b.unused, n-1)
		return buf
	}
	return disk.AlignedBuffer(stageBuffer)
}

func (b *stageBuffers) recycle(buf []byte) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if len(b.free) < cap(b.permits) {
		b.free = append(b.free, buf)
	}
}

func (b *stageBuffers) give(buf *bufpool.Shared) {
	buf.Release()
	<-b.permits
}

// hold reports whether a full buffer may wait for the client's next extent. It leaves a quarter of receiving to new
// extents, which would otherwise be spooled. giveHeld must follow.
func (b *stageBuffers) hold() bool {
	if len(b.receiving) >= cap(b.receiving)*3/4 {
		return false
	}
	select {
	case b.receiving <- struct{}{}:
		return true
	default:
		return false
	}
}

func (b *stageBuffers) giveHeld(buf *bufpool.Shared) {
	b.give(buf)
	<-b.receiving
}

// bytes is the size of all buffers together.
func (b *stageBuffers) bytes() int64 { return int64(cap(b.permits)) * stageBuffer }

// trim lets go the buffers that nobody has needed since it was called last.
func (b *stageBuffers) trim() {
	b.mu.Lock()
	defer b.mu.Unlock()
	kept := copy(b.free, b.free[b.unused:])
	clear(b.free[kept:])
	b.free = b.free[:kept]
	b.unused = kept
}
