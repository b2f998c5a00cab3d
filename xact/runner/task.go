package runner

import (
	"cmp"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/xact"
	"github.com/ais/ais/xact/job"
)

// Task is a job that this node has, as its Work sees it.
type Task struct {
	Job *control.Xaction // as it was given
	At  string           // all up to here was done by runners before
	*job.Task
}

// run is one call of a work function.
type run struct {
	job.Run
	from xact.Report // what it continues from
}

// newRun prepares a run of a leased job from its checkpoint in the job table.
func newRun(x *control.Xaction) run {
	c, done := xact.CheckpointOf(x), x.Progress
	done.Checkpoint = ""
	return resume(x, xact.Report{ID: x.ID, Token: x.Token, At: c.At, Left: c.Left, First: c.First, Progress: done}, nil)
}

func resume(x *control.Xaction, from xact.Report, slots *ais.SlotSet) run {
	state := job.Report{ID: from.ID, Token: from.Token, Progress: from.Progress, At: from.At, Left: from.Left, First: from.First, Pulse: from.Pulse,
		SecondPhase: from.SecondPhase}
	return run{job.ResumeRun(x, state, slots), from}
}

func (r run) task() *Task { return &Task{Job: r.Job, At: r.At, Task: r.Task} }

// Report returns the progress as heartbeats carry it.
func (r run) Report() xact.Report {
	now, out := r.Run.Report(), r.from
	out.Stage, out.Error, out.Progress, out.Pulse = xact.Stage(now.Stage), now.Error, now.Progress, now.Pulse
	out.At, out.Left, out.First = now.At, now.Left, now.First
	out.Why = cmp.Or(now.Waits, out.Why)
	return out
}
