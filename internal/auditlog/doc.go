// Package auditlog stores who did what, as JSON lines in files of bounded size.
//
//	Append ─→ queue (4 MiB) ─→ Run ─→ NAME.jsonl ─rotate→ NAME-000001.jsonl, NAME-000002.jsonl, …
//
// A file holds one Record per line. The active file has the number after that of the newest rotated one, so a position
// (file number, offset) stays valid across a rotation.
//
// Append never blocks. If the queue is full or a write fails, lines are dropped and counted, and the next successful
// write starts with a record that gives their number.
//
// Run is the only writer. It opens the file for each batch, so deleting files to free space is safe, and it syncs once
// a second. A crash of the process loses the queue; a power failure also loses the last second.
package auditlog
