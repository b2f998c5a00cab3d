// Package facts keeps what the system records of one store say: floors, purges, marks, claims, losses and the list of volumes.
// It neither reads nor writes a disk, and leaves limits, notices of removal and location lists to the index.
//
//	committer, recovery ─ Apply ─► Table ─► Dead, Purgeable, Claim, Since, List, ...
//	recovery ─────────── Opened ─►       ─► UnwrittenLoss ─► the store writes the record ─► Apply
//
// # Invariant
//
// Every answer is a function of the set of applied records and of the argument of Opened. The order of the records does not
// matter, nor how often each is applied. Apply reports the records that say nothing any more, and the others alone give the
// same answers. This relies on one rule for writers, which UnwrittenLoss keeps: a loss record has all slots of the
// earlier ones of its volume.
//
// # Goroutines
//
// There are none. Only Apply and Opened change a table. Its lock is a leaf, and no method waits for anything else.
//
// # What survives a crash
//
// Nothing here does. The store applies its records again when it opens. Losses that were passed to Opened and have no record
// yet are found again through the store's file "unrecorded".
package facts
