package runner

import (
	"cmp"
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/xact"
	"github.com/ais/ais/xact/job"
)

const (
	watchEvery = time.Second     // how often a running part is checked for activity
	saveEvery  = 5 * time.Second // how often its cursor is written
)

// errYielded ends an automatic pass that makes way for a requested job.
var errYielded = errors.New("interrupted for a requested job")

// lane lets a target work on one part of a kind at a time, in the order of arrival.
type lane struct {
	turn      chan struct{}
	requested atomic.Int32 // requested parts that wait for their turn
	rest      flow.Rest    // after a failure, the kind's detector is ignored for a while
}

// part is this target's share of a partitioned job. It makes one pass, and another whenever more work turns up while the
// job is running: slots that move here, or new candidates for an automatic job.
type part struct {
	runner *Runner
	job    *control.Xaction
	kind   *job.Kind
	lane   *lane
	stop   context.CancelFunc

	// Only the part's goroutine uses these.
	failure string       // of an earlier pass
	slots   *ais.SlotSet // of the pass under way, for a kind that goes by slots
	covered ais.SlotSet  // by finished passes

	mu   sync.Mutex  // the part's goroutine holds it to write what follows, others to read it
	last xact.Report // while no run is under way
	run  run
}

func newPart(r *Runner, k *job.Kind, x *control.Xaction) *part {
	// A node that has applied this revision knows that the job runs, so it serves as the token.
	return &part{runner: r, job: x, kind: k, lane: r.lanes[k.Name], last: xact.Report{ID: x.ID, Token: uint64(x.Revision), Stage: xact.Waiting}}
}

func (p *part) report() xact.Report {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.run.Task == nil {
		return p.last
	}
	r := p.run.Report()
	r.Stage, r.Error = xact.Working, "" // the part decides what the end of a run means
	return r
}

// update changes the report between runs, and sends a heartbeat if the primary may be waiting for the change.
func (p *part) update(change func(*xact.Report)) {
	p.mu.Lock()
	defer p.mu.Unlock()
	before := p.last
	if change(&p.last); p.last != before {
		flow.Wake(p.runner.due)
	}
}

// serve works until ctx ends, which it does when the job has.
func (p *part) serve(ctx context.Context) {
	p.load()
	tick := time.NewTicker(xact.BeatEvery)
	defer tick.Stop()
	for ctx.Err() == nil {
		var changed <-chan struct{}
		if p.kind.BySlot {
			changed = p.runner.config.State.Changed()
		}
		p.followPhase()
		if p.hasWork() {
			if p.pass(ctx); p.kind.BySlot {
				continue
			}
		}
		select {
		case <-changed:
		case <-tick.C:
		case <-ctx.Done():
		}
	}
}

// followPhase starts the part over when its job has entered the second phase.
func (p *part) followPhase() {
	x, ok := p.runner.config.State.View().Xaction(p.job.ID)
	if !ok || !job.InSecondPhase(x) || p.last.SecondPhase {
		return
	}
	p.failure = ""
	p.slots = nil
	p.covered = ais.SlotSet{}
	p.update(func(r *xact.Report) {
		*r = xact.Report{ID: r.ID, Token: r.Token, Stage: xact.Waiting, Progress: r.Progress, Started: r.Started, SecondPhase: true}
	})
}

// detected reports whether the part does what this target's detector finds.
func (p *part) detected() bool { return job.Automatic(p.job) && p.kind.Detect != nil }

// hasWork reports whether a pass is needed. If not, the part counts as ended.
func (p *part) hasWork() bool {
	var checked ais.MapVersion
	switch m := p.runner.config.State.View().Map(); {
	case p.kind.BySlot && p.slots != nil:
		return true
	case p.kind.BySlot && p.last.Map == m.Version():
		return false
	case p.kind.BySlot:
		var gained ais.SlotSet
		for i := range ais.Slots {
			if home, _ := m.Home(ais.Slot(i)); home == p.runner.config.Node && !p.covered.Has(ais.Slot(i)) {
				gained.Add(ais.Slot(i))
			}
		}
		if checked = m.Version(); gained.Count() > 0 {
			p.slots = &gained
			p.update(func(r *xact.Report) { r.At = "" })
			return true
		}
	case p.detected():
		if len(p.runner.detect(p.kind)) > 0 {
			p.failure = ""
			p.update(func(r *xact.Report) { r.At, r.Left, r.First = "", 0, "" })
			return true
		}
	case p.last.Ended == 0:
		return true
	}
	p.update(func(r *xact.Report) { p.end(r); r.Map = checked })
	return false
}

func (p *part) end(r *xact.Report) {
	if r.Stage, r.Error, r.Why = xact.Done, p.failure, ""; p.failure != "" {
		r.Stage = xact.Hopeless
	}
}

// pass waits for the part's turn and works through it.
func (p *part) pass(ctx context.Context) {
	p.update(func(r *xact.Report) {
		r.Stage, r.Error, r.Map, r.Ended, r.Why = xact.Waiting, "", 0, 0, "waits for another "+p.kind.Name+" job on this node"
	})
	if !p.takeTurn(ctx) {
		return
	}
	defer func() { <-p.lane.turn }()
	p.update(func(r *xact.Report) { r.Started, r.Why = cmp.Or(r.Started, time.Now().UnixMilli()), "" })
	before, began := p.last.Progress, time.Now()
	failure, err := p.try(ctx)
	if err != nil { // the node stops, the job has ended, or the part yields
		if p.update(func(r *xact.Report) { r.Stage, r.Why = xact.Waiting, err.Error() }); p.runner.running(p.job.ID) {
			p.save()
		}
		return
	}
	if p.failure = cmp.Or(failure, p.failure); failure != "" && p.detected() && !p.runner.config.Paced[p.kind.Name] {
		p.lane.rest.Begin(xact.RestAfter)
	}
	if p.slots != nil {
		for slot := range p.slots.All() {
			p.covered.Add(slot)
		}
		p.slots = nil
	}
	p.runner.account(p.job, began, failure, p.last.Progress.Objects-before.Objects, p.last.Progress.Bytes-before.Bytes, 0)
	p.update(func(r *xact.Report) { p.end(r); r.Ended = time.Now().UnixMilli() })
	p.save()
}

func (p *part) takeTurn(ctx context.Context) bool {
	if !job.Automatic(p.job) {
		p.lane.requested.Add(1)
		defer p.lane.requested.Add(-1)
	}
	select {
	case p.lane.turn <- struct{}{}:
		return true
	case <-ctx.Done():
		return false
	}
}

// try runs the work function until it succeeds or has failed for good, and returns that failure. The error says why it
// was interrupted.
func (p *part) try(ctx context.Context) (failure string, interrupted error) {
	for tries := 1; ; tries++ {
		before := p.last
		r, err := p.runOnce(ctx)
		if err != nil || r.Stage == xact.Done {
			return "", err
		}
		if r.At != before.At || r.Progress.Objects > before.Progress.Objects {
			tries = 1
		}
		if r.Stage == xact.Hopeless || tries >= p.kind.Tries {
			return r.Error, nil
		}
		p.update(func(last *xact.Report) { last.Why = "retrying after: " + r.Error })
		if err := flow.Sleep(ctx, xact.Backoff(tries)); err != nil {
			return "", err
		}
	}
}

// runOnce runs the work function once. Meanwhile it saves the cursor, and cancels a run that is stuck or has to yield.
func (p *part) runOnce(ctx context.Context) (result xact.Report, interrupted error) {
	current := resume(p.job, p.last, p.slots)
	under, done := current.Start(ctx), make(chan error, 1)
	p.mu.Lock()
	p.run = current
	p.mu.Unlock()
	go func() { done <- p.runner.config.Works[p.kind.Name](under, current.task()) }()

	tick := time.NewTicker(watchEvery)
	defer tick.Stop()
	var canceled error
	pulse, active, saved := p.last.Pulse, time.Now(), time.Now()
	for {
		select {
		case err := <-done:
			if err != nil {
				err = cmp.Or(context.Cause(ctx), canceled, err)
			}
			current.End(err)
			result = current.Report()
			p.mu.Lock()
			p.run, p.last, p.slots = run{}, result, current.Slots()
			p.last.Stage, p.last.Error = xact.Working, ""
			p.mu.Unlock()
			if err != nil && (ctx.Err() != nil || errors.Is(err, errYielded)) {
				return result, err
			}
			return result, nil
		case now := <-tick.C:
			if newest := current.Report().Pulse; newest != pulse {
				pulse, active = newest, now
			}
			if now.Sub(saved) >= saveEvery && active.After(saved) {
				p.save()
				saved = now
			}
			switch idle := now.Sub(active); {
			case canceled != nil:
			case idle > 2*p.kind.Step:
				canceled = ais.Errorf(ais.Unavailable, "no progress for %s", idle.Round(time.Second))
				p.runner.config.Log.Warn("job is stuck, restarting its part", "job", p.job.ID, "kind", p.kind.Name, "idle", idle)
				current.Cancel()
			case p.kind.Yields && job.Automatic(p.job) && p.lane.requested.Load() > 0:
				canceled = errYielded
				current.Cancel()
			}
		}
	}
}
