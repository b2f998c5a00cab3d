// Package archive has the jobs that move data between a bucket and its archive.
//
// The jobs archive and stage run on each target, for the keys of which it is the home. Their queue is the archive state of
// the versions, which the index lists, so they keep no cursor. Every change is a conditional step of internal/lifecycle/archivestate, so
// they need no fencing either. The job archive-clean deletes the copies that no version refers to, and archive-inspect
// checks the others.
//
// # Safety
//
// Each item is a hazard, and what protects against it.
//
//   - Data is released without a good copy. The job reads the copy back and compares its hash with that of the bytes
//     that it read locally. The store itself refuses a stub without a recorded hash.
//   - The key is overwritten, or a restore is canceled, during a transfer. Every step requires the created stamp and
//     the state that the job saw.
//   - An inspection replaces a copy. Only for a version with local bytes. The step that records the new locator also
//     clears the hash, so no release can follow until a copy is verified.
//   - Two nodes work on one version. Each attempt first records a new random locator, and only the last recorded one
//     can be confirmed. A late upload goes to a key that nothing uses.
//   - The cleanup deletes a copy that is needed. A copy is deleted only if a consistent read finds no such version, or
//     another locator. A locator is recorded before its upload and never again, so that answer is final.
//   - Lost stubs look like deletions. The bucket's property archive-intact holds the cluster generation. A forced loss
//     removes it first, as does a node that finds damage or an older snapshot on the only replica, and force-new
//     changes the generation. Before each batch of deletes, the job catches up with the control state of all targets
//     and checks the property.
//   - Two buckets or clusters share a location. Each archive is a directory with a random name. In it, the cleanup
//     deletes only keys with the exact form of a copy, including the random locator.
//   - A snapshot of the cluster runs beside its original, and takes the newer copies for unused. Each renews a token in
//     the directory before and after it uploads, and before each batch of deletes. A foreign one suspends the cleanup (tokens.go).
//   - A version is released while its archive is removed. The job waits until all targets know that the archive is
//     closing, which stops releases. It removes the archive after a listing finds no version with a state, and only
//     from that revision of the bucket.
package archive
