// Package vacancy lets scans of an index jump over deleted keys.
//
// Pebble keeps a deleted key until a compaction removes it, and an iterator steps over each one. A Table remembers the
// ranges in which a scan found many such keys and no live one. Later scans seek past these gaps.
//
//	Table.Commit ── cuts new keys out of ──► gaps ◄── adds what it has found ── Cursor.Close
//	      └── deleted ranges ──► Table.Run scans them, so that no client's scan is the first
//
// A gap never contains a key that is committed or being committed. A cursor takes its gaps and its iterator under the
// table's one lock, so it returns exactly what the iterator alone would. That lock is never held during I/O.
//
// Nothing is stored. After a restart, the first scan of a range finds its gaps again.
package vacancy
