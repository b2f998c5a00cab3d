// Package member reads the files inside a shard, which is an object that holds a tar, tar.gz or zip archive.
//
//	gate.Caller ─▶ decryption ─▶ Table of the version (built on first use, cached) ─▶ a byte range of the shard
//
// The format is detected from the content. Members are regular files: links are not followed, and names are never used as
// paths. The first of several files with one name counts. Bytes come from ais.ObjectReader, so they are verified.
//
// A table is cached under the identity of the object version, so it is never stale. A Store keeps it for other nodes and
// later processes (stored.go).
//
// A batch holds a Shard open for all its members. The Shard reads members before their turn where that saves reading the
// same bytes again, and keeps them in a Room.
//
// Tar headers are parsed by archive/tar. The zip directory is parsed here, because archive/zip keeps several hundred
// bytes for each entry and cannot stop at a limit.
//
// The package starts no goroutines. Tables.mu and Table.parked.mu are never held over I/O or together.
package member
