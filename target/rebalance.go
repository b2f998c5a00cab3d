package target

import (
	"context"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/redundancy/precopy"
	"github.com/ais/ais/target/internal/diskset"
	"github.com/ais/ais/target/internal/neighbor"
	"github.com/ais/ais/target/internal/pacing"
	"github.com/ais/ais/volume"
)

// Filling says how copies are filled, and whether now.
type Filling struct {
	Enabled    bool
	Version    ais.MapVersion // ignored: work is counted under the map version in force
	Aborted    bool           // by an operator: the run of this map is over
	Multiplier int            // slots that are filled side by side
	Bandwidth  int64          // bytes a second that come in at most; 0 is no bound

	Compress      bool          // sources are asked for compressed replies
	SourceTimeout time.Duration // the longest wait for one reply of a source; 0 is no bound
}

// rebalanceLimits is Options.Filling as pacing.Limits.
type rebalanceLimits func() Filling

func (l rebalanceLimits) Bandwidth() int64 { return l().Bandwidth }

func (l rebalanceLimits) Multiplier() int { return max(1, l().Multiplier) }

// withSources returns the context of a backfill pass.
func (t *Target) withSources(ctx context.Context) context.Context {
	return neighbor.WithSources(ctx, func() neighbor.CallSettings {
		how := t.opt.Filling()
		return neighbor.CallSettings{Compress: how.Compress, Timeout: how.SourceTimeout}
	}, t.opt.Logger)
}

// RebalanceStatus is what the fill under one map has done here.
type RebalanceStatus struct {
	Version               ais.MapVersion
	ObjRcv, SizeRcv       int64 // entries and parts fetched, and the bytes of them as clients sent them
	ObjSent, SizeSent     int64
	SlotsTotal, SlotsDone int
	Start, End            time.Time // End zero: it goes on
	Aborted               bool
	Err                   string // of the newest attempt that failed, until there is progress again
}

// filling is the fills of this target.
type filling struct {
	mu     sync.Mutex
	runs   map[ais.MapVersion]*RebalanceStatus
	newest ais.MapVersion
	warnAt time.Time // the next warning, if attempts keep failing

	withAdvance int // SlotsDone of the newest run, with what its pre-copy amounts to

	wholeAt  atomic.Uint64
	caughtUp atomic.Uint64 // the map version under which no backfill is due, or 0
	walkedAt atomic.Uint64 // the last map version under which this target was the source of a pre-copy

	reads firstReads
}

// runsMax bounds filling.runs.
const runsMax = 4096

func (f *filling) init() { f.runs = map[ais.MapVersion]*RebalanceStatus{} }

func (f *filling) run(v ais.MapVersion, now time.Time) *RebalanceStatus {
	r := f.runs[v]
	if r == nil {
		for old := range f.runs {
			if len(f.runs) >= runsMax && old+runsMax <= v {
				delete(f.runs, old)
			}
		}
		for old, x := range f.runs {
			if old < v && x.End.IsZero() {
				x.End, x.Aborted = now, x.SlotsDone < x.SlotsTotal
			}
		}
		r = &RebalanceStatus{Version: v, Start: now}
		f.runs[v] = r
	}
	if v > f.newest {
		f.withAdvance = 0
	}
	f.newest = max(f.newest, v)
	return r
}

func (f *filling) begin(v ais.MapVersion, slots int, now time.Time) {
	f.mu.Lock()
	defer f.mu.Unlock()
	r := f.run(v, now)
	if !r.End.IsZero() { // it goes on after it was stopped
		r.End, r.Aborted = time.Time{}, false
	}
	r.SlotsTotal = r.SlotsDone + slots
}

// done notes that slots are whole.
func (f *filling) done(slots int) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if r := f.runs[f.newest]; r != nil && slots > 0 {
		r.SlotsDone, r.Err = r.SlotsDone+slots, ""
	}
}

// failed records an attempt, and warns now and then while no slot has been finished since the first failure.
func (f *filling) failed(ctx context.Context, log *slog.Logger, err error, now time.Time) {
	const firstWarning, nextWarning = 30 * time.Second, 5 * time.Minute
	f.mu.Lock()
	defer f.mu.Unlock()
	r, level := f.run(f.newest, now), slog.LevelDebug
	if r.Err == "" {
		f.warnAt = now.Add(firstWarning)
	} else if now.After(f.warnAt) {
		f.warnAt, level = now.Add(nextWarning), slog.LevelWarn
	}
	r.Err = err.Error()
	log.Log(ctx, level, "backfill makes no progress", "map", r.Version, "slots", r.SlotsTotal-r.SlotsDone, "err", err)
}

// complete notes that nothing is left to fill.
func (f *filling) complete(v ais.MapVersion, now time.Time) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if r := f.run(v, now); r.End.IsZero() {
		r.End, r.SlotsDone, r.Err = now, r.SlotsTotal, ""
	}
}

// stopped notes that an operator has ended the run.
func (f *filling) stopped(v ais.MapVersion, how Filling, now time.Time) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if r := f.runs[v]; r != nil && r.End.IsZero() && how.Aborted {
		r.End, r.Aborted = now, true
	}
}

// setWhole notes under which map everything is here, 0 for none; it reports whether that is news.
func (f *filling) setWhole(v ais.MapVersion) bool { return f.wholeAt.Swap(uint64(v)) != uint64(v) }

func (f *filling) whole() ais.MapVersion { return ais.MapVersion(f.wholeAt.Load()) }

func (f *filling) received(g diskset.Gain, pacer *pacing.Pacer) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if r := f.runs[f.newest]; r != nil {
		r.ObjRcv, r.SizeRcv = r.ObjRcv+g.Objects, r.SizeRcv+g.Bytes
	}
	pacer.Spend(g.RecordBytes) // extents were charged as they came
}

// precopied counts objects that a pre-copy has stored. That is progress, although it finishes no slot.
func (f *filling) precopied(gained volume.Filled) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if r := f.runs[f.newest]; r != nil {
		r.ObjRcv += gained.Objects
		r.SizeRcv += gained.Bytes
		r.Err = ""
	}
}

// advanced notes how many slots the running pre-copy amounts to.
func (f *filling) advanced(slots int) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if r := f.runs[f.newest]; r != nil {
		f.withAdvance = r.SlotsDone + slots
	}
}

// sent counts an object that another target has fetched under a map version.
func (f *filling) sent(v ais.MapVersion, bytes int64, now time.Time) {
	f.mu.Lock()
	defer f.mu.Unlock()
	r := f.runs[v]
	if r == nil {
		r = f.run(v, now)
		r.End = now // until this target begins a backfill of its own
	}
	r.ObjSent, r.SizeSent = r.ObjSent+1, r.SizeSent+bytes
}

// Rebalance is how the fill under a map fares here, or fared; false where nothing is known of it.
func (t *Target) Rebalance(v ais.MapVersion) (RebalanceStatus, bool) {
	t.fills.mu.Lock()
	defer t.fills.mu.Unlock()
	r := t.fills.runs[v]
	if r == nil {
		return RebalanceStatus{}, false
	}
	status := *r
	if v == t.fills.newest {
		status.SlotsDone = precopy.ShownDone(r.SlotsDone, t.fills.withAdvance, r.SlotsTotal)
	}
	return status, true
}
