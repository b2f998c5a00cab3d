package xact

import (
	"time"

	"github.com/ais/ais"
)

// When runners are heard of.
const (
	BeatEvery = 2 * time.Second // each tells the primary how it fares; at once when a job has ended
	LostAfter = 7 * time.Second // three beats were missed: its jobs go to others
)

// Beat is what a runner says of itself to the primary. It travels as JSON.
type Beat struct {
	Node       ais.NodeID                `json:"node"`
	Epoch      ais.Epoch                 `json:"epoch"`
	Kinds      []string                  `json:"kinds"` // that it can do
	Limits     Limits                    `json:"limits"`
	Load       float64                   `json:"load"`             // processes that want a processor, for each of them; 0 where it cannot be told
	Free       map[ais.MountpathID]int64 `json:"free,omitempty"`   // bytes of its disks
	Speeds     map[string]Speed          `json:"speeds,omitempty"` // by kind
	Jobs       []Report                  `json:"jobs,omitempty"`
	Candidates []Candidate               `json:"candidates,omitempty"`

	Prefers     []ais.NodeID `json:"prefers,omitempty"`     // jobs.preferred_targets
	Partitioned bool         `json:"partitioned,omitempty"` // it knows partitioned jobs, and jobs that cover all buckets
}

// Limits are what a runner gives to jobs.
type Limits struct {
	Tasks  int   `json:"tasks"`  // places: jobs at a time; 0 takes none
	Memory int64 `json:"memory"` // bytes, of all its jobs together
}

// Speed is what a runner has done of a kind since it started.
type Speed struct {
	Ended   int64   `json:"ended"`
	Failed  int64   `json:"failed"` // of them
	Steps   int64   `json:"steps"`  // from checkpoint to checkpoint
	Objects int64   `json:"objects"`
	Bytes   int64   `json:"bytes"`
	Seconds float64 `json:"seconds"` // that it was at work
}

// PerSecond is how many objects it did in a second; 0 if it has done none.
func (s Speed) PerSecond() float64 {
	if s.Seconds <= 0 {
		return 0
	}
	return float64(s.Objects) / s.Seconds
}
