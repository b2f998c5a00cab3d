// Package packing is the home's part in making coded sets. An ec job has the home Plan a set of its cold records, reads
// the data shards with ReadPlanned, and calls Commit once all shards are stored. Commit makes every replica point into
// the set.
//
// Nothing here is durable: a plan ends with the process, and has no effect before Commit. The package starts no lasting
// goroutine, and the lock of its table is not held during I/O.
package packing
