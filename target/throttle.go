package target

import (
	"context"
	"runtime"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
)

// The size of a step, in bytes of objects, and the rest after it.
const (
	stepBytesIdle = 1 << 20
	stepBytesBusy = 96 << 10
	stepItemBytes = 512 // what an item counts beside its payload, so that empty objects fill a step too
	restFactor    = 2   // a rest lasts this many times as long as the step before it
	stepRestMax   = time.Second
)

// throttle makes the workers of one backfill or resilver pass yield to clients. Without clients they all run freely.
// With clients, a worker needs one of a few turns for each small step, and keeps the turn while it rests. Turns are
// granted in order and rests are bounded, so the pass always advances.
type throttle struct {
	t          *Target
	turns      chan struct{}
	sourceBusy atomic.Int64 // when a source last reported clients: Unix nanoseconds
}

func (t *Target) newThrottle() *throttle {
	const coresPerTurn = 8 // or disks, for each unit of rebalance.multiplier
	size := max(runtime.GOMAXPROCS(0), len(t.mounts()))
	return &throttle{t: t, turns: make(chan struct{}, max(1, t.opt.Filling().Multiplier*size/coresPerTurn))}
}

// busy reports whether clients are being served, here or by a source.
func (p *throttle) busy() bool {
	return p.t.clientsServed() || time.Now().UnixNano()-p.sourceBusy.Load() < int64(busyFor)
}

// stepper is one worker of a throttle, for one goroutine. A nil stepper never yields: clients wait for its work.
type stepper struct {
	of      *throttle
	hasTurn bool
	began   time.Time
}

type stepperKey struct{}

// stepper returns a new worker, and a context in which pace makes it yield. The caller must call rest at the end.
func (p *throttle) stepper(ctx context.Context) (context.Context, *stepper) {
	s := &stepper{of: p}
	return context.WithValue(ctx, stepperKey{}, s), s
}

func stepperOf(ctx context.Context) *stepper {
	s, _ := ctx.Value(stepperKey{}).(*stepper)
	return s
}

// yielding reports whether steps must be small.
func (s *stepper) yielding() bool { return s != nil && s.of.busy() }

// stepBytes returns how much the next step should move.
func (s *stepper) stepBytes() int {
	if s.yielding() {
		return stepBytesBusy
	}
	return stepBytesIdle
}

// next ends the current step, if there is one, and waits until the next may begin.
func (s *stepper) next(ctx context.Context) error {
	if s.rest(ctx); s.yielding() {
		select {
		case s.of.turns <- struct{}{}:
			s.hasTurn, s.began = true, time.Now()
		case <-ctx.Done():
		}
	}
	if err := ctx.Err(); err != nil {
		return ais.Errorf(ais.Canceled, "move data: %w", err)
	}
	return nil
}

// rest ends the current step.
func (s *stepper) rest(ctx context.Context) {
	if s == nil || !s.hasTurn {
		return
	}
	if s.of.busy() {
		s.of.t.pause(ctx, min(restFactor*time.Since(s.began), stepRestMax))
	}
	s.hasTurn = false
	<-s.of.turns
}
