//go:build !replay

package simulated

// Replays reports whether the program was built with test/overlay.
const Replays = false

// Trace knows nothing without that overlay.
func Trace() (turns, hash uint64, stray string) { return 0, 0, "" }
