//go:build replay

package simulated

import _ "unsafe" // for go:linkname

// Replays reports whether the program was built with test/overlay.
const Replays = true

// Trace returns how often the running goroutine has changed, and a hash of those changes. stray names a function that has
// taken a lock outside the bubble, if any has. See WaitForMutexesDurably for why none may.
//
//go:linkname Trace runtime.replayTrace
func Trace() (turns, hash uint64, stray string)
