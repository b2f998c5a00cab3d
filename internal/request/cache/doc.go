// Package cache serves the buckets that have a backend. The remote holds the truth, and local objects are copies.
//
//	gate ─► local.Store ─► home ─┬─► quotas ─► target      copies, and the records of uploads
//	                             └─► remote                misses, writes, deletes
//	everywhere.List ─► Cache.List ─► remote
//
// Every operation on a key reaches its target through the wrapper that Cache.Wrap returns, so all APIs and jobs see the same
// objects. Any replica serves a fresh copy. For everything else a replica answers StaleMap, and the request goes to the home.
//
// The home runs the fills and writes of a key one at a time (keys.go). A fill has two goroutines, one that downloads into a
// window and one that stores from it. Cache.Run ends both, and the one that drops old placeholders.
// No lock is held during I/O, except that of a key.
//
// A write drops the copy before it changes the remote, so a crash leaves only a miss.
// docs/internals/cache.md has the design.
package cache
