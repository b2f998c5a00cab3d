package volume

import "sync"

// uploadLane takes the extents of all uploads. They share one volume, so that a hard disk writes them without seeking.
// The runs that wait go out in one write, which keeps the queue of a flash device full.
type uploadLane struct {
	largeLane
	turn chan struct{} // holds a token while one upload writes for all

	queue struct {
		sync.Mutex
		runs []queuedRun
	}
}

type queuedRun struct {
	extents []bufferedExtent
	done    chan error
}

// append writes extents one behind the other. After an error, those with a file have been appended.
func (l *uploadLane) append(s *Store, extents []bufferedExtent) error {
	done := make(chan error, 1)
	l.queue.Lock()
	l.queue.runs = append(l.queue.runs, queuedRun{extents, done})
	l.queue.Unlock()
	select {
	case err := <-done:
		return err
	case l.turn <- struct{}{}:
	}
	if len(done) == 0 {
		l.writeQueued(s)
	}
	<-l.turn
	return <-done
}

func (l *uploadLane) writeQueued(s *Store) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.queue.Lock()
	runs := l.queue.runs
	l.queue.runs = nil
	l.queue.Unlock()
	var all []bufferedExtent
	for _, run := range runs {
		all = append(all, run.extents...)
	}
	err := s.appendExtents(&l.largeLane, all)
	for _, run := range runs {
		run.done <- err
	}
}
