package diskset

// longLock is a lock whose holder may wait for long. Its copies are the same lock. It is a channel because a wait for a
// sync.Mutex stops the clock of testing/synctest.
type longLock chan struct{}

func newLongLock() longLock { return make(longLock, 1) }

func (l longLock) Lock()   { l <- struct{}{} }
func (l longLock) Unlock() { <-l }

// assertHeld panics if no goroutine holds the lock.
func (l longLock) assertHeld(step string) {
	if len(l) == 0 {
		panic("diskset: " + step + " without its lock")
	}
}
