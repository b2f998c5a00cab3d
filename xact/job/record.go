package job

import (
	"strconv"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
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
	Priority   int                  `json:"priority"` // the highest starts first
	Detected   int64                `json:"detected"` // Unix milliseconds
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

// Report is the state of a Run.
type Report struct {
	ID       string
	Token    uint64
	Stage    Stage
	Progress control.Progress // over all runs, without the checkpoint
	At       string
	Left     int64  // objects that could not be processed
	First    string // the first of them, with the reason
	Error    string
	Waits    string // what the work waits for; see Task.Wait
	Pulse    int64  // grows while the work is alive, even if it changes nothing

	SecondPhase bool // see ParameterPhased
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

// Automatic reports whether a detector asked for a job of a partitioned or continuous kind.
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
