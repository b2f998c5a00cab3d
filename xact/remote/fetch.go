package remote

import (
	"context"
	"io"
	"sync"

	"github.com/ais/ais/internal/bufpool"
)

// Fetch is GetExactly for a job that reads all of an object and verifies it. A large one arrives in ranges that travel side
// by side, within the bound of Send.
func (b Bucket) Fetch(ctx context.Context, key string, size int64) (io.ReadCloser, error) {
	if size <= holdMax {
		o, err := b.GetExactly(ctx, key, Read{}, size)
		if err != nil {
			return nil, err
		}
		return o.Body, nil
	}
	o, err := b.Stat(ctx, key, Read{})
	if err != nil {
		return nil, err
	}
	if o.Size >= 0 && o.Size != size {
		return nil, wrongSize(b.Remote(), o.Size, size)
	}
	f := &fetch{bucket: b, key: key, etag: o.ETag, left: size, ranges: make(chan *fetched, partsAtOnce-1)}
	f.ctx, f.cancel = context.WithCancel(ctx)
	f.running.Go(func() { f.startAll(size) })
	return f, nil
}

// fetch is the body of an object that arrives in ranges. They take their room in order, so the one that is read next never
// waits for a later one.
type fetch struct {
	bucket    Bucket
	key, etag string
	ctx       context.Context
	cancel    context.CancelFunc
	running   sync.WaitGroup
	ranges    chan *fetched // in order

	current *fetched
	left    int64
}

// fetched is one range.
type fetched struct {
	done   chan struct{} // unread and err are set
	unread []byte
	err    error
	free   func()
}

func (f *fetch) startAll(size int64) {
	defer close(f.ranges)
	for offset := int64(0); offset < size; offset += partDefault {
		read := Read{ETag: f.etag, Offset: offset, Length: min(partDefault, size-offset)}
		leave := f.bucket.client.flights.jobs.enter(f.ctx, read.Length)
		if leave == nil {
			return
		}
		buffer := bufpool.Get(int(read.Length))
		r := &fetched{done: make(chan struct{}), unread: buffer, free: func() {
			bufpool.Put(buffer)
			leave()
		}}
		f.ranges <- r // Close takes what is not read
		f.running.Go(func() {
			defer close(r.done)
			r.err = f.download(read, buffer)
		})
	}
}

func (f *fetch) download(read Read, into []byte) error {
	o, err := f.bucket.GetExactly(f.ctx, f.key, read, read.Length)
	if err != nil {
		return err
	}
	defer func() { _ = o.Body.Close() }() // it was only read
	_, err = io.ReadFull(o.Body, into)
	return err
}

func (f *fetch) Read(p []byte) (int, error) {
	if f.left == 0 {
		return 0, io.EOF
	}
	if f.current == nil {
		f.current = <-f.ranges
	}
	r := f.current
	if r == nil {
		return 0, f.bucket.client.canceled(f.ctx)
	}
	<-r.done
	if r.err != nil {
		return 0, r.err
	}
	n := copy(p, r.unread)
	r.unread = r.unread[n:]
	f.left -= int64(n)
	if len(r.unread) == 0 {
		r.free()
		f.current = nil
	}
	return n, nil
}

func (f *fetch) Close() error {
	f.cancel()
	if f.current == nil {
		f.current = <-f.ranges
	}
	for ; f.current != nil; f.current = <-f.ranges {
		<-f.current.done
		f.current.free()
	}
	f.running.Wait()
	return nil
}
