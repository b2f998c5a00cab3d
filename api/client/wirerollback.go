package client

import "time"

// Rollback returns the objects of a bucket to a snapshot or to a time. It has one of Snapshot, To and Deleted.
type Rollback struct {
	Snapshot string    `json:"snapshot,omitempty"`
	To       time.Time `json:"to,omitzero"`
	Prefix   string    `json:"prefix,omitempty"`
	// Deleted restores the newest version of each deleted key, and changes nothing else.
	Deleted bool `json:"deleted,omitempty"`
}

// RollbackChange is what a rollback would do to one key.
type RollbackChange struct {
	Name   string `json:"name"`
	Action string `json:"action"` // restore, delete or skip
	// These describe the version to restore, if there is one.
	Version  string    `json:"version,omitempty"`
	Size     int64     `json:"size"`
	Modified time.Time `json:"modified,omitzero"`

	Reason string `json:"reason,omitempty"` // of a skip
}

// RollbackPage is a part of the preview of a rollback. It may be empty although it is truncated.
type RollbackPage struct {
	Changes   []RollbackChange `json:"changes"`
	Truncated bool             `json:"truncated"`
	Next      string           `json:"next,omitempty"`
}
