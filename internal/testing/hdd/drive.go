package hdd

import (
	"sync"
	"time"
)

// Slowness multiplies the time that a disk takes for each request.
type Slowness int

const (
	// Instant disks make nobody wait. They still count, but seldom have a queue to sort.
	Instant Slowness = 0
	// Healthy disks take the time of the model.
	Healthy Slowness = 1
)

const cachedWritesMax = 64

// drive makes requests wait for the head.
type drive struct {
	writeCache chan struct{} // a token for each acknowledged write that the head has not served; when full, writes wait

	mu       sync.Mutex
	changed  sync.Cond // the queue has grown, or the drive has stopped
	head     head
	pages    pages
	slowness Slowness
	stopped  bool
}

func newDrive() *drive {
	d := &drive{writeCache: make(chan struct{}, cachedWritesMax), pages: pages{}}
	d.changed.L = &d.mu
	return d
}

func (d *drive) read(to []byte, off int64) {
	d.mu.Lock()
	d.pages.read(to, off)
	d.mu.Unlock()
	<-d.submit(read, off, len(to))
}

func (d *drive) write(from []byte, off int64) {
	d.writeCache <- struct{}{}
	d.mu.Lock()
	d.pages.write(from, off)
	d.mu.Unlock()
	d.submit(write, off, len(from))
}

func (d *drive) flush() {
	<-d.submit(flush, 0, 0)
}

func (d *drive) submit(op operation, off int64, size int) <-chan struct{} {
	r := &request{op: op, off: off, size: int64(size), arrived: time.Now(), done: make(chan struct{})}
	d.mu.Lock()
	defer d.mu.Unlock()
	d.head.queue = append(d.head.queue, r)
	d.changed.Signal()
	return r.done
}

// run serves requests until the drive has stopped.
func (d *drive) run() {
	var free time.Time // the model's own clock, so that late wake-ups do not add up
	for {
		r, took := d.next()
		if r == nil {
			return
		}
		if free.Before(r.arrived) {
			free = r.arrived
		}
		free = free.Add(took)
		if time.Now().Before(free) {
			<-time.After(time.Until(free))
		}
		close(r.done)
		if r.op == write {
			<-d.writeCache
		}
	}
}

func (d *drive) next() (*request, time.Duration) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for len(d.head.queue) == 0 {
		if d.stopped {
			return nil, 0
		}
		d.changed.Wait()
	}
	r, took := d.head.step()
	return r, took * time.Duration(d.slowness)
}

func (d *drive) stop() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.stopped = true
	d.changed.Signal()
}

func (d *drive) setSlowness(s Slowness) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.slowness = s
}

func (d *drive) counts() Counts {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.head.counts
}
