package client

import "time"

// Change reports that one version of a key has changed.
type Change struct {
	Name    string `json:"name"`
	Deleted bool   `json:"deleted"` // the key has no current object
	// Event is what became of the version: "written", "delete_marker" or "removed".
	Event   string `json:"event"`
	Version string `json:"version,omitempty"` // absent for the null version

	// The key's current object when the page was read. They are zero if Deleted is set.
	Size           int64     `json:"size"`
	ETag           string    `json:"etag,omitempty"`
	Modified       time.Time `json:"modified,omitzero"`
	CurrentVersion string    `json:"current_version,omitempty"`
}

// ChangePage is a page of a bucket's change feed.
type ChangePage struct {
	Changes []Change `json:"changes"`
	Cursor  string   `json:"cursor"` // continues the feed after this page
	More    bool     `json:"more"`   // false: all changes that were acknowledged before the request have been reported
}
