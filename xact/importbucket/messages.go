package importbucket

//go:generate ../../.ci/tool msgp -io=false -tests=false -unexported

// The actions of an order.
const (
	actionCopy    = "copy"    // add Source on top of Local, the newest version; without Local the key must be absent
	actionRefresh = "refresh" // give Local the tags and lock of Source
	actionRemove  = "remove"  // delete Local
	actionDiscard = "discard" // abort Upload if an import began it
)

// order asks the home of a key for one step.
type order struct {
	Job       string  `msg:"job"`
	Token     uint64  `msg:"token"`
	Index     uint64  `msg:"index"` // of the control state that the home must have
	Action    string  `msg:"action"`
	Key       string  `msg:"key"`
	Versioned bool    `msg:"versioned,omitempty"` // the source has versions
	Locks     bool    `msg:"locks,omitempty"`     // the source has object lock
	NoTags    bool    `msg:"no_tags,omitempty"`   // the keys may not read tags
	NoLocks   bool    `msg:"no_locks,omitempty"`  // nor locks
	Source    version `msg:"source"`
	Local     *stored `msg:"local,omitempty"`
	Upload    []byte  `msg:"upload,omitempty"`
}

// version is a version or delete marker as the source lists it.
type version struct {
	ID       string `msg:"id,omitempty"` // "" if the source has no versions
	ETag     string `msg:"etag,omitempty"`
	Size     int64  `msg:"size,omitempty"`
	Modified int64  `msg:"modified"` // Unix milliseconds
	Marker   bool   `msg:"marker,omitempty"`
	Details  string `msg:"details,omitempty"` // the fingerprint of its tags and lock, if the listing shows them
}

// stored is a local version or delete marker.
type stored struct {
	Version  []byte `msg:"version"`
	Modified int64  `msg:"modified"`
}

type result struct {
	Stored *stored `msg:"stored,omitempty"` // what a copy has added
}
