// Package bufpool recycles byte buffers of 512 bytes to 9 MiB for the whole process.
//
// A new large buffer must be zeroed and paged in, which costs more than filling it. The garbage collector frees buffers
// that are not reused, so returning one is optional. The package has no goroutines, and is safe for concurrent use.
package bufpool
