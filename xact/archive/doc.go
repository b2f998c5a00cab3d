// Package archive has the jobs that move data between a bucket and its archive.
//
// The jobs archive and stage run on each target, for the keys of which it is the home. Their queue is the archive state of
// the versions, which the index lists, so they keep no cursor. Every change is a conditional step of internal/jobs/archive, so
// they need no fencing either. The job archive-clean deletes the copies that no version refers to, and archive-inspect
// checks the others.
//
// docs/internals/archive.md has the safety argument.
package archive
