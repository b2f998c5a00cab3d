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
// docs/internals/replicate.md has the protocol.
//
// # Safety
//
// Each item is a hazard, and what protects against it.
//
//   - A client has written the key at the destination, as after a failover. Only an object with this bucket's mark is
//     replaced or deleted, on the condition that it is still there, unless an operator resyncs or prunes.
//   - A copy comes back through a ring that cannot be seen. It replaces nothing, by the same rule. If its key was deleted
//     meanwhile, the bucket refuses it, because the mark names the buckets that it has passed.
//   - An old tombstone outlives a lost object. The deletion must be newer than the copy's mark, and than the
//     replication's first page.
//   - Recovery gives an old tombstone a new stamp. A forced forget or detach, and force-new, change the feed's epoch or
//     generation. No deletion counts until the full pass that follows has ended.
//   - Removing the bucket deletes every key. The removal first ends the replication. A runner commits between reading
//     deletions and sending them, which then fails.
//   - A listing is empty, cut off or out of order. Only pruning lists, and it deletes only listed keys that have no
//     object. It needs --force for an empty bucket, and after a loss.
//   - A request lands after a later one. Tokens cannot fence a remote. After a takeover, or a write without an answer,
//     the feed is read again 15 minutes later, when S3 refuses the old signature. A request that is delayed for longer,
//     or behind a gateway that has answered, needs --resync.
package replicate
