// Package remote is the S3 client for the endpoints that an administrator has defined in the control state.
//
//	job ── Bucket.Send, Get, List, … ── call: sign, send, repeat ── judge ── an error with a Verdict
//	                                      └── doubtful failure of one key: does the bucket answer?
//
// Only this package reads a remote's replies (verdict.go) and knows its digests (digest.go). Jobs act on the Verdict of an error.
// Every object is uploaded by Bucket.Send (transfer.go), within a bound on the bytes in flight (flight.go).
//
// A client uses only what the remote's definition names: no ambient credentials, no metadata service, no proxy from the
// environment, and no redirects. Only Amazon S3 is followed, to its own endpoint for a bucket's region (region.go).
// The secrets are sealed by the cluster's sealing key and bound to the remote's name, URL and proxy.
//
// The goroutines of a transfer end with its call, or with the Close of its body. The package writes nothing to disk, and
// reads only web identity files.
package remote
