// Package md5lanes computes the MD5 of concurrent uploads together.
//
// Each step of MD5 depends on the one before, so one digest leaves most of a core idle. A vector register holds the state
// of eight digests, its lanes, and advances them all in little more than the time of one.
//
//	Write ─► chunks of the upload's backlog ─► sweep: one chunk each of up to eight uploads ─► Sum
//
// The package starts no goroutine, and no upload waits for the bytes of another. An upload whose backlog is full runs a
// sweep itself, and takes along what the others have. That slows the fastest upload, and so keeps the lanes filled.
// Short bodies, an upload that is alone, and processors without AVX2 use crypto/md5 directly.
package md5lanes
