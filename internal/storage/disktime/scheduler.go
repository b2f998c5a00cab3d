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
	// waitMax bounds the wait of an operation, whose caller may hold a lock or have a deadline.
	waitMax = time.Second
	// recheck is how often a waiting operation looks whether time alone has made it due.
	recheck = 10 * time.Millisecond
	// sharedFor is how long the clients' operations are measured after the last one of another class.
	sharedFor = 5 * time.Second
)

// Scheduler orders the operations of one disk. The zero value is ready, and is safe for concurrent use.
type Scheduler struct {
	shared atomic.Bool // other classes than Client use the disk; otherwise an operation takes no lock

	mu      sync.Mutex
	shares  shares
	charged time.Time // up to this moment
	running list.List // the Class of each operation, the oldest first; a slice would make disk.Traffic incomparable
	classes [classes]classState
	queue   clientQueue
}

type classState struct {
	present int           // operations that run or wait
	graced  time.Time     // until when it wants the disk without an operation
	due     chan struct{} // closed when the waiting operations may start; nil if none waits
}

// Operation is a use of the disk. The zero value is one that is not measured.
type Operation struct {
	entry *list.Element
	class Class
	began time.Time
}

// Shared reports whether an operation of a client may have to wait.
func (s *Scheduler) Shared() bool { return s.shared.Load() }

// Begin waits until an operation may start. The caller passes the result to End.
func (s *Scheduler) Begin(class Class) Operation { return s.begin(class, s.admits) }

// BeginWrite is Begin for a write or a sync. Those are shared by many requests, so they need no place in the clients' queue.
func (s *Scheduler) BeginWrite(class Class) Operation { return s.begin(class, s.hasShare) }

func (s *Scheduler) begin(class Class, admits func(Class, time.Time) bool) Operation {
	if class == Client && !s.Shared() {
		return Operation{}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.shared.Store(true)
	arrived := s.advance()
	s.classes[class].present++
	now := arrived
	for !admits(class, now) && now.Sub(arrived) < waitMax {
		s.wait(class, now)
		now = s.advance()
	}
	if class == Client {
		s.queue.length++
	}
	return Operation{entry: s.running.PushBack(class), class: class, began: now}
}

// admits reports whether an operation may start now. During a repair, clients wait here instead of in the disk's queue.
// Each step of the repair would wait behind all of that queue, also those that are not scheduled, such as index lookups.
func (s *Scheduler) admits(class Class, now time.Time) bool {
	recent := s.demand(now.Add(-waitMax))
	repairing := slices.Contains(recent[Rescue:Upkeep], true)
	if class == Client && repairing && s.queue.full() {
		return false
	}
	return s.hasShare(class, now)
}

func (s *Scheduler) hasShare(class Class, now time.Time) bool {
	return s.shares.allows(class, s.demand(now))
}

// wait releases mu until something may have changed for a class.
func (s *Scheduler) wait(class Class, now time.Time) {
	pause := recheck
	for i := range s.classes {
		if c := &s.classes[i]; c.present == 0 && c.graced.After(now) {
			pause = min(pause, c.graced.Sub(now))
		}
	}
	if s.classes[class].due == nil {
		s.classes[class].due = make(chan struct{})
	}
	due := s.classes[class].due
	s.mu.Unlock()
	defer s.mu.Lock()
	select {
	case <-due:
	case <-time.After(pause):
	}
}

// End reports that an operation has returned.
func (s *Scheduler) End(op Operation) {
	if op.entry == nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	now := s.advance()
	s.running.Remove(op.entry)
	if op.class == Client {
		s.queue.finishOne()
	}
	own := &s.classes[op.class]
	own.present--
	graced := now.Add(min(now.Sub(op.began)/2, graceMax))
	if graced.After(own.graced) {
		own.graced = graced
	}
	s.wake(now, own.present == 0)
	recent := s.demand(now.Add(-sharedFor))
	s.shared.Store(slices.Contains(recent[Client+1:], true))
}

// wake ends the waits of the classes that may start. If a grace has begun, all wake, and then wait for its end.
func (s *Scheduler) wake(now time.Time, graceBegun bool) {
	for class := range Class(classes) {
		c := &s.classes[class]
		if c.due != nil && (graceBegun || s.admits(class, now)) {
			close(c.due)
			c.due = nil
		}
	}
}

// advance charges the time since its last call, and returns the present.
func (s *Scheduler) advance() time.Time {
	now := time.Now()
	if oldest := s.running.Front(); oldest != nil {
		class := oldest.Value.(Class)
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
