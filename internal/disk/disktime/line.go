package disktime

import (
	"container/list"
	"time"
)

// access is a kind of operation. Each class has one line for each.
type access int

const (
	reading access = iota
	writing
	accesses
)

// line is the operations that wait to start, in order of arrival.
type line struct {
	waiting list.List // of chan struct{}, which is closed to admit one
	moved   time.Time // when an operation of its kind last started or ended, or the first one joined it
}

func (l *line) empty() bool { return l.waiting.Len() == 0 }

// stalled reports whether a line has stood still for too long. A bound on the wait of each operation would let a long
// line take more than its share.
func (l *line) stalled(now time.Time) bool { return now.Sub(l.moved) >= stallMax }

func (l *line) join(now time.Time) <-chan struct{} {
	if l.empty() {
		l.moved = now
	}
	admitted := make(chan struct{})
	l.waiting.PushBack(admitted)
	return admitted
}

// release admits the first in the line.
func (l *line) release(now time.Time) {
	close(l.waiting.Remove(l.waiting.Front()).(chan struct{}))
	l.moved = now
}
