package disktime

import (
	"container/list"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

const (
	// graceMax bounds how long a class still wants the disk after an operation. Without a grace, a caller that does one
	// operation at a time would lose the disk after each.
	graceMax = 10 * time.Millisecond
	// stallMax bounds how long a line waits while none of its kind starts or ends. A caller may hold a lock.
	stallMax = time.Second
	// recheck is how often the scheduler looks whether time alone has made a waiting operation due.
	recheck = 10 * time.Millisecond
	// repairFor is how long a disk counts as being repaired after the last operation of a repair.
	repairFor = time.Second
	// sharedFor is how long the clients' operations are measured after the last one of another class.
	sharedFor = 5 * time.Second
)

// Scheduler orders the operations of one disk. The zero value is ready, and is safe for concurrent use.
type Scheduler struct {
	// An operation of a client takes no lock unless the disk is Shared.
	shared  atomic.Bool  // other classes than Client use the disk
	readers atomic.Int32 // clients' reads that run or wait

	mu      sync.Mutex
	shares  shares
	charged time.Time // up to this moment
	running running
	classes [classes]classState
	queue   clientQueue
	timer   *time.Timer // calls dispatch; nil until an operation has waited
}

type classState struct {
	present int       // operations that run or wait
	graced  time.Time // until when it wants the disk without an operation
	lines   [accesses]line
}

// Operation is a use of the disk. The zero value is one that is not measured.
type Operation struct {
	entry   *list.Element
	class   Class
	kind    access
	began   time.Time
	counted bool // in Scheduler.readers
}

// Shared reports whether an operation of a client may have to wait.
func (s *Scheduler) Shared() bool { return s.shared.Load() || int(s.readers.Load()) > usualQueue.reads }

// Begin waits until an operation may start. The caller passes the result to End.
func (s *Scheduler) Begin(class Class) Operation {
	if class == Client {
		s.readers.Add(1)
	}
	op := s.begin(class, reading)
	op.counted = class == Client
	return op
}

// BeginWrite is Begin for a write or a sync. Those are shared by many requests, so they need no place in the clients' queue.
func (s *Scheduler) BeginWrite(class Class) Operation { return s.begin(class, writing) }

func (s *Scheduler) begin(class Class, kind access) Operation {
	if class == Client && !s.Shared() {
		return Operation{}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.shared.Store(true)
	now := s.advance()
	s.classes[class].present++
	l := &s.classes[class].lines[kind]
	if l.empty() && s.admits(class, kind, now) {
		s.queue.admit(class, kind)
	} else {
		admitted := l.join(now)
		s.dispatch(now)
		s.mu.Unlock()
		<-admitted
		s.mu.Lock()
		now = s.advance()
	}
	// Only now is it listed, so that the list has the order in which operations reach the disk.
	return Operation{entry: s.running.add(class), class: class, kind: kind, began: now}
}

// admits reports whether an operation may start now. Clients' reads wait here instead of in a long queue of the disk.
// Each step of a sync or a repair would wait behind all of that queue, and so would index lookups and health probes.
func (s *Scheduler) admits(class Class, kind access, now time.Time) bool {
	limit := usualQueue
	if recent := s.demand(now.Add(-repairFor)); slices.Contains(recent[Rescue:Upkeep], true) {
		limit = repairQueue
	}
	if class == Client && kind == reading && s.queue.full(limit) {
		return false
	}
	return s.shares.allows(class, s.demand(now))
}

// dispatch admits the waiting operations that are due, and sets the timer for the others.
func (s *Scheduler) dispatch(now time.Time) {
	anyWaits := false
	for class := range Class(classes) {
		for kind := range accesses {
			l := &s.classes[class].lines[kind]
			stalled := l.stalled(now)
			for !l.empty() && (stalled || s.admits(class, kind, now)) {
				s.queue.admit(class, kind)
				l.release(now)
			}
			anyWaits = anyWaits || !l.empty()
		}
	}
	if anyWaits {
		s.setTimer(now)
	}
}

// setTimer has dispatch called again when a grace ends, or after recheck.
func (s *Scheduler) setTimer(now time.Time) {
	pause := recheck
	for i := range s.classes {
		if c := &s.classes[i]; c.present == 0 && c.graced.After(now) {
			pause = min(pause, c.graced.Sub(now))
		}
	}
	if s.timer != nil {
		s.timer.Reset(pause)
		return
	}
	s.timer = time.AfterFunc(pause, func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.dispatch(s.advance())
	})
}

// End reports that an operation has returned.
func (s *Scheduler) End(op Operation) {
	if op.counted {
		s.readers.Add(-1)
	}
	if op.entry == nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	now := s.advance()
	s.running.remove(op)
	s.queue.finish(op.class, op.kind)
	own := &s.classes[op.class]
	own.lines[op.kind].moved = now
	own.present--
	graced := now.Add(min(now.Sub(op.began)/2, graceMax))
	if graced.After(own.graced) {
		own.graced = graced
	}
	s.dispatch(now)
	recent := s.demand(now.Add(-sharedFor))
	s.shared.Store(slices.Contains(recent[Client+1:], true))
}

// advance charges the time since its last call, and returns the present.
func (s *Scheduler) advance() time.Time {
	now := time.Now()
	class, busy := s.running.served()
	if busy {
		s.shares.charge(class, now.Sub(s.charged), s.demand(now))
		if class == Client {
			s.queue.served += now.Sub(s.charged)
		}
	}
	s.charged = now
	return now
}

func (s *Scheduler) demand(at time.Time) (wanted demand) {
	for class := range s.classes {
		c := &s.classes[class]
		wanted[class] = c.present > 0 || c.graced.After(at)
	}
	return wanted
}
