package simulated

import (
	"context"
	"math/rand/v2"
	"net/netip"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

const rootBytes = 1 << 30

// Host is a computer that runs at most one process at a time.
type Host struct {
	network    *Network
	ip         netip.Addr
	root       *Disk
	clockError atomic.Int64

	mu      sync.Mutex
	disks   map[string]*Disk // by mount point; nil: the device is gone, but still mounted
	booted  time.Time        // zero while the power is off
	process *Process
}

// NewHost returns a host that is switched off.
func (n *Network) NewHost(ip netip.Addr) *Host {
	root := NewDisk("/", rootBytes)
	return &Host{network: n, ip: ip, root: root, disks: map[string]*Disk{"/": root}}
}

// IP returns the address of the host.
func (h *Host) IP() netip.Addr { return h.ip }

// Root returns the disk that holds everything outside the other mount points.
func (h *Host) Root() *Disk { return h.root }

// SetClockError sets how far the time of day is ahead.
func (h *Host) SetClockError(ahead time.Duration) { h.clockError.Store(int64(ahead)) }

func (h *Host) wall() time.Time { return time.Now().Add(time.Duration(h.clockError.Load())) }

// Plug mounts a disk.
func (h *Host) Plug(d *Disk) {
	h.mu.Lock()
	defer h.mu.Unlock()
	makeMountPoint(h.root.Content(), d.dir)
	h.disks[d.dir] = d
}

// Unplug cuts the power of a disk. Its files give EIO, and after the next boot its mount point is empty.
func (h *Host) Unplug(d *Disk) {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.disks[d.dir] = nil
	d.crash(disk.Random)
}

// mount is a disk with the content that a process has opened.
type mount struct {
	disk    *Disk // nil if it is unplugged
	content *disk.Mem
}

func mountOf(d *Disk) mount {
	if d == nil {
		return mount{}
	}
	return mount{d, d.Content()}
}

// mountAt returns what a process finds in a top-level directory.
func (h *Host) mountAt(p *Process, dir string) mount {
	h.mu.Lock()
	defer h.mu.Unlock()
	if _, mounted := h.disks[dir]; !mounted {
		dir = "/"
	}
	if p != h.process {
		return p.lastMounts[dir]
	}
	return mountOf(h.disks[dir])
}

// Start boots the host if it is off, and returns a new process. The previous one must have ended.
func (h *Host) Start(ctx context.Context) *Process {
	h.mu.Lock()
	defer h.mu.Unlock()
	if h.process != nil {
		panic("simulated: a process already runs on " + h.ip.String())
	}
	if h.booted.IsZero() {
		h.boot()
	}
	booted := h.booted
	h.process = newProcess(ctx, h, func() ais.Instant { return ais.Instant(time.Since(booted)) })
	return h.process
}

func (h *Host) boot() {
	h.booted = time.Now().Add(-time.Second - rand.N(time.Minute))
	for dir, d := range h.disks {
		if d == nil {
			delete(h.disks, dir)
		}
	}
	h.network.powerOn(h.ip)
}

// Kill ends the process. Its connections are closed, and what it has not synced stays in the page cache.
func (h *Host) Kill() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.stop(disk.KeepAll)
}

// CutPower ends the process without a word to its peers. Any part of what was not synced is lost.
func (h *Host) CutPower() {
	h.mu.Lock()
	defer h.mu.Unlock()
	h.booted = time.Time{}
	h.network.powerOff(h.ip)
	h.stop(disk.Random)
}

func (h *Host) stop(mode disk.CrashMode) {
	if h.process != nil {
		h.process.end()
		for dir, d := range h.disks {
			h.process.lastMounts[dir] = mountOf(d)
		}
		h.process = nil
	}
	for _, d := range h.disks {
		if d != nil {
			d.crash(mode)
		}
	}
}
