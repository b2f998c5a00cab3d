// Package pacing slows the background work of a target. It limits the bytes that the work transfers, and makes it rest
// while clients are being served. The time of each disk is shared elsewhere, by package disktime.
//
// It starts no goroutine and stores nothing. Its only mutex is never held during a wait or a call.
package pacing
