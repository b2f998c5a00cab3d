// Package powercut cuts the power of a real server, under real filesystems. It has only tests, which need root.
//
//	ais server ─► system calls ─► ext4, XFS or btrfs ─► volatile disks of test/hdd
//
// All other crash tests either replace internal/disk or leave the page cache intact, so only these notice a sync that
// does not reach the disk. docs/internals/hdd.md says where the cuts fall.
//
// The server is AIS_MINIATURE_BIN or AIS_BIN. Without those it is the test binary itself, which lets test/mutants change it.
package powercut
