package client

import "time"

// ReplicationStatus says how far the remote copy of a bucket is.
type ReplicationStatus struct {
	Bucket      string `json:"bucket"`
	Destination string `json:"destination"` // REMOTE/BUCKET[/PREFIX]
	State       string `json:"state"`       // "synced", "syncing", "incomplete" or "failing"
	LagSeconds  int64  `json:"lag_seconds"` // of the oldest change that is not at the destination, failed keys included
	// Pending counts the changes that wait, up to 1,000. It is -1 if the change feed cannot be read.
	Pending     int  `json:"pending"`
	PendingMore bool `json:"pending_more"`
	// PendingDeletions counts the deletions and delete markers that are kept until the destination has them.
	PendingDeletions int `json:"pending_deletions"`
	// WaitsFor says why the state is not "synced" although no change of this bucket waits.
	WaitsFor string `json:"waits_for,omitempty"`
	// Failed keys are retried. Skipped ones are replicated when they change.
	Failed      []ReplicationKey `json:"failed"`
	FailedMore  bool             `json:"failed_more"`
	Skipped     []ReplicationKey `json:"skipped"`
	SkippedMore bool             `json:"skipped_more"`
	// LastError stays after the replication has recovered.
	LastError     string    `json:"last_error,omitempty"`
	LastErrorTime time.Time `json:"last_error_time,omitzero"`
	PruneNeeded   bool      `json:"prune_needed"` // deletions may have been missed
	DataLost      bool      `json:"data_lost"`    // the destination may have objects that the cluster has lost
	// Mode is "versions" or "current", once the destination has answered. ModeReason says why it is "current".
	Mode       string `json:"mode,omitempty"`
	ModeReason string `json:"mode_reason,omitempty"`
	TwoWay     bool   `json:"two_way,omitempty"` // the destination replicates to this bucket
}

// ReplicationKey is a key that was not replicated.
type ReplicationKey struct {
	Name   string    `json:"name"`
	Reason string    `json:"reason"`
	Since  time.Time `json:"since"`
}
