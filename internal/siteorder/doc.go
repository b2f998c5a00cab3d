// Package siteorder decides which write of a key wins when two clusters write to paired buckets.
//
// The state of a key only grows: versions and deletions are added, and attributes get later stamps. Two sites that have
// offered each other their records are therefore equal, in whichever order and however often the offers arrived.
// docs/internals/replicate.md has the rules and the byte layouts.
//
// The package has no I/O, clock, lock or goroutine.
package siteorder
