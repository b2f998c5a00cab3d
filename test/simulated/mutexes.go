//go:build simulation

package simulated

import (
	"fmt"
	"slices"
	_ "unsafe" // for go:linkname, which needs -ldflags=-checklinkname=0 here
)

// waitReasons is how many entries of the runtime's tables are used. The linker refuses more than they have.
const waitReasons = 32

//go:linkname waitReasonNames runtime.waitReasonStrings
var waitReasonNames [waitReasons]string

//go:linkname letsTimePass runtime.isIdleInSynctest
var letsTimePass [waitReasons]bool

// WaitForMutexesDurably lets the clock of a synctest bubble advance while goroutines wait for mutexes. Without it, the clock
// stops for good when the holder of a contended mutex waits for a slow disk or peer, as those in Pebble and crypto/tls do.
//
// synctest has no setting for this, because a goroutine outside the bubble might hold the mutex. So call it in a process
// that runs one bubble, before that starts. From then on, no other goroutine may take a lock: the bubble would count a wait
// for it as a deadlock, or let time pass.
func WaitForMutexesDurably() error {
	for _, name := range []string{"sync.Mutex.Lock", "sync.RWMutex.RLock", "sync.RWMutex.Lock"} {
		reason := slices.Index(waitReasonNames[:], name)
		if reason < 0 {
			return fmt.Errorf("this version of Go has no wait reason %q", name)
		}
		letsTimePass[reason] = true
	}
	return nil
}
