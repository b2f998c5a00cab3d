// Package extract writes the objects of stopped nodes as plain files.
//
//	the index of each disk, by key ─▶ merge: the newest record of each version ─▶ a path for each object
//	                                                                                     │
//	files ◀─ read, verify, decrypt ◀─ a batch that fills the memory budget, sorted by position on its disk
//
// Memory does not grow with the number of objects: each batch is written before the next is listed. A file gets its name
// only when it is complete, and no existing file is replaced.
//
// The readers of a batch end before the next begins.
package extract
