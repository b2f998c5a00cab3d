// Package replicate is the job that keeps a bucket of a remote equal to a local bucket.
//
//	Watch (primary) ── sees changes after the cursor ──► control.Replication.Due ──► job
//	job: feed page ──► an order for each home ──► commit the cursor
//	                     ├─ to a paired bucket: offer the changed versions (package sitelink)
//	                     ├─ to any other: open the key, HEAD the copy, then PUT, retag or DELETE
//	                     └─ a large object goes to the backlog, and gets an order of its own
//	     renew the receipt at an ais destination ──► replay what that turns out to lack
//
// Everything that survives a crash is in control.Replication: the cursor, the keys to retry, and the parts of the feed
// to read again. Work after the last commit is repeated. One goroutine owns that state; orders only return outcomes.
// What survives a restore of the destination is what its receipt says.
// docs/internals/replicate.md has the safety argument.
package replicate
