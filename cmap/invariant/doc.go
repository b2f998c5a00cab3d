// Package invariant accompanies the steps of the redundancy code that cannot be undone.
//
// Assert states an invariant before such a step. Mark tells a simulation that the step was taken, so that it can check
// the disks at that moment, and fail if its scenarios never get there. docs/internals/simulation.md says more.
//
// Both use the logger that the caller has already. The package has no state, goroutine or lock.
package invariant
