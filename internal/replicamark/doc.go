// Package replicamark reads and writes the mark by which replication recognizes its copies in another store.
//
// docs/internals/replicate.md has the format.
package replicamark
