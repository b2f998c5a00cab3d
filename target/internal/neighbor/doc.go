// Package neighbor reads slots from their other replicas. It chooses whom to ask, lists their records, and stores
// copies on the local disks. Its callers decide what to copy or drop: backfill, get-from-neighbor, takeover and the
// repair of damage.
//
//	Inquiry ─► a witness ─► Client.Words, ScanAll ─► items ─► Client.Pull ─► diskset.Intake
//
// Calls run on their callers' goroutines, except that Words asks all nodes concurrently and waits for them. The package
// takes no lock of a slot, and writes no claim.
package neighbor
