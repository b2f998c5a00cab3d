package remote

import (
	"context"
	"sync"

	"golang.org/x/sync/semaphore"

	"github.com/ais/ais"
)

const (
	// A node's bound for one remote is between these. 1 Gbit/s over 50 ms needs 6 MiB on the wire, and as much again for
	// the parts that are being read or wait for their answer.
	flightMin = 32 << 20
	flightMax = 128 << 20

	// smallMax is the size up to which a body is not counted, so that small objects never wait for large ones. The number of
	// workers or requests bounds those.
	smallMax = 256 << 10
	// holdMax is the most that one request holds in memory. A larger body is streamed, and counts as this much.
	holdMax = 16 << 20
	// partDefault is the size of the parts and ranges that ais chooses.
	partDefault = 8 << 20
	// partsAtOnce is how many requests one object has in flight.
	partsAtOnce = 8
)

// flights bounds the bytes in flight between a node and one remote. Jobs have their own, so that clients never wait for them.
type flights struct{ jobs, clients flight }

func newFlights(bytes int64) flights {
	return flights{jobs: flight{semaphore.NewWeighted(bytes)}, clients: flight{semaphore.NewWeighted(bytes)}}
}

// flight admits bodies in the order of their arrival.
type flight struct{ bytes *semaphore.Weighted }

// enter waits until there is room for a body. It returns nil if ctx ends first.
func (f flight) enter(ctx context.Context, size int64) (leave func()) {
	if size > smallMax && f.bytes.Acquire(ctx, min(size, holdMax)) != nil {
		return nil
	}
	return f.leaving(size)
}

// tryEnter returns nil if there is no room now.
func (f flight) tryEnter(size int64) (leave func()) {
	if size > smallMax && !f.bytes.TryAcquire(min(size, holdMax)) {
		return nil
	}
	return f.leaving(size)
}

func (f flight) leaving(size int64) func() {
	return func() {
		if size > smallMax {
			f.bytes.Release(min(size, holdMax))
		}
	}
}

// Split returns the sizes of the parts into which ais divides an object. All but the last are equal, as Cloudflare R2 requires.
func Split(size int64) (parts []int64) {
	each := max(partDefault, size/ais.PartsMax+1)
	for ; size > 0; size -= each {
		parts = append(parts, min(each, size))
	}
	return parts
}

// crew runs the requests of one object side by side. The first error cancels the others.
type crew struct {
	ctx     context.Context
	cancel  context.CancelCauseFunc
	seats   chan struct{}
	running sync.WaitGroup
}

func newCrew(ctx context.Context) *crew {
	c := &crew{seats: make(chan struct{}, partsAtOnce)}
	c.ctx, c.cancel = context.WithCancelCause(ctx)
	return c
}

// start waits for a seat, and runs a request in it. The request runs also after an error, so that it can free what it holds.
func (c *crew) start(request func(context.Context) error) {
	c.seats <- struct{}{}
	c.running.Go(func() {
		defer func() { <-c.seats }()
		if err := request(c.ctx); err != nil {
			c.cancel(err)
		}
	})
}

// finish waits for all requests, and returns the first error. own is that of the caller, or nil.
func (c *crew) finish(own error) error {
	if own != nil {
		c.cancel(own)
	}
	c.running.Wait()
	err := context.Cause(c.ctx)
	c.cancel(nil)
	return err
}
