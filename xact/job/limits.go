package job

import (
	"context"
	"sync"
	"time"

	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/flow"
)

// recheckEvery is how often waiting work reads its limit again and shows that it is alive.
const recheckEvery = time.Second

// limits is the use that all jobs on a node make of its resources.
type limits struct {
	cpus, scratch pool

	mu         sync.Mutex
	owed, paid float64   // all bytes transferred, and those that jobs.bandwidth has covered; paid <= owed
	paidAt     time.Time // when paid was last raised
}

// Compute runs one step of work within jobs.cpus. t may be nil.
func (e *Env) Compute(ctx context.Context, t *Task, step func() error) error {
	return e.limits.cpus.use(ctx, t, 1, func() int64 { return e.Config().Get(control.JobsCPUs).Int() }, step)
}

// Scratch runs work that needs temporary disk space within jobs.scratch. Work that exceeds the limit by itself runs alone.
func (e *Env) Scratch(ctx context.Context, t *Task, bytes int64, work func() error) error {
	return e.limits.scratch.use(ctx, t, bytes, func() int64 { return e.Config().Get(control.JobsScratch).Size() }, work)
}

// Transfer accounts for bytes sent between nodes, and waits until jobs.bandwidth has covered them and all earlier ones. Later
// transfers do not delay it. t may be nil.
func (e *Env) Transfer(ctx context.Context, t *Task, bytes int64) error {
	rate := func() int64 { return e.Config().Get(control.JobsBandwidth).Size() }
	for place := e.limits.owe(bytes, rate()); ; t.Pulse() {
		wait := e.limits.wait(place, rate())
		if wait <= 0 {
			return nil
		}
		if err := flow.Sleep(ctx, min(wait, recheckEvery)); err != nil {
			return err
		}
	}
}

// owe adds a transfer, and returns its place among all.
func (l *limits) owe(bytes, rate int64) float64 {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.pay(rate)
	l.owed += float64(bytes)
	return l.owed
}

// wait returns how long it takes to reach a place at a rate in bytes per second.
func (l *limits) wait(place float64, rate int64) time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.pay(rate); l.paid >= place {
		return 0
	}
	return time.Duration((place - l.paid) / float64(rate) * float64(time.Second))
}

func (l *limits) pay(rate int64) {
	now := time.Now()
	if l.paid = min(l.owed, l.paid+now.Sub(l.paidAt).Seconds()*float64(rate)); rate == 0 {
		l.paid = l.owed
	}
	l.paidAt = now
}

// pool is a weighted semaphore whose limit may change. A limit of 0 admits everything.
type pool struct {
	mu    sync.Mutex
	used  int64
	freed chan struct{} // closed on the next release; nil while nobody waits
}

func (p *pool) use(ctx context.Context, t *Task, amount int64, limit func() int64, work func() error) error {
	for freed := p.take(amount, limit()); freed != nil; freed = p.take(amount, limit()) {
		if !flow.Pause(ctx, recheckEvery, freed) {
			return context.Cause(ctx)
		}
		t.Pulse()
	}
	defer p.release(amount)
	return work()
}

// take returns nil if it took the amount, and otherwise a channel to wait on.
func (p *pool) take(amount, limit int64) <-chan struct{} {
	p.mu.Lock()
	defer p.mu.Unlock()
	if limit == 0 || p.used == 0 || p.used+amount <= limit {
		p.used += amount
		return nil
	}
	if p.freed == nil {
		p.freed = make(chan struct{})
	}
	return p.freed
}

func (p *pool) release(amount int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.used -= amount
	if p.freed != nil {
		close(p.freed)
		p.freed = nil
	}
}
