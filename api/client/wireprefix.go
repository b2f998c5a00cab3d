package client

// FolderSize is the current objects below a prefix.
type FolderSize struct {
	Prefix     string `json:"prefix"`
	Objects    int64  `json:"objects"`
	Bytes      int64  `json:"bytes"`
	SavedBytes int64  `json:"saved_bytes,omitempty"` // the part of Bytes that compression saves
}

// FolderSizes is the size of a prefix, and those of the folders directly below it.
type FolderSizes struct {
	Prefix     string       `json:"prefix"`
	Objects    int64        `json:"objects"`
	Bytes      int64        `json:"bytes"`
	SavedBytes int64        `json:"saved_bytes,omitempty"` // as in FolderSize
	Folders    []FolderSize `json:"folders"`               // by name
	Next       string       `json:"next,omitempty"`        // if set, only the keys up to this one are counted
}

// Bulk asks for a job on all objects below a prefix.
type Bulk struct {
	Action   string `json:"action"` // delete, copy or rename
	Prefix   string `json:"prefix"`
	ToBucket string `json:"to_bucket,omitempty"`
	ToPrefix string `json:"to_prefix,omitempty"` // replaces Prefix in each key
}

// Parsed is a size and a period as the cluster reads them.
type Parsed struct {
	Bytes   int64   `json:"bytes"`
	Seconds float64 `json:"seconds"`
}
