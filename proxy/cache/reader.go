package cache

import (
	"context"
	"errors"
	"io"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/sse"
	"github.com/ais/ais/xact/remote"
)

const (
	// The read of an object of up to settleBytes ends when the copy is stored, but waits at most settleMax for that.
	settleBytes = 4 << 20
	settleMax   = time.Second

	// catchUpMax is how long a reader that is behind the window waits for the copy. A gateway gives up after 10 s of silence.
	catchUpMax = 8 * time.Second
	// peekBytes: a shorter first read is a look at the object's header, which should not wait.
	peekBytes = 32 << 10
)

// reader reads an object that is being filled. It takes each byte from the window, else from the copy once that is stored,
// else from the remote. It implements ais.ObjectReader.
type reader struct {
	fill   *fill
	next   int64 // where the last read ended
	begun  bool  // it has been counted as a miss
	waited bool  // for the copy
	looked bool  // for the copy
	copy   ais.ObjectReader
	direct *direct
	closed bool
}

// direct is a download of the reader's own.
type direct struct {
	body        io.ReadCloser
	end         func()
	offset, max int64
	buffer      []byte
}

func (r *reader) Object() *ais.Object { return r.fill.object }

func (r *reader) Part(n int) (offset, size int64, ok bool) { return 0, r.fill.object.Size, n == 1 }

func (r *reader) Inline() []byte { return nil }

// BufferBytes tells member.Reader.Hold what memory an open reader keeps: the window, and the buffer of its own download.
func (r *reader) BufferBytes() int64 { return min(r.fill.object.Size, (ownChunks+1)*chunkBytes) }

func (r *reader) WriteRange(ctx context.Context, w io.Writer, offset, size int64) error {
	f, end := r.fill, offset+size
	if offset < 0 || size < 0 || offset > f.object.Size || size > f.object.Size-offset {
		return ais.Errorf(ais.Invalid, "range %d+%d of an object of %d bytes", offset, size, f.object.Size)
	}
	continues := offset == r.next && offset > 0
	inOrder := continues || offset == 0 && size >= peekBytes
	r.next = end
	if f.at.count.missBytes.Add(size); !r.begun && size > 0 {
		r.begun = true
		f.at.count.misses.Add(1)
	}
	for offset < end {
		if r.copy != nil {
			return r.copy.WriteRange(ctx, w, offset, end-offset)
		}
		have, err := f.window.read(ctx, offset, forClient)
		switch behind := errors.Is(err, errBehind); {
		case err == nil:
			if offset+int64(len(have.bytes)) == f.object.Size && f.object.Size <= settleBytes {
				flow.Pause(ctx, settleMax, f.settled)
			}
		case !behind && !errors.Is(err, errAhead):
			return err
		case r.openCopy(ctx, behind && inOrder):
			continue
		default:
			if have.bytes, err = r.readRemote(ctx, offset, end, continues); err != nil {
				return err
			}
		}
		p := have.bytes[:min(int64(len(have.bytes)), end-offset)]
		_, err = w.Write(p)
		have.release()
		if err != nil {
			return err
		}
		offset += int64(len(p))
	}
	return nil
}

// openCopy reports whether the reader has changed to the stored copy.
func (r *reader) openCopy(ctx context.Context, wait bool) bool {
	f := r.fill
	if wait && !r.waited {
		r.waited = true
		flow.Pause(ctx, catchUpMax, f.settled)
	}
	select {
	case <-f.settled:
	default:
		return false
	}
	if r.looked || f.storeErr != nil {
		return false
	}
	r.looked = true
	stored, err := f.home.Target.Open(ctx, f.at.bucket, f.key, nil)
	if err != nil {
		return false
	}
	if same(stored.Object(), f.object) {
		r.copy, _ = f.home.cache.decrypt(stored, stored.Object().Attributes.Encryption) // after an error the remote is read
	}
	if r.copy == nil {
		_ = stored.Close() // nothing was read
		return false
	}
	r.endDirect()
	return true
}

// decrypt returns the plain bytes of what an envelope of the cluster encrypts. It fails without closing r.
func (c *Cache) decrypt(r ais.ObjectReader, envelope []byte) (ais.ObjectReader, error) {
	if len(envelope) == 0 {
		return r, nil
	}
	about, err := sse.Decode(envelope)
	if err != nil {
		return nil, err
	}
	key, err := c.config.Envelopes.OpenEnvelope(envelope)
	if err != nil {
		return nil, err
	}
	return sse.Read(r, about, key)
}

// readRemote returns the next bytes of a range. A reader that continues its last read gets one download for all that follows.
func (r *reader) readRemote(ctx context.Context, offset, end int64, continues bool) ([]byte, error) {
	f := r.fill
	if d := r.direct; d == nil || d.offset != offset || d.offset == d.max {
		if r.endDirect(); continues {
			end = f.object.Size
		}
		reply, stop, err := f.at.get(f.home.cache.life, f.key, remote.Read{ETag: f.etag, Offset: offset, Length: end - offset})
		if err != nil {
			return nil, f.at.interrupted(f.key, err)
		}
		r.direct = &direct{body: reply.Body, end: stop, offset: offset, max: end, buffer: make([]byte, min(chunkBytes, end-offset))}
	}
	d := r.direct
	defer context.AfterFunc(ctx, d.end)()
	n, err := io.ReadAtLeast(d.body, d.buffer[:min(int64(len(d.buffer)), end-offset, r.next-offset, d.max-offset)], 1)
	if err != nil {
		return nil, f.at.interrupted(f.key, err)
	}
	d.offset += int64(n)
	f.at.count.fetchedBytes.Add(int64(n))
	return d.buffer[:n], nil
}

func (r *reader) endDirect() {
	if r.direct != nil {
		_ = r.direct.body.Close() // it was only read
		r.direct.end()
		r.direct = nil
	}
}

func (r *reader) Close() error {
	if r.closed {
		return nil
	}
	r.closed = true
	r.endDirect()
	r.fill.leave()
	if r.copy != nil {
		return r.copy.Close()
	}
	return nil
}
