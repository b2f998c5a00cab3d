package hdd

import (
	"math/rand/v2"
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
	model      Model
	writeCache chan struct{} // a token for each acknowledged write that the head has not served; when full, writes wait
	gate       *flushGate    // nil unless the drive is volatile

	mu       sync.Mutex
	changed  sync.Cond // the queue or the write-back cache has changed, or the drive has stopped
	head     head
	back     writeBack
	pages    pages
	undo     *undoLog // nil unless the drive is volatile
	slowness Slowness
	stopped  bool
}

func newDrive(model Model) *drive {
	d := &drive{model: model, writeCache: make(chan struct{}, cachedWritesMax), pages: pages{}}
	d.changed.L = &d.mu
	return d
}

// newVolatileDrive returns a Plain drive that can lose its power.
func newVolatileDrive(gate *flushGate) *drive {
	d := newDrive(Plain)
	d.gate = gate
	d.undo = &undoLog{before: pages{}}
	return d
}

func (d *drive) read(to []byte, off int64) {
	d.mu.Lock()
	d.pages.read(to, off)
	d.mu.Unlock()
	<-d.submit(read, off, len(to))
}

func (d *drive) write(from []byte, off int64) {
	d.mu.Lock()
	if d.undo != nil {
		d.undo.note(d.pages, extent{off, off + int64(len(from))})
	}
	d.pages.write(from, off)
	d.mu.Unlock()
	switch d.model {
	case Plain:
		d.writeCache <- struct{}{}
		d.submit(write, off, len(from))
	case Cached:
		d.cache(extent{off, off + int64(len(from))})
	case Cloud:
		<-d.submit(write, off, len(from))
	}
}

func (d *drive) cache(e extent) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for d.back.bytes > writeBackBytes {
		d.changed.Wait()
	}
	d.back.add(e)
	d.changed.Broadcast()
}

func (d *drive) flush() {
	if d.model == Plain {
		<-d.submit(flush, 0, 0)
	}
	if d.gate == nil {
		return
	}
	d.gate.pass()
	d.mu.Lock()
	defer d.mu.Unlock()
	d.undo.flush()
}

func (d *drive) submit(op operation, off int64, size int) <-chan struct{} {
	r := newRequest(op, off, int64(size))
	d.mu.Lock()
	defer d.mu.Unlock()
	d.head.queue = append(d.head.queue, r)
	d.changed.Broadcast()
	return r.done
}

func newRequest(op operation, off, size int64) *request {
	return &request{op: op, off: off, size: size, arrived: time.Now(), done: make(chan struct{})}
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
		if d.model == Cloud && took > 0 {
			time.AfterFunc(time.Until(free)+cloudRoundTrip, func() { close(r.done) })
			continue
		}
		close(r.done)
		if d.model == Plain && r.op == write {
			<-d.writeCache
		}
	}
}

func (d *drive) next() (*request, time.Duration) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for len(d.head.queue) == 0 && d.back.bytes <= writeBackKeptBytes {
		if d.stopped {
			return nil, 0
		}
		d.changed.Wait()
	}
	d.back.destage(&d.head)
	d.changed.Broadcast()
	step := d.head.step
	if d.model == Cloud {
		step = d.head.stepInOrder
	}
	r, took := step()
	return r, took * time.Duration(d.slowness)
}

func (d *drive) stop() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.stopped = true
	d.changed.Broadcast()
}

func (d *drive) setSlowness(s Slowness) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.slowness = s
}

func (d *drive) cutPower(random *rand.Rand) (lostPages int) {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.undo.cut(random)
}

func (d *drive) restorePower() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.undo.apply(d.pages)
}

func (d *drive) counts() Counts {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.head.counts
}
