package job

import (
	"context"
	"sync"
	"time"

	"github.com/ais/ais/control"
	"github.com/ais/ais/internal/program/flow"
)

// recheckEvery is how often waiting work reads its limit again and shows that it is alive.
const recheckEvery = time.Second

// limits is the use that all jobs on a node make of its resources.
type limits struct {
	cpus, scratch pool

	mu   sync.Mutex
	debt float64   // bytes transferred beyond jobs.bandwidth
	paid time.Time // when debt was last reduced
}

// Compute runs one step of work within jobs.cpus. t may be nil.
func (e *Env) Compute(ctx context.Context, t *Task, step func() error) error {
	return e.limits.cpus.use(ctx, t, 1, func() int64 { return e.Config().Get(control.JobsCPUs).Int() }, step)
}

// Scratch runs work that needs temporary disk space within jobs.scratch. Work that exceeds the limit by itself runs alone.
func (e *Env) Scratch(ctx context.Context, t *Task, bytes int64, work func() error) error {
	return e.limits.scratch.use(ctx, t, bytes, func() int64 { return e.Config().Get(control.JobsScratch).Size() }, work)
}

// Transfer accounts for bytes sent between nodes, and waits until the node's jobs are within jobs.bandwidth again. t may be nil.
func (e *Env) Transfer(ctx context.Context, t *Task, bytes int64) error {
	for {
		wait := e.limits.owe(bytes, e.Config().Get(control.JobsBandwidth).Size())
		if wait <= 0 {
			return nil
		}
		if err := flow.Sleep(ctx, min(wait, recheckEvery)); err != nil {
			return err
		}
		t.Pulse()
		bytes = 0
	}
}

// owe adds to the debt and returns how long it takes to pay at a rate in bytes per second.
func (l *limits) owe(bytes, rate int64) time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	now := time.Now()
	if rate == 0 {
		l.debt, l.paid = 0, now
		return 0
	}
	l.debt = max(0, l.debt-now.Sub(l.paid).Seconds()*float64(rate)) + float64(bytes)
	l.paid = now
	return time.Duration(l.debt / float64(rate) * float64(time.Second))
}

// pool is a weighted semaphore whose limit may change. A limit of 0 admits everything.
type pool struct {
	mu    sync.Mutex
	used  int64
	freed chan struct{} // closed on the next release; nil while nobody waits
}

func (p *pool) use(ctx context.Context, t *Task, amount int64, limit func() int64, work func() error) error {
	for freed := p.take(amount, limit()); freed != nil; freed = p.take(amount, limit()) {
		select {
		case <-freed:
		case <-time.After(recheckEvery):
		case <-ctx.Done():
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
