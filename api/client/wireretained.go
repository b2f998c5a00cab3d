package client

// Retained has the sums over one page of a bucket's versions, in the sizes that clients sent.
type Retained struct {
	NoncurrentBytes int64 `json:"noncurrent_bytes"` // of the versions that were overwritten or deleted
	// UndoBytes and SnapshotBytes are the parts of NoncurrentBytes that undo and snapshots keep. A version can be in both.
	UndoBytes     int64 `json:"undo_bytes"`
	SnapshotBytes int64 `json:"snapshot_bytes"`
	// Snapshots has, by name, those that have anything in the page.
	Snapshots map[string]SnapshotSpace `json:"snapshots"`
	// Next is set if there are more pages: ask again with after=Next, and add them up.
	Next string `json:"next,omitempty"`
}

// SnapshotSpace is the part of a Retained that one snapshot has.
type SnapshotSpace struct {
	Size            int64 `json:"size,omitempty"`   // of all its objects, if sizes were asked for
	NoncurrentBytes int64 `json:"noncurrent_bytes"` // of its objects that have since been overwritten or deleted
	ExclusiveBytes  int64 `json:"exclusive_bytes"`  // the part of NoncurrentBytes that no other snapshot has
}
