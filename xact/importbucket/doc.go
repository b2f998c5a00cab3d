// Package importbucket is the job that copies a bucket of a remote into a local bucket.
//
//	source listing ─┐                               ┌─► home: GET, verify, store
//	                ├─► runner: compare each key ───┼─► home: update tags and locks
//	local listing  ─┘                               └─► home: confirm, delete (final pass)
//
// The runner (pass.go, key.go, window.go) carries no payload. It sends one order at a time for each key to the key's home (home.go,
// copy.go, multipart.go). Its goroutines end with the run, and those of a home with the order.
//
// Nothing but the checkpoint, a key, survives a crash: the two listings show what is left to do.
//
// # Safety
//
// Each item is a hazard, and what protects against it.
//
//   - A retry duplicates a version, or a late write lands above a delete marker. Each write names the newest version
//     that the runner saw, and the home checks that under the key's lock.
//   - A retry brings back what a client deleted. The property remote.import blocks all changes to objects. The command
//     that removes it records the job's id, so a later run of that job does nothing.
//   - The source changes during a read. Reads are pinned by version id and ETag. After a mismatch the key is listed
//     again.
//   - A listing fails, is empty or has gaps. A version is deleted only after a read of its version id got the verdict
//     absent, or a different object under a key that is listed. An empty source is refused.
//   - A delete uncovers a deleted object. The data versions of a key are deleted oldest first, and its delete markers
//     last.
//   - The bucket has other data. No version is added to or deleted from a key that has data without a valid mark.
//   - The source hides tags or locks for lack of a permission. A pass tests for that first, warns, and leaves them
//     unchanged in local versions.
package importbucket
