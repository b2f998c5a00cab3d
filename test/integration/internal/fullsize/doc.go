// Package fullsize checks that the work of real nodes does not grow with what they store. It has only tests and benchmarks.
//
// The nodes get the metadata of full disks without the payload. The generator writes only the stored format of release
// 0.4.0, and the program under test indexes it, so AIS_BIN can name that release or any later one.
// `make bench KIND=full` runs BenchmarkFull. docs/internals/testing.md has the method.
package fullsize
