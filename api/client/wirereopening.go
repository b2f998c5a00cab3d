package client

import (
	"fmt"
	"strings"
)

// Reopening says why a disk that works does not serve, and how far it has come.
type Reopening struct {
	Phase   string `json:"phase"`
	Reason  string `json:"reason"`
	Percent int64  `json:"percent"` // of the index rebuild; an estimate
}

// The phases of a Reopening.
const (
	ReopeningQueued     = "queued" // for the memory that other rebuilds use
	ReopeningRebuilding = "rebuilding"
	ReopeningStalled    = "stalled" // the rebuild makes no progress
	ReopeningWaiting    = "waiting" // for space, or for shards on other nodes
)

// String describes the phase and the reason, in one line.
func (r *Reopening) String() string {
	reason := strings.ReplaceAll(r.Reason, "\n", ": ")
	switch r.Phase {
	case ReopeningQueued:
		return fmt.Sprintf("its index rebuild waits for those of other disks (%s)", reason)
	case ReopeningRebuilding:
		return fmt.Sprintf("rebuilding its index, %d %% done (%s)", r.Percent, reason)
	case ReopeningStalled:
		return fmt.Sprintf("its index rebuild has stalled at %d %% (%s)", r.Percent, reason)
	default:
		return fmt.Sprintf("its store cannot open yet (%s)", reason)
	}
}
