// Package remote is the S3 client for the endpoints that an administrator has defined in the control state.
//
//	job ── Bucket.Get, Put, List, … ── call: sign, send, repeat ── judge ── an error with a Verdict
//	                                     └── doubtful failure of one key: does the bucket answer?
//
// Only this package reads a remote's replies (verdict.go). Jobs act on the Verdict of an error.
//
// A client uses only the remote's own keys and address: no ambient credentials, no proxy from the environment, no
// redirects, and the bucket in the path. Only Amazon S3 is followed, to its own endpoint for a bucket's region (region.go).
// The keys are sealed by the cluster's sealing key and bound to the remote's name and URL.
//
// The package starts no goroutines beyond those of net/http, and writes nothing to disk.
package remote
