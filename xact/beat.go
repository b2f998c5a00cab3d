package xact

import (
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/xact/job"
)

// When runners are heard of.
const (
	BeatEvery = 2 * time.Second // each tells the primary how it fares; at once when a job has ended
	LostAfter = 7 * time.Second // three beats were missed: its jobs go to others
)

// Beat is what a runner says of itself to the primary. It travels as JSON.
type Beat struct {
	Node       ais.NodeID       `json:"node"`
	Epoch      ais.Epoch        `json:"epoch"`
	Kinds      []string         `json:"kinds"` // that it can do
	Limits     Limits           `json:"limits"`
	Load       float64          `json:"load"`             // processes that want a processor, for each of them; 0 where it cannot be told
	Speeds     map[string]Speed `json:"speeds,omitempty"` // by kind
	Jobs       []Report         `json:"jobs,omitempty"`
	Candidates []Candidate      `json:"candidates,omitempty"`

	Prefers []ais.NodeID `json:"prefers,omitempty"` // jobs.preferred_targets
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

// Stage is how far a runner is with a job.
type Stage job.Stage

// The stages.
const (
	Waiting  = Stage(job.Waiting)
	Working  = Stage(job.Working)
	Done     = Stage(job.Done)
	Broken   = Stage(job.Broken)
	Hopeless = Stage(job.Hopeless)
)

// Report is a node's progress on one job. The node repeats it in each heartbeat until the job has ended.
type Report struct {
	ID       string           `json:"id"`
	Token    uint64           `json:"token"`
	Stage    Stage            `json:"stage"`
	Progress control.Progress `json:"progress"` // over all runs, without the checkpoint
	At       string           `json:"at,omitempty"`
	Left     int64            `json:"left,omitempty"`  // objects that could not be processed
	First    string           `json:"first,omitempty"` // the first of them, with the reason
	Error    string           `json:"error,omitempty"`
	Pulse    int64            `json:"pulse,omitempty"` // grows while the work is alive, even if it changes nothing

	// Only in a part of a partitioned job, except Why.
	Map     ais.MapVersion `json:"map,omitempty"`     // the part covers all of the target's slots under this map
	Why     string         `json:"why,omitempty"`     // what the part waits for, or why it was restarted
	Started int64          `json:"started,omitempty"` // Unix milliseconds
	Ended   int64          `json:"ended,omitempty"`

	SecondPhase bool `json:"second_phase,omitempty"` // all but Progress and Started are about the second phase of the job
}

// Candidate is work that a detector has found.
type Candidate job.Candidate
