// Package transporttest is a network within the process, for tests. Its endpoints are those of package transport, over
// pipes in the place of TCP and TLS, so one suite of tests holds for both.
//
// Its faults act on bytes under way, as a network's do, per direction. Under testing/synctest its clock is the bubble's.
// There, handlers of HTTP must not use RequestCtx.Error or reset the reply's header: fasthttp would start the goroutine
// that renders dates.
//
// Locks: Memory.mu before lane.mu.
package transporttest
