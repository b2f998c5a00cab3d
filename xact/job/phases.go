package job

import "github.com/ais/ais/cmap/control"

// ParameterPhased makes a job of a kind that goes by slots cover them twice. The second phase begins once the first has
// succeeded for all slots. A job that an earlier release has recorded may lack it.
const ParameterPhased = "phased"

// SecondPhaseCheckpoint is the checkpoint of a running job that has completed its first phase.
const SecondPhaseCheckpoint = `{"phase":2}`

// InSecondPhase reports whether a running job has completed its first phase.
func InSecondPhase(x *control.Xaction) bool { return x.Progress.Checkpoint == SecondPhaseCheckpoint }

// InFirstPhase reports whether the task's job has two phases, and this run belongs to the first.
func (t *Task) InFirstPhase() bool {
	return t.Job.Parameters[ParameterPhased] != "" && !t.InSecondPhase()
}

// InSecondPhase reports whether this run belongs to the second phase of its job.
func (t *Task) InSecondPhase() bool { return t.report().SecondPhase }
