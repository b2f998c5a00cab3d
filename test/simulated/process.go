package simulated

import (
	"context"
	"strings"
	"sync/atomic"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/machine"
)

// Process is one run of a program on a host.
type Process struct {
	host    *Host
	uptime  func() ais.Instant
	ctx     context.Context
	cancel  context.CancelFunc
	ended   atomic.Bool
	resumed atomic.Pointer[chan struct{}] // not nil while it is paused
	trap    atomic.Pointer[trap]
	sockets map[socket]bool // guarded by Network.mu
	// lastMounts are the discarded contents to which it writes after its end. Host.mu guards them.
	lastMounts map[string]mount
}

// trap pauses a process before one of its syncs.
type trap struct {
	within    string // a part of the names of the files that count
	syncsLeft atomic.Int64
	sprung    chan struct{}
}

func newProcess(ctx context.Context, h *Host, uptime func() ais.Instant) *Process {
	p := &Process{host: h, uptime: uptime, sockets: map[socket]bool{}, lastMounts: map[string]mount{}}
	p.ctx, p.cancel = context.WithCancel(ctx)
	return p
}

// Context ends with the process.
func (p *Process) Context() context.Context { return p.ctx }

// Machine returns the host as the process sees it.
func (p *Process) Machine() *machine.Machine {
	files := filesystem{p}
	network := stack{p.host.network, p}
	return &machine.Machine{
		FS:      files,
		Lock:    files.Lock,
		Network: network,
		Pipe:    network.pipe,
		Boot:    p.bootClock,
		Lease:   p.bootClock,
		Wall:    p.host.wall,
		Load:    func() float64 { return 0 },
		Cores:   2,
	}
}

func (p *Process) bootClock() ais.Instant {
	p.proceed()
	return p.uptime()
}

// Pause acts like SIGSTOP.
func (p *Process) Pause() { p.resumed.CompareAndSwap(nil, new(make(chan struct{}))) }

// Resume acts like SIGCONT.
func (p *Process) Resume() {
	if resumed := p.resumed.Swap(nil); resumed != nil {
		close(*resumed)
	}
}

// PauseAtSync pauses the process before its n-th sync of a file whose name contains within, or else when ctx ends. A crash
// can then hit between two steps that take no time.
func (p *Process) PauseAtSync(ctx context.Context, n int, within string) {
	t := &trap{within: within, sprung: make(chan struct{})}
	t.syncsLeft.Store(int64(n))
	p.trap.Store(t)
	flow.Wait(ctx, t.sprung)
	p.trap.Store(nil)
	p.Pause()
}

func (p *Process) countSync(file string) {
	t := p.trap.Load()
	if t == nil || !strings.Contains(file, t.within) {
		return
	}
	if t.syncsLeft.Add(-1) == 0 {
		p.Pause()
		close(t.sprung)
	}
}

// proceed waits while the process is paused, and reports whether it still exists.
func (p *Process) proceed() bool {
	if resumed := p.resumed.Load(); resumed != nil {
		flow.Wait(p.ctx, *resumed)
	}
	return !p.ended.Load()
}

func (p *Process) end() {
	p.ended.Store(true)
	p.host.network.closeAll(p)
	p.cancel()
}
