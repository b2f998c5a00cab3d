// Package top sums up the last minute of a node's requests in fixed memory: who was busiest, what was slowest, and why
// requests failed.
//
// A Tally has six intervals of ten seconds, of about 100 KiB each. Their tables keep the keys with the most load,
// however many keys there are. A key that was displaced loses its counts, so no figure is too high.
//
// One lock guards a Tally. The package starts no goroutine, reads no clock and stores nothing.
package top
