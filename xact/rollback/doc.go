// Package rollback returns the objects of a versioned bucket to a snapshot or a time, by adding versions.
//
// Service starts the job and previews it. Each target then works on the keys of which it is the home:
//
//	versions of a key -> keyHistory (pure) -> examiner (reads, authorizes) -> a new version or a delete marker
//
// The job's first phase only restores. The second, which also deletes, begins once that has succeeded on all targets.
//
// A key that already has the wanted content needs nothing, so any part of the job can be repeated. A version above the
// cut that Service made is never covered. docs/internals/snapshots.md has the argument.
package rollback
