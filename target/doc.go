// Package target is the storage role: it reads, writes, deletes and lists objects over the mountpaths
// of one machine, and replicates them to other targets (docs/internals/replication.md, docs/guides/redundancy.md).
//
// It decides which mountpath a name lies on (its slot, dealt by package mountpath), evaluates
// conditions, and turns requests into records. It is not the disk format (package volume) and knows
// no dialect (packages s3, restapi).
//
//	            ┌ small body: one record ────────────┐
//	Put ─ slot ─┤                                    ├─ latch, condition, stamp ─► volume.Store
//	            └ large body: extents, synced, then ─┘
//
// Its parts are in internal, and none of them sees a Target: slots owns the state of the replication protocol, diskset
// owns the stores, claims decides on their claims, backfill brings replicas in sync, neighbor reads from other replicas,
// and liveness watches the peers. Beside them, packing plans coded sets, and pacing slows background work.
//
// Goroutines: requests run on their callers'. Run starts one for the store of each mountpath, and these loops:
//
//	runSeal         waits for the operations of older maps to end
//	runAsking       asks the other targets whether they use the newest map
//	runTakeover     makes this target ready to serve the slots whose home it is
//	runStables      sends commit watermarks to the replicas
//	runStuck        finishes the writes whose clients no longer wait
//	runPurge        purges tombstones
//	runHeal         repairs the damage that reads have found
//	runLostShards   repairs entries that point into unreadable or freed coded sets
//	runLostEntries  looks for witnesses of the slots of lost disks
//	backfill.Run    copies what the local replicas lack
//	liveness.Run    reports replicas that do not answer
//	disks.Run       records lost disks, and resilvers
//
// Locks: applying is held while a map is applied. The latch of a key (volume.Tx) orders its writes and its
// get-from-neighbor, and is taken before any call of package slots, which keeps its locks to itself. writes counts the
// requests that change a bucket, so that Empty can wait for those that were let in before the bucket was marked as going.
//
// What survives a crash: everything that a call has returned without error for.
package target
