package volume

import (
	"sync"

	"github.com/ais/ais"
)

// setLocks has a lock for each set that somebody is working on. One lock for all sets would not do: a carried list holds it
// while it waits for other stores, and a writer that waits for it keeps out all further readers.
// The zero value is ready for use. mu is a leaf.
type setLocks struct {
	mu   sync.Mutex
	sets map[ais.SetID]*setLock
}

type setLock struct {
	sync.RWMutex
	users int // that hold it or wait for it; setLocks.mu guards this
}

func (t *setLocks) lockShared(set ais.SetID) (unlock func()) {
	l := t.enter(set)
	l.RLock()
	return func() {
		l.RUnlock()
		t.leave(set)
	}
}

func (t *setLocks) lock(set ais.SetID) (unlock func()) {
	l := t.enter(set)
	l.Lock()
	return func() {
		l.Unlock()
		t.leave(set)
	}
}

func (t *setLocks) enter(set ais.SetID) *setLock {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.sets == nil {
		t.sets = map[ais.SetID]*setLock{}
	}
	if t.sets[set] == nil {
		t.sets[set] = &setLock{}
	}
	t.sets[set].users++
	return t.sets[set]
}

func (t *setLocks) leave(set ais.SetID) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.sets[set].users--
	if t.sets[set].users == 0 {
		delete(t.sets, set)
	}
}
