// Package packing is what a home remembers while an ec job runs: the sets that it has planned, and the volumes that
// each run has visited. Nothing of it is durable. It starts no goroutine, and its lock is not held during I/O.
package packing
