// Package folderzip streams the objects below a prefix as one zip file.
//
// New lists and checks the objects, so that most failures happen before a reply begins. Write then reads one object
// after another, uncompressed. After a failure it leaves out the central directory, without which a zip file is invalid.
//
// The package starts no goroutines and stores nothing. An Archive holds the names of its objects in memory.
package folderzip
