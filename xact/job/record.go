package job

import (
	"encoding/json"
	"strconv"

	"github.com/ais/ais"
	"github.com/ais/ais/control"
)

// Pass accompanies every change that a job makes. The node that owns the data refuses a pass that is out of date.
type Pass struct {
	Job   string
	Token uint64
}

// Candidate is work that a detector has found.
type Candidate struct {
	Kind       string               `json:"kind"`
	Scope      control.XactionScope `json:"scope"`
	Parameters map[string]string    `json:"parameters,omitempty"` // of the job
	Reason     string               `json:"reason"`
	Priority   int                  `json:"priority"`        // the highest starts first
	Detected   int64                `json:"detected"`        // Unix milliseconds
	Space      int64                `json:"space,omitempty"` // bytes that a job on one volume needs on its mountpath
}

// Stage is how far a node is with a job.
type Stage string

// The stages.
const (
	Waiting  Stage = "waiting"
	Working  Stage = "working"
	Done     Stage = "done"
	Broken   Stage = "broken"   // failed; another try may help
	Hopeless Stage = "hopeless" // failed for good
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

	// Only in a part of a partitioned job.
	Map     ais.MapVersion `json:"map,omitempty"`     // the part covers all of the target's slots under this map
	Why     string         `json:"why,omitempty"`     // what the part waits for, or why it was restarted
	Started int64          `json:"started,omitempty"` // Unix milliseconds
	Ended   int64          `json:"ended,omitempty"`
}

// Checkpoint is the position of a leased job, as stored in Progress.Checkpoint.
type Checkpoint struct {
	At    string `json:"at,omitempty"`    // everything up to here is done; the kind defines the form
	Left  int64  `json:"left,omitempty"`  // objects before At that could not be processed
	First string `json:"first,omitempty"` // the first of them, with the reason
	Tries int    `json:"tries,omitempty"` // runs that ended without getting past At
	Why   string `json:"why,omitempty"`   // how the last of them ended
	// Last is the node of that run. The scheduler tries another node first.
	Last ais.NodeID `json:"last,omitzero"`
}

// CheckpointOf reads a job's checkpoint. An unreadable one counts as none, so the job starts over.
func CheckpointOf(x *control.Xaction) Checkpoint {
	if x.Progress.Checkpoint == "" {
		return Checkpoint{}
	}
	var c Checkpoint
	if json.Unmarshal([]byte(x.Progress.Checkpoint), &c) != nil {
		return Checkpoint{}
	}
	return c
}

// IDParameter names the parameter that holds the id of the bucket given in another parameter.
func IDParameter(name string) string { return name + "_id" }

// OtherBucket returns the bucket that ParameterTo names, or 0.
func OtherBucket(x *control.Xaction) ais.BucketID {
	text := x.Parameters[IDParameter(ParameterTo)]
	if text == "" {
		return 0
	}
	n, err := strconv.ParseUint(text, 10, 64)
	if err != nil {
		return 0
	}
	return ais.BucketID(n)
}

// upgradedLevel is the command level of the first release that has partitioned jobs.
const upgradedLevel = 3

// Upgraded reports whether every node knows partitioned jobs, jobs that cover all buckets, and their calls.
func Upgraded(v *control.View) bool { return v.Level() >= upgradedLevel }

// Automatic reports whether a detector asked for a job of a partitioned kind.
func Automatic(x *control.Xaction) bool { return x.Parameters[ParameterAutomatic] != "" }

// LastAutomatic returns the automatic job of a kind that completed or failed last, or nil.
// Trimming the job table keeps that job.
func LastAutomatic(v *control.View, kind string) (last *control.Xaction) {
	for _, x := range v.Xactions() {
		ran := x.State == control.XactionCompleted || x.State == control.XactionFailed
		if ran && x.Kind == kind && Automatic(x) && (last == nil || x.Revision > last.Revision) {
			last = x
		}
	}
	return last
}
