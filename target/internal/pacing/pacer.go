package pacing

import (
	"context"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/program/flow"
	"github.com/ais/ais/internal/redundancy/precopy"
	"github.com/ais/ais/internal/storage/disktime"
)

const (
	// window is the period over which bytes are counted.
	window = time.Second
	// clientsLinger is for how long a client's operation counts as present.
	clientsLinger = 250 * time.Millisecond
	// takeoverLead is the head start of takeovers after a map change.
	takeoverLead = 300 * time.Millisecond
	// unitsPerMachine is the rebalance.multiplier at which a paced copy may occupy all cores.
	unitsPerMachine = 24
)

// Limits returns the current settings.
type Limits interface {
	// Bandwidth returns rebalance.bandwidth in bytes a second, or 0 for no limit.
	Bandwidth() int64
	// Multiplier returns rebalance.multiplier, which is at least 1.
	Multiplier() int
}

// Pacer paces the background work of one target. It is safe for concurrent use.
type Pacer struct {
	limits   Limits
	servedAt atomic.Int64 // the last operation of a client, in Unix nanoseconds

	mu         sync.Mutex
	spentBytes int64
	spentFrom  time.Time
}

// New returns a Pacer that has seen no client.
func New(limits Limits) *Pacer { return &Pacer{limits: limits} }

// Served notes that a client's operation is under way.
func (p *Pacer) Served(now time.Time) { p.servedAt.Store(now.UnixNano()) }

func (p *Pacer) hasClients() bool {
	return time.Now().UnixNano()-p.servedAt.Load() < int64(clientsLinger)
}

// YieldToTakeover lets the takeovers on all nodes go first after a map change, because requests wait for them.
func (p *Pacer) YieldToTakeover(ctx context.Context) {
	if p.hasClients() {
		_ = flow.Sleep(ctx, takeoverLead)
	}
}

// Precopy returns the pace of a pre-copy. One that restores redundancy has none.
func (p *Pacer) Precopy(class disktime.Class) *precopy.Pace {
	if class != disktime.Move {
		return nil
	}
	return &precopy.Pace{Clients: p.hasClients, Cores: p.cores}
}

func (p *Pacer) cores() float64 {
	return float64(runtime.GOMAXPROCS(0)*p.limits.Multiplier()) / unitsPerMachine
}

// PageBytes reduces the size of a pre-copy's page, or all pages together would overshoot a low limit for seconds.
func (p *Pacer) PageBytes(wanted int) int {
	limit := p.limits.Bandwidth()
	if limit <= 0 {
		return wanted
	}
	return int(min(int64(wanted), max(1, limit/64)))
}

type backgroundKey struct{}

// InBackground marks work for which no client waits. Wait delays only such work.
func InBackground(ctx context.Context) context.Context {
	return context.WithValue(ctx, backgroundKey{}, true)
}

// Wait precedes a transfer. It delays background work until the bytes spent so far are within the limit.
func (p *Pacer) Wait(ctx context.Context) error {
	if ctx.Value(backgroundKey{}) == nil {
		return nil
	}
	if delay := p.delay(time.Now()); delay > 0 {
		_ = flow.Sleep(ctx, delay)
	}
	if err := ctx.Err(); err != nil {
		return ais.Errorf(ais.Canceled, "backfill: %w", err)
	}
	return nil
}

func (p *Pacer) delay(now time.Time) time.Duration {
	limit := p.limits.Bandwidth()
	if limit <= 0 {
		return 0
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if elapsed := now.Sub(p.spentFrom); elapsed > window {
		allowed := int64(float64(limit) * elapsed.Seconds())
		p.spentBytes = max(0, p.spentBytes-allowed)
		p.spentFrom = now
	}
	return time.Duration(float64(p.spentBytes-limit) / float64(limit) * float64(time.Second))
}

// Spend follows a transfer, and counts its bytes against the limit.
func (p *Pacer) Spend(bytes int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.spentBytes += bytes
}
