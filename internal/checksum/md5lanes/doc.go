// Package md5lanes computes the MD5 of concurrent uploads together.
//
// Each step of MD5 depends on the one before, so one digest leaves most of a core idle. A vector register holds the state
// of eight digests, its lanes, and advances them all in little more than the time of one.
//
//	Write ─► chunks of the upload's backlog ─► sweep: one chunk each of up to eight uploads ─► Sum
//
// No upload waits for the bytes of another. An upload whose backlog is full runs a sweep itself, and takes along what the
// others have. That slows the fastest upload, and so keeps the lanes filled. Short bodies, and concurrent ones on
// processors without AVX2, use crypto/md5 directly.
//
// A long upload that is alone has a goroutine hash its backlog, while it receives and stores the next bytes. That is the
// only goroutine of a group. It ends before Sum or Reset returns.
package md5lanes
