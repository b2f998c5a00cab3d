package pace

import (
	"context"
	"runtime"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/program/flow"
)

// The size of a step, in bytes of objects, and the rest after it.
const (
	BytesIdle  = 1 << 20
	BytesBusy  = 96 << 10
	ItemBytes  = 512                     // what an item counts beside its payload, so that empty objects fill a step too
	BytesRoom  = BytesIdle + BytesIdle/4 // for the records of one step, which may end a little past its size
	restFactor = 2                       // a rest lasts this many times as long as the step before it
	restMax    = time.Second

	// BusyFor is how long a node counts as busy after a client's operation.
	BusyFor = 250 * time.Millisecond
)

// Throttle makes the workers of one backfill or resilver pass yield to clients. Without clients they all run freely.
// With clients, a worker needs one of a few turns for each small step, and keeps the turn while it rests. Turns are
// granted in order and rests are bounded, so the pass always advances.
type Throttle struct {
	clients    func() bool
	turns      chan struct{}
	sourceBusy atomic.Int64 // when a source last reported clients: Unix nanoseconds
}

// New returns a throttle for a node with so many disks. clients reports whether the node is busy.
func New(multiplier, disks int, clients func() bool) *Throttle {
	const coresPerTurn = 8 // or disks, for each unit of rebalance.multiplier
	return &Throttle{clients: clients, turns: make(chan struct{}, max(1, multiplier*max(runtime.GOMAXPROCS(0), disks)/coresPerTurn))}
}

// SourceBusy notes that a source has reported clients.
func (p *Throttle) SourceBusy(at time.Time) { p.sourceBusy.Store(at.UnixNano()) }

func (p *Throttle) busy() bool {
	return p.clients() || time.Now().UnixNano()-p.sourceBusy.Load() < int64(BusyFor)
}

// Worker is one goroutine of a throttle. A nil Worker never yields: clients wait for its work.
type Worker struct {
	of      *Throttle
	hasTurn bool
	began   time.Time
}

type workerKey struct{}

// Worker returns a new worker, and a context that carries it. The caller must call Rest at the end.
func (p *Throttle) Worker(ctx context.Context) (context.Context, *Worker) {
	w := &Worker{of: p}
	return context.WithValue(ctx, workerKey{}, w), w
}

// Of returns the worker of a context, or nil.
func Of(ctx context.Context) *Worker {
	w, _ := ctx.Value(workerKey{}).(*Worker)
	return w
}

// Yielding reports whether steps must be small.
func (w *Worker) Yielding() bool { return w != nil && w.of.busy() }

// StepBytes returns how much the next step should move.
func (w *Worker) StepBytes() int {
	if w.Yielding() {
		return BytesBusy
	}
	return BytesIdle
}

// Next ends the current step, if there is one, and waits until the next may begin.
func (w *Worker) Next(ctx context.Context) error {
	if w.Rest(ctx); w.Yielding() {
		select {
		case w.of.turns <- struct{}{}:
			w.hasTurn, w.began = true, time.Now()
		case <-ctx.Done():
		}
	}
	if err := ctx.Err(); err != nil {
		return ais.Errorf(ais.Canceled, "move data: %w", err)
	}
	return nil
}

// Rest ends the current step.
func (w *Worker) Rest(ctx context.Context) {
	if w == nil || !w.hasTurn {
		return
	}
	if w.of.busy() {
		_ = flow.Sleep(ctx, min(restFactor*time.Since(w.began), restMax))
	}
	w.hasTurn = false
	<-w.of.turns
}
