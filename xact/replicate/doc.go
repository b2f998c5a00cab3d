// Package replicate is the job that keeps a bucket of a remote equal to the current objects of a local bucket.
//
//	Watch (primary) ── sees changes after the cursor ──► control.Replication.Due ──► job
//	job: feed page ──► for each key: open it, HEAD the copy, then PUT, retag or DELETE ──► commit the cursor
//
// Everything that survives a crash is in control.Replication: the cursor, the keys to retry, and the parts of the feed
// to read again. Work after the last commit is repeated. One goroutine owns that state; the workers of a batch only
// return outcomes. docs/internals/replicate.md has the safety argument.
package replicate
