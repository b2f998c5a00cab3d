package simulated

import (
	"context"
	"math/rand/v2"
	"strings"
	"sync/atomic"
	"time"

	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/flow"
)

// syncTime is the longest time that a healthy disk takes for a sync. Its other operations take none.
const syncTime = 2 * time.Millisecond

// Disk is a device with one filesystem, whose names include the mount point.
type Disk struct {
	Bad BadSectors

	dir       string
	content   atomic.Pointer[disk.Mem]
	delay     atomic.Int64                  // added to each read, write and sync
	resumed   atomic.Pointer[chan struct{}] // closed at the end of the last pause; nil before the first
	failure   atomic.Pointer[failure]
	hindrance atomic.Pointer[Hindrance]

	greedy    atomic.Bool  // see Fill
	fillerEnd atomic.Int64 // the offset at which that program continues
}

// failure selects the one operation that is to fail.
type failure struct {
	kind   disk.OpKind
	within string // a part of the file's name
}

// NewDisk returns an empty disk for a mount point.
func NewDisk(dir string, capacityBytes int64) *Disk {
	content := disk.NewMem(disk.Options{Capacity: capacityBytes, Seed: rand.Uint64()})
	makeMountPoint(content, dir)
	d := &Disk{dir: dir}
	d.content.Store(content)
	return d
}

// makeMountPoint durably creates a directory below the root.
func makeMountPoint(content *disk.Mem, dir string) {
	if content.MkdirAll(dir) != nil || content.SyncDir("/") != nil {
		panic("simulated: cannot create the mount point " + dir)
	}
}

// Dir returns the mount point.
func (d *Disk) Dir() string { return d.dir }

// Content gives access to the files without delays or faults, until the disk is unplugged or a process ends.
func (d *Disk) Content() *disk.Mem { return d.content.Load() }

// Snapshot returns what a power cut would leave now.
func (d *Disk) Snapshot() *disk.Mem { return d.Content().Clone().Crash(nil, disk.Random) }

// Restore replaces the content. No process may have the disk mounted.
func (d *Disk) Restore(snapshot *disk.Mem) {
	d.content.Store(snapshot.Clone())
	d.Bad.Clear()
}

// FailOnce makes the next operation of a kind give EIO, on a file whose name contains within. cancel reports whether one has.
func (d *Disk) FailOnce(kind disk.OpKind, within string) (cancel func() (failed bool)) {
	f := &failure{kind, within}
	d.failure.Store(f)
	return func() bool { return !d.failure.CompareAndSwap(f, nil) }
}

func (d *Disk) fails(op disk.Op) bool {
	f := d.failure.Load()
	return f != nil && op.Kind == f.kind && strings.Contains(op.Name, f.within) && d.failure.CompareAndSwap(f, nil)
}

// SetDelay makes the disk slow, or with 0 healthy again.
func (d *Disk) SetDelay(delay time.Duration) { d.delay.Store(int64(delay)) }

// Hindrance returns how much longer an operation takes, and its error.
type Hindrance func(disk.Op) (time.Duration, error)

// Hinder passes every operation to h, until it is called with nil.
func (d *Disk) Hinder(h Hindrance) { d.hindrance.Store(&h) }

func (d *Disk) hinder(ctx context.Context, op disk.Op) error {
	h := d.hindrance.Load()
	if h == nil || *h == nil {
		return nil
	}
	delay, err := (*h)(op)
	if delay > 0 {
		_ = flow.Sleep(ctx, delay) // the caller notices the end
	}
	return err
}

// Pause makes reads, writes and syncs hang until resume is called.
func (d *Disk) Pause() (resume func()) {
	resumed := make(chan struct{})
	d.resumed.Store(&resumed)
	return func() { close(resumed) }
}

// awaitResume holds up an operation that needs the device, while that pauses.
func (d *Disk) awaitResume(ctx context.Context, kind disk.OpKind) {
	needsDevice := kind == disk.OpRead || kind == disk.OpWrite || kind == disk.OpSync || kind == disk.OpSyncDir
	if resumed := d.resumed.Load(); resumed != nil && needsDevice {
		flow.Wait(ctx, *resumed)
	}
}

// timeFor returns how long an operation takes.
func (d *Disk) timeFor(kind disk.OpKind) time.Duration {
	delay := time.Duration(d.delay.Load())
	switch kind {
	case disk.OpSync, disk.OpSyncDir:
		return delay + rand.N(syncTime)
	case disk.OpRead, disk.OpWrite:
		return delay
	}
	return 0
}

// crash continues with a copy, which files that are open no longer reach.
func (d *Disk) crash(mode disk.CrashMode) {
	d.content.Store(d.Content().Clone().Crash(nil, mode))
}
