package volume

import "sync"

// tellings are the adoptions of which somebody waits to hear.
type tellings struct {
	mu  sync.Mutex
	all map[*op]func(error)
}

func (t *tellings) add(o *op, done func(error)) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.all[o] = done
}

// take gives who is to be told of an adoption; nil if that was done.
func (t *tellings) take(o *op) func(error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	done := t.all[o]
	delete(t.all, o)
	return done
}

// Abandon gives a store up whose disk hangs. Whoever waits for a write is told err now; whether it stands is open. What
// the disk may still do counts for nothing, and what fails from now on is no damage. Reads and Run return once the disk
// does, or once its disk.Abandonable is abandoned too.
func (s *Store) Abandon(err error) {
	s.fail(err)
	s.abandoned.Store(true)
	s.finish()
	s.told.mu.Lock()
	all := s.told.all
	s.told.all = make(map[*op]func(error))
	s.told.mu.Unlock()
	for _, done := range all {
		s.leave()
		done(err)
	}
}

// unlessAbandoned runs work that uses the disk, and stops waiting for it when the store is abandoned or ends.
func unlessAbandoned[T any](s *Store, work func() (T, error)) (T, error) {
	var none, result T
	select {
	case <-s.finished:
		return none, errStopped()
	default:
	}
	if err := s.enter(); err != nil {
		return none, err
	}
	done := make(chan error, 1)
	go func() {
		defer s.leave()
		var err error
		result, err = work()
		done <- err
	}()
	select {
	case err := <-done:
		return result, err
	case <-s.finished:
		return none, errStopped()
	}
}
