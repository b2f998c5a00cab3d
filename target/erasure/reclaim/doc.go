// Package reclaim decides when a coded set may be given up: by the holders of its shards, by a store that cannot read
// it any more, or by a bucket whose policy has changed.
//
// Package erasure runs the protocol that frees a set, and knows nothing of buckets, replicas or disks. The rules here
// supply that knowledge. Each keeps the set when in doubt. They hold no state, and do no I/O except through the
// functions of Rules. docs/internals/coding.md has the protocol.
package reclaim
