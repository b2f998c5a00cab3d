// Package rawtcp reads and writes TCP connections with less work for the Go scheduler than package net.
//
// The runtime treats every system call as one that may block. It wakes its monitor thread, which gives the processor to
// another thread if the call takes more than about 20 µs. A socket of package net never blocks, so that work is wasted.
// This package makes the same calls without announcing them, and still waits in the runtime's poller, so deadlines and
// Close work as usual.
//
// This is safe only for sockets. A call on a file can wait for the disk whatever its flags, RWF_NOWAIT included, and the
// garbage collector would then stop the process until the disk answers.
package rawtcp
