package backfill

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/internal/diskset"
	"github.com/ais/ais/target/precopy"
)

// Status is the progress of a run, which is the backfill under one map version. It converts to target.RebalanceStatus.
type Status struct {
	Version               ais.MapVersion
	ObjRcv, SizeRcv       int64 // entries and parts, and their bytes as clients sent them
	ObjSent, SizeSent     int64
	SlotsTotal, SlotsDone int
	Start, End            time.Time // End is zero while it runs
	Aborted               bool
	Err                   string // of the last attempt that failed, until there is progress again

	// SlotsBlocked lack objects of which no reachable copy can be read. Unreadable has some of their keys, and never changes.
	SlotsBlocked int
	Unreadable   map[ais.BucketID][]string
}

const (
	// runsMax bounds progress.runs.
	runsMax = 4096

	firstWarning = 30 * time.Second
	nextWarning  = 5 * time.Minute

	// blockedAfter leaves a source the time to repair its damage from another replica.
	blockedAfter = 30 * time.Second
)

// progress keeps the Status of the recent runs. No decision depends on it.
type progress struct {
	logger *slog.Logger

	mu          sync.Mutex
	runs        map[ais.MapVersion]*Status
	newest      ais.MapVersion
	warnAt      time.Time // the next warning, if attempts keep failing
	blockedAt   time.Time // since when each pass of the newest run has met unreadable objects, or zero
	withAdvance int       // SlotsDone of the newest run, with what its pre-copy amounts to
}

func (p *progress) status(v ais.MapVersion) (Status, bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	run := p.runs[v]
	if run == nil {
		return Status{}, false
	}
	status := *run
	if v == p.newest {
		status.SlotsDone = precopy.ShownDone(run.SlotsDone, p.withAdvance, run.SlotsTotal)
	}
	return status, true
}

// run returns the run of a map version, and starts it if there is none. p.mu is held.
func (p *progress) run(v ais.MapVersion, now time.Time) *Status {
	if p.runs[v] == nil {
		p.retireBefore(v, now)
		p.runs[v] = &Status{Version: v, Start: now}
	}
	if v > p.newest {
		p.newest = v
		p.withAdvance = 0
		p.blockedAt = time.Time{}
	}
	return p.runs[v]
}

// retireBefore ends the runs of older maps, and forgets the oldest. p.mu is held.
func (p *progress) retireBefore(v ais.MapVersion, now time.Time) {
	for old, run := range p.runs {
		if old < v && run.End.IsZero() {
			run.End = now
			run.Aborted = run.SlotsDone < run.SlotsTotal
		}
		if len(p.runs) >= runsMax && old+runsMax <= v {
			delete(p.runs, old)
		}
	}
}

// begin notes a pass over some slots. It reopens a run that has ended.
func (p *progress) begin(v ais.MapVersion, slots int, now time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	run := p.run(v, now)
	run.End = time.Time{}
	run.Aborted = false
	run.SlotsTotal = run.SlotsDone + slots
}

// ended notes the unreadable objects of a pass that was not interrupted.
func (p *progress) ended(v ais.MapVersion, blocked *diskset.BlockedSlots, now time.Time) {
	slots, keys := blocked.Summary()
	p.mu.Lock()
	defer p.mu.Unlock()
	run := p.run(v, now)
	switch {
	case slots == 0:
		p.blockedAt = time.Time{}
		run.SlotsBlocked = 0
		run.Unreadable = nil
	case p.blockedAt.IsZero():
		p.blockedAt = now
	case now.Sub(p.blockedAt) >= blockedAfter:
		run.SlotsBlocked = slots
		run.Unreadable = keys
	}
}

// claimed notes that slots are in sync.
func (p *progress) claimed(slots int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if run := p.runs[p.newest]; run != nil && slots > 0 {
		run.SlotsDone += slots
		run.Err = ""
	}
}

// failed records an attempt, and warns now and then while no slot has been finished since the first failure.
func (p *progress) failed(ctx context.Context, err error, now time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	run := p.run(p.newest, now)
	level := slog.LevelDebug
	if run.Err == "" {
		p.warnAt = now.Add(firstWarning)
	} else if now.After(p.warnAt) {
		p.warnAt = now.Add(nextWarning)
		level = slog.LevelWarn
	}
	run.Err = err.Error()
	p.logger.Log(ctx, level, "backfill makes no progress", "map", run.Version, "slots", run.SlotsTotal-run.SlotsDone, "err", err)
}

// complete notes that nothing is left to backfill.
func (p *progress) complete(v ais.MapVersion, now time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if run := p.run(v, now); run.End.IsZero() {
		run.End = now
		run.SlotsDone = run.SlotsTotal
		run.Err = ""
	}
}

// abort notes that an operator has ended the run.
func (p *progress) abort(v ais.MapVersion, now time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if run := p.runs[v]; run != nil && run.End.IsZero() {
		run.End = now
		run.Aborted = true
	}
}

func (p *progress) received(gain diskset.Gain) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if run := p.runs[p.newest]; run != nil {
		run.ObjRcv += gain.Objects
		run.SizeRcv += gain.Bytes
	}
}

// precopied counts objects that a pre-copy has stored. That is progress, although it finishes no slot.
func (p *progress) precopied(gain volume.Filled) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if run := p.runs[p.newest]; run != nil {
		run.ObjRcv += gain.Objects
		run.SizeRcv += gain.Bytes
		run.Err = ""
	}
}

// advanced notes how many slots the running pre-copy amounts to.
func (p *progress) advanced(slots int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if run := p.runs[p.newest]; run != nil {
		p.withAdvance = run.SlotsDone + slots
	}
}

func (p *progress) sent(v ais.MapVersion, bytes int64, now time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	run := p.runs[v]
	if run == nil {
		run = p.run(v, now)
		run.End = now // until this target begins a backfill of its own
	}
	run.ObjSent++
	run.SizeSent += bytes
}
