package job

import (
	"context"
	"fmt"
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/flow"
)

// Task is one run of a job on this node, as its work function sees it. Its methods are safe for concurrent use.
// Done, Reached and Pulse show that the work is alive.
type Task struct {
	Job *control.Xaction
	At  string // the checkpoint of earlier runs

	mu    sync.Mutex
	stop  context.CancelFunc
	told  Report
	began control.Progress // what earlier runs have done
	steps int64

	recounted bool // ExpectMore has replaced the total of earlier runs

	slots    *ais.SlotSet   // the keys that this part covers; nil covers all
	narrowed ais.MapVersion // slots holds no slot that has another home under this map
}

// Pass returns what the task shows to the owner of the data that it changes.
func (t *Task) Pass() Pass {
	t.mu.Lock()
	defer t.mu.Unlock()
	return Pass{Job: t.told.ID, Token: t.told.Token}
}

// AtHome reports whether the task covers only keys of which this target is the home.
func (t *Task) AtHome() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.slots != nil
}

// Expect sets the total amount of work.
func (t *Task) Expect(objects, bytes int64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.told.Progress.ObjectsTotal, t.told.Progress.BytesTotal = objects, bytes
}

// ExpectMore adds to the total amount of work. The total starts at what earlier runs have done.
func (t *Task) ExpectMore(objects, bytes int64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	p := &t.told.Progress
	if !t.recounted {
		p.ObjectsTotal, p.BytesTotal, t.recounted = t.began.Objects, t.began.Bytes, true
	}
	p.ObjectsTotal, p.BytesTotal = p.ObjectsTotal+objects, p.BytesTotal+bytes
}

// ExpectRemaining sets the total to the bytes that are done plus those that remain. The job's progress then goes by bytes.
func (t *Task) ExpectRemaining(bytes int64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	p := &t.told.Progress
	p.ObjectsTotal = 0
	p.BytesTotal = p.Bytes + bytes
}

// Remains sets the bytes that are done from a measurement of those that are not.
func (t *Task) Remains(bytes int64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	p := &t.told.Progress
	done := max(t.began.Bytes, p.BytesTotal-bytes)
	if done > p.Bytes {
		t.told.Waits = ""
	}
	p.Bytes = done
}

// Expected reports whether this run or an earlier one has set the total.
func (t *Task) Expected() bool { return t.report().Progress.ObjectsTotal > 0 }

// Done adds to the figures of the job. It is not a checkpoint.
func (t *Task) Done(objects, bytes int64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.told.Progress.Objects += objects
	t.told.Progress.Bytes += bytes
	t.told.Pulse++
	if objects != 0 || bytes != 0 {
		t.told.Waits = ""
	}
}

// DoneAtLeast raises the figures of the job to a total. Work that an earlier run has counted is thus not counted again.
func (t *Task) DoneAtLeast(objects, bytes int64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	p := &t.told.Progress
	p.Objects, p.Bytes = max(p.Objects, objects), max(p.Bytes, bytes)
	t.told.Pulse++
}

// Wait pauses work that cannot continue for a moment. The job shows the reason until it makes progress again.
func (t *Task) Wait(ctx context.Context, why error) error {
	t.mu.Lock()
	t.told.Waits = "waiting: " + why.Error()
	t.told.Pulse++
	t.mu.Unlock()
	return flow.Sleep(ctx, recheckEvery)
}

// Pulse shows that the work is alive. It does nothing on a nil Task.
func (t *Task) Pulse() {
	if t != nil {
		t.Done(0, 0)
	}
}

// Reached sets the checkpoint: everything up to here is done.
func (t *Task) Reached(at string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.told.At, t.told.Waits = at, ""
	t.told.Pulse++
	t.steps++
}

// Leave records an object that cannot be processed. The job continues, and fails at its end.
func (t *Task) Leave(name string, why error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.told.Left++; t.told.Left == 1 {
		t.told.First = fmt.Sprintf("%q: %v", name, why)
	}
}

// Left returns how many objects this run and the earlier ones could not process.
func (t *Task) Left() int64 { return t.report().Left }

func (t *Task) report() Report {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.told
}

// Run is a Task as its driver sees it.
type Run struct{ *Task }

// NewRun prepares the first run of a job, over all keys.
func NewRun(x *control.Xaction) Run { return ResumeRun(x, Report{ID: x.ID, Token: x.Token}, nil) }

// ResumeRun prepares a run that continues from a report. It covers the keys in slots, or all keys if slots is nil.
func ResumeRun(x *control.Xaction, from Report, slots *ais.SlotSet) Run {
	from.Stage, from.Error = Waiting, ""
	return Run{&Task{Job: x, At: from.At, stop: func() {}, told: from, began: from.Progress, slots: slots}}
}

// Start returns the context for the work function.
func (r Run) Start(ctx context.Context) context.Context {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.told.Stage = Working
	ctx, r.stop = context.WithCancel(ctx)
	return ctx
}

// Cancel ends the context of the work function.
func (r Run) Cancel() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.stop()
}

// End records the result of the work function.
func (r Run) End(err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.stop()
	r.told.Waits = ""
	if err == nil && r.told.Left > 0 {
		err = ais.Errorf(ais.Precondition, "objects skipped: %d; the first is %s", r.told.Left, r.told.First)
	}
	switch {
	case err == nil:
		r.told.Stage = Done
	case Permanent(err):
		r.told.Stage, r.told.Error = Hopeless, err.Error()
	default:
		r.told.Stage, r.told.Error = Broken, err.Error()
	}
}

// Report returns the current progress.
func (r Run) Report() Report { return r.report() }

// Slots returns the slots that the run still covers. It drops those that get another home. The caller must not change the set.
func (r Run) Slots() *ais.SlotSet {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.slots
}

// Sum returns what this run has done, and how many checkpoints it has set.
func (r Run) Sum() (objects, bytes, steps int64) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.told.Progress.Objects - r.began.Objects, r.told.Progress.Bytes - r.began.Bytes, r.steps
}
