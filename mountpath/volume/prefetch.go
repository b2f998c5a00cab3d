package volume

import (
	"time"

	"github.com/ais/ais"
)

const (
	// prefetchMax is how many pieces a download reads ahead of the one that it sends.
	prefetchMax = 3
	// prefetchEarned is how many bytes a download must have sent for each of those. It bounds what an abandoned one wastes.
	prefetchEarned = 2 * ais.ExtentMax

	// A read that takes slowRead may have waited for a hard disk. Its holder loads a shard in long runs only while the
	// reads come in order, so those of the next orderlyBytes do not overlap. That is more than the runs of a set hold.
	slowRead     = 10 * time.Millisecond
	orderlyBytes = 64 << 20
)

// spareShards is an optional extension of BulkShards.
type spareShards interface {
	// Spare is Bulk for a reader that can do without. It leaves most permits to the others.
	Spare() (release func())
}

// prefetcher opens the pieces of one download in order, and reads the following ones while the caller sends.
// It is for one goroutine, and starts one for each read ahead.
type prefetcher struct {
	pieceSource
	queue     []*prefetch
	sent      int64 // bytes of the pieces before the open one
	orderlyTo int64 // until so many are sent, one read runs at a time
}

// prefetch is the first read of a piece.
type prefetch struct {
	piece piece
	done  chan struct{} // closed when a read ahead has ended; until then the other fields are its own

	reader *pieceReader
	took   time.Duration
	err    error
}

func (f *prefetch) run() {
	began := time.Now()
	f.err = f.reader.fill()
	f.took = time.Since(began)
}

// open returns a reader, to be closed, that has the first bytes of p ready. following returns the piece that begins so
// many bytes after the end of p. It may be wrong: a piece is used only if open is called for it.
func (a *prefetcher) open(p piece, following func(skip int64) (piece, bool)) (*pieceReader, error) {
	f := a.take(p)
	if f.err != nil {
		f.reader.close()
		return nil, f.err
	}
	if f.took >= slowRead {
		a.orderlyTo = a.sent + orderlyBytes
	}
	if f.reader.hasLoadedAll() { // or else its further reads would be overtaken
		a.extend(following)
	}
	a.sent += p.Size
	return f.reader, nil
}

// take returns the first read of p once it has ended.
func (a *prefetcher) take(p piece) *prefetch {
	if len(a.queue) > 0 && a.queue[0].piece == p {
		f := a.queue[0]
		a.queue = a.queue[1:]
		<-f.done
		return f
	}
	a.close()
	var release func()
	if bulk, ok := a.shards.(BulkShards); ok && p.Size > readChunk {
		release = bulk.Bulk()
	}
	f := &prefetch{piece: p, reader: newPieceReader(a.pieceSource, p, release)}
	f.run()
	return f
}

// extend starts as many reads as the download has earned, and as there is memory for.
func (a *prefetcher) extend(following func(skip int64) (piece, bool)) {
	spare, ok := a.shards.(spareShards)
	if !ok {
		return
	}
	depth := min(a.sent/prefetchEarned, prefetchMax)
	if a.sent < a.orderlyTo {
		depth = min(depth, 1)
	}
	for int64(len(a.queue)) < depth {
		release := spare.Spare()
		if release == nil {
			return
		}
		p, ok := following(a.queuedBytes())
		if !ok {
			release()
			return
		}
		f := &prefetch{piece: p, done: make(chan struct{}), reader: newPieceReader(a.pieceSource, p, release)}
		a.queue = append(a.queue, f)
		go func() {
			defer close(f.done)
			f.run()
		}()
	}
}

func (a *prefetcher) queuedBytes() (sum int64) {
	for _, f := range a.queue {
		sum += f.piece.Size
	}
	return sum
}

// close waits for the reads ahead, and drops their bytes.
func (a *prefetcher) close() {
	for _, f := range a.queue {
		<-f.done
		f.reader.close()
	}
	a.queue = nil
}
