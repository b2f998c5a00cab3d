// Package withheld keeps the objects that only a returning disk has, in files that no request reads.
//
// Such an object was either deleted while the disk was away, or the other replicas have lost it as a torn write. Nothing
// tells the two apart, so it can be neither served nor erased. Its record leaves the store like that of a deleted
// object, after a copy has become durable here. 'ais extract' reads the copies, and 'vacuum --all' erases them.
//
// Each object is one file, <mountpath>/.ais/withheld/<slot>-<stamp>:
//
//	┌───────────────┬────────────────────────┬─────────┬─────────────────────────┐
//	│ head length 4 │ record head in transit │ content │ CRC32C of all before  4 │
//	└───────────────┴────────────────────────┴─────────┴─────────────────────────┘
//
// The content is decompressed, and stays encrypted. That of an erasure-coded object is copied too, so a file needs no
// shard. A file has the suffix .tmp until it is complete. The package starts no goroutine.
package withheld
