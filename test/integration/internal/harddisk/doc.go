// Package harddisk measures real ais and MinIO processes on simulated hard disks. It has only tests and benchmarks.
//
// `make bench KIND=hdd` runs BenchmarkHDD, which judges no figure. TestCounts holds seeks and flushes to their bounds.
// Both use only the command line, S3 and metrics, so AIS_BIN can name a release. docs/internals/hdd.md has the method.
package harddisk
