// Package cache serves the buckets that have a backend. The remote holds the truth, and local objects are copies.
//
//	gate ─► localstore.Store ─► home ─┬─► quotas ─► target      copies, and the records of uploads
//	                             └─► remote                misses, writes, deletes
//	clusterstore.Store.List ─► Cache.List ─► remote
//
// Every operation on a key reaches its target through the wrapper that Cache.Wrap returns, so all APIs and jobs see the same
// objects. Any replica serves a fresh copy. For everything else a replica answers StaleMap, and the request goes to the home.
//
// The home runs the fills and writes of a key one at a time (keys.go). A fill has three goroutines: one downloads into a
// window, one hashes from it and one stores from it. Cache.Run ends them, and the one that drops old placeholders.
// No lock is held during I/O, except that of a key.
//
// A write drops the copy before it changes the remote, so a crash leaves only a miss.
// docs/internals/cache.md has the design.
//
// # A copy is never older than an acknowledged write
//
// Each item is a hazard, and what protects against it.
//
//   - A fill stores the old object after a write. The home runs the fills and writes of a key one at a time. A write
//     makes a fill give up its copy, and reads during a write store nothing.
//   - The home crashes during a write. It drops the copy on all replicas before it changes the remote, and commits the
//     new one afterwards.
//   - The client's checksum fails. The remote gets the last bytes only after it has passed.
//   - The key moves during a fill. A copy is committed only under the map version at which its transfer began, and is
//     never handed to another home.
//   - The new home fills while the old one still writes. After a map change, the writer has the new home compare its
//     copy with the remote before it acknowledges.
package cache
