// Package faultfs is a real, mounted filesystem that fails on command, for tests of whole processes.
//
// It passes everything on to another directory, and does to chosen operations on chosen files what sick disks do:
// errors, delays, hanging, wrong bytes, files that end early. It needs the right to mount, and /dev/fuse.
//
//	process under test ── system calls ──▶ kernel ── FUSE ──▶ FS, in the process of the test ──▶ directory
//	                                                           ▲
//	                                                  Set(Fault{…}, …)
//
// The kernel remembers names for a second, and nothing else. So a fault counts from the next operation on, but for the
// looking up of names that were just used, and what a test does to files in the directory below is seen at once.
//
// The mount does not outlive the test: Close takes it away, open files or not, and a little process of its own does
// so where the test's process ends without having called it.
package faultfs
