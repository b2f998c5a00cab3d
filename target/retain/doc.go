// Package retain decides which versions the undo and the snapshots of a bucket keep.
//
// A version is kept if it was the newest of its key at a snapshot, or at any time within the period of undo. The home
// of the key enforces that under the key's lock. Jobs and reports apply the same rules to listings.
//
// The package has no I/O, clock, lock or goroutine.
package retain
