// Package tarspool keeps an uploaded tar file until all of it has been checked.
//
// Fill decompresses the upload into a temporary file, and shows each member's header on the way. Walk then reads the
// members from that file, so memory does not grow with their number or size.
//
// It starts no goroutine. Nothing survives a crash.
package tarspool
