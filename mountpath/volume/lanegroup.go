package volume

import "time"

// The writers of one group return together, and so do their next records, but not in the same instant. On a hard disk the
// first of those would take a whole sync for itself. So a group waits a small part of that time for the others.
const (
	lingerDivisor = 8
	lingerMax     = 3 * time.Millisecond
	lingersMax    = 4 // a group waits so many times its linger in all
)

// gather makes the next group of a lane.
func (l *smallLane) gather(first *op) {
	l.group = append(l.group[:0], first)
	l.letOthersCome()
	deadline := time.Now().Add(lingersMax * l.linger)
	for bytes := first.chainSize(); len(l.group) < groupOps && bytes < groupBytes; {
		o := l.next(deadline)
		if o == nil {
			return
		}
		l.group = append(l.group, o)
		bytes += o.chainSize()
	}
}

// next returns a record that is queued or comes soon, or nil.
func (l *smallLane) next(deadline time.Time) *op {
	select {
	case o := <-l.queue:
		return o
	default:
	}
	if l.linger == 0 {
		return nil
	}
	select {
	case o := <-l.queue:
		return o
	case <-time.After(min(l.linger, time.Until(deadline))):
		return nil
	}
}

// planLinger follows the sync of a group. A lone writer never waits.
func (l *smallLane) planLinger(took time.Duration) {
	l.cost.Note(took)
	l.linger = 0
	if concurrent := len(l.group)+len(l.queue) > 1; concurrent {
		l.linger = min(l.cost.Least()/lingerDivisor, lingerMax).Round(time.Millisecond) // timers are no finer
	}
}
