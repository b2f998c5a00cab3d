// Package offline opens the directories and disks of stopped nodes for reading. It writes nothing to them and takes no lock.
//
// It has no reader of its own. The control log and the stores are opened as at a start, on a disk.Overlay, which keeps what
// recovery and an index rebuild write in a scratch folder.
//
//	directories ─▶ find: node directories, mountpaths ─▶ the newest control state, the secrets ─▶ Sources
//	                                                                                                │
//	                                  volume.Store ◀─ Disk.Read, with the shards of all disks ◀─────┘
//
// Sources owns one goroutine, for the key service. Close ends it, and removes the scratch folder.
package offline
