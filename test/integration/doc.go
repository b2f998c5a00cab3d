// Package integration tests ais from outside: the real binary as a process, real ports, real
// clients. It has no code but tests, and knows nothing of the inside but what users know.
//
//	TestMain ─► go build bin ─► node (a process, its ports, its log)
//	                              ▲ S3, REST         ▲ signals, files
//	    s3cmd, aws, rclone, restic, s3fs,        kill -9, full disk,
//	    minio-go, aws-sdk-go-v2, ais, raw HTTP   flipped bits, cut files
//
// What is expected comes from a model in the test: values say of themselves which write they are
// (value_test.go), so a reply is judged by its bytes alone.
//
// The tests of clusters (cluster*_test.go) start several nodes that join each other, and kill, stop, cut off,
// wipe and upgrade them; the network between them is one of namespaces where it is to be cut. The one that
// attacks a cluster knows more than users do: the wire, and the authority's key.
//
// Tests assert outcomes and wait on conditions; their deadline, hangMax, only detects hangs. Limits on time and
// memory are in the benchmarks of timing_test.go, which run the same scenarios (`make bench KIND=timings`).
//
// .ci/suites assigns every test to a suite. `make test` runs the suite "main", and .ci/run adds those that a change selects.
//
// Every test runs at each of three sizes (size_test.go):
//
//	default     Little data and few rounds. Most nodes run the miniature build on one thread, with their files in
//	            /dev/shm if that has room and TMPDIR is not set. Those of startRealFleet run as in production,
//	            except that all processes share a timer slack (relaxTimers).
//	AIS_FULL=1  More data and rounds, and builds of all releases, not only the previous one. All nodes run as in production.
//	AIS_LONG=1  The full size, with still more data and rounds.
//
// AIS_BIN names a binary to test in place of both builds, and AIS_MINIATURE_BIN one in place of the miniature build.
// A node is started by a test, belongs to it, and is ended with it; nothing else is ever killed.
package integration
