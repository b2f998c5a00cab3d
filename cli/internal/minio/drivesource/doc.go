// Package drivesource serves a drive of MinIO to import jobs, as the read-only part of S3 that they call. The process that
// was given the drive's path runs it, so no request to a node names a local file.
//
// Listings are those of MinIO, with tags and locks. They leave out what has proved to be damaged, so that a further pass
// copies the rest of a key's versions. Every request needs a signature with the source's own random key.
package drivesource
