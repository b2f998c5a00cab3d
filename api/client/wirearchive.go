package client

import "time"

// ArchivedObject is the archive state of one object version.
type ArchivedObject struct {
	Name    string `json:"name"`
	Version string `json:"version"` // "null" for the null version
	// ID is unique to this content within the bucket, also among the null versions of a key.
	ID    string `json:"id"`
	Size  int64  `json:"size"`
	State string `json:"state"` // resident, pending, copied, released, restoring, restored or failed
	Class string `json:"class,omitempty"`
	// Locator identifies the copy in the archive. SHA256 is that of the stored bytes, in hexadecimal, once the copy is verified.
	Locator string    `json:"locator,omitempty"`
	SHA256  string    `json:"sha256,omitempty"`
	Expiry  time.Time `json:"expiry,omitzero"` // of a restore
	Error   string    `json:"error,omitempty"` // why the copy is unusable, or why the last transfer failed
}

// ArchiveEntry is a version in a listing by archive state.
type ArchiveEntry struct {
	Name     string    `json:"name"`
	Version  string    `json:"version"`
	Size     int64     `json:"size"`
	Modified time.Time `json:"modified"`
}

// ArchivePage is versions in key order. If Next is set, continue with after=Next and after_version=NextVersion.
type ArchivePage struct {
	Objects     []ArchiveEntry `json:"objects"`
	Next        string         `json:"next,omitempty"`
	NextVersion string         `json:"next_version,omitempty"`
}
