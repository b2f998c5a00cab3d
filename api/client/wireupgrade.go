package client

import "time"

// The states of an upgrade.
const (
	UpgradeInProgress = "in progress" // some nodes run an older release
	UpgradeReversible = "reversible"  // all nodes are upgraded, and can still go back
	UpgradeFinalized  = "finalized"   // no node can go back
)

// Upgrade says whether the nodes of a cluster can return to an earlier release.
type Upgrade struct {
	State string `json:"state"`
	// Previous is the release to which nodes can return. It is absent once the upgrade is finalized.
	Previous string `json:"previous,omitempty"`
	// FinalizeAt is when a reversible upgrade is finalized automatically. It is absent if that is not scheduled.
	FinalizeAt *time.Time `json:"finalize_at,omitempty"`
}

// Finalization is the reply to a request to finalize an upgrade.
type Finalization struct {
	Changed bool `json:"changed"` // false if there was nothing to do
}
