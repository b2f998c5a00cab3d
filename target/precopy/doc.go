// Package precopy copies most records of many slots at the sequential speed of the disks. It decides nothing: a backfill
// or resilver compares each slot afterwards, copies what is still missing, and alone marks the slot as in sync.
//
//	source disk ─ volume.Walker ─ Page ─► stream ─┬─► sink ─ volume.Filler ─ receiving disk, Progress
//	source disk ─ volume.Walker ─ Page ─► stream ─┴─► sink ─ volume.Filler ─ receiving disk, Progress
//
// Run has one goroutine for each source disk (a stream) and one for each receiving disk (a sink). Options.Pages bounds the
// pages between them. A source keeps no state.
//
// A Progress advances only past records that are durable. It is a hint: without it the copy reads more, and with a wrong
// one it leaves more to the comparison. Its file is an XXH3 hash (8 bytes, little-endian) of the rest, which
// is one savedProgress in MessagePack.
package precopy
