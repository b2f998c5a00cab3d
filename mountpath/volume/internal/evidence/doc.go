// Package evidence decides whether a volume should exist, how far its file must reach, and whether a gap in it is damage.
// Nine sources testify to that, and any of them can be stale or lost:
//
//	source           where it is             what it says
//	durable_to       each record's head      the bytes before this offset were synced
//	footer           the end of the file     the volume is complete
//	limit            a system record         the volume was durable exactly to this offset
//	list             a system record         these volumes exist
//	gone             a system record         this volume was removed on purpose
//	indexed to       the volume's index row  the volume exists, and was durable to this offset
//	untorn           the volume's index row  the first torn write begins here
//	tick             outside the store       the volume was durable to this offset, or sealed
//	unrecorded       a file of the store     an earlier recovery found damage that may hide keys
//
// Recovery learns them one after another. At each step it passes those at hand to Weigh, and acts on the verdict.
//
// # Invariant
//
// Weigh is a pure function. A source that is left at its zero value is silent. Bytes that a source calls durable never
// count as a torn write.
//
// There is no state, lock or goroutine here, and so nothing that a crash could lose.
package evidence
