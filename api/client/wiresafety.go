package client

// The verdicts of a StopCheck.
const (
	VerdictSafe    = "safe"
	VerdictUnsafe  = "unsafe"
	VerdictUnknown = "unknown" // a target does not answer
)

// StopCheck says whether the cluster can do without some nodes or disks.
type StopCheck struct {
	OK      bool     `json:"ok"`
	Verdict string   `json:"verdict"`
	Reasons []string `json:"reasons"` // why it is not safe
	// Permanent says that even a healthy cluster could not stop them, so waiting does not help.
	Permanent bool `json:"permanent,omitempty"`

	// Both lists are the worst case: a target that does not answer counts as holding nothing.
	Unavailable []BucketLoss `json:"unavailable"` // if they stop
	Lost        []BucketLoss `json:"lost"`        // if they are destroyed

	Repair *Repair `json:"repair,omitempty"`
}

// Repair is the data that the cluster has yet to restore or move. What waits for a node that is down or in maintenance
// is left out.
type Repair struct {
	Done bool `json:"done"`

	BackfillSlots int64 `json:"backfill_slots"` // replicas that are not in sync
	ResilverSlots int64 `json:"resilver_slots"` // to move between the disks of a node
	MissingShards int64 `json:"missing_shards"`
	BlockedShards int64 `json:"blocked_shards,omitempty"` // the missing ones for which no disk has room
	MovingShards  int64 `json:"moving_shards"`
	Bytes         int64 `json:"bytes"`

	// WaitingRemovals counts the nodes and disks that leave once the coded sets of the policy auto are narrowed.
	WaitingRemovals int64 `json:"waiting_removals,omitempty"`

	// Both are absent until the bytes have been seen to fall.
	BytesPerSecond   int64 `json:"bytes_per_second,omitempty"`
	RemainingSeconds int64 `json:"remaining_seconds,omitempty"`

	// Silent are the live targets that did not answer. The figures are unreliable then.
	Silent []string `json:"silent,omitempty"`
}
