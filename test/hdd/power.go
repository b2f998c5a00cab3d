package hdd

import (
	"math/rand/v2"
	"testing"
)

// Filesystem is a kind of filesystem, by the kernel's name.
type Filesystem string

// The filesystems of volatile disks.
const (
	Ext4  Filesystem = "ext4"
	XFS   Filesystem = "xfs"
	Btrfs Filesystem = "btrfs"
)

// AddVolatile formats and mounts a Plain disk of 2 GiB that can lose its power. The disk is Instant.
func (r *Rack) AddVolatile(t testing.TB, filesystem Filesystem) *Disk {
	t.Helper()
	f := format{filesystem: filesystem}
	switch filesystem {
	case Ext4:
		f.before = []string{"-qF", "-E", "nodiscard,lazy_itable_init,lazy_journal_init"}
		f.after = []string{"2g"}
		f.options = "noinit_itable,noauto_da_alloc" // by default, ext4 covers for a program that replaces a file without a sync
	case XFS:
		f.before = []string{"-qfK", "-d", "size=2g"}
	case Btrfs:
		f.before = []string{"-qfK", "-b", "2g"}
		f.options = "nodiscard"
	default:
		t.Fatalf("%q is no filesystem of a volatile disk", filesystem)
	}
	return r.add(t, addCall{Model: Plain, Volatile: true}, f)
}

// Machine is the programs that share their power with some disks.
type Machine interface {
	// Kill sends them SIGKILL. It must not wait for their end, because they may be waiting for a disk.
	Kill()
	// Wait returns once they have ended.
	Wait()
}

// CutPower cuts the power of a machine and its volatile disks, and mounts the disks again. It returns how many pages of
// 4 KiB the disks have lost, beside all that was only in the page cache.
//
// It first lets the flushes of the rack's volatile disks pass one at a time, until due returns true. It calls due before
// each flush takes effect, and also when none has come for a moment. The argument counts the flushes, with the one that
// waits. Neither due nor Kill may use the disks. Then:
//
//  1. The machine is killed. It has acknowledged only what it could before the waiting flush.
//  2. Each disk loses all, half or none of the pages that it had not flushed.
//  3. The kernel cannot drop a filesystem's caches without writing them. So the disks work on until they are unmounted,
//     and then take back all that was written after step 2.
func (r *Rack) CutPower(t testing.TB, m Machine, disks []*Disk, random *rand.Rand, due func(flushes int) bool) (lostPages int) {
	t.Helper()
	call := cutCall{Seed: random.Uint64()}
	for _, d := range disks {
		call.Drives = append(call.Drives, d.drive)
	}
	func() {
		defer func() { // also if due ends the test, whose cleanup would wait for the disks
			m.Kill()
			must(t, r.calls.Call("Rack.CutPower", call, &lostPages))
		}()
		r.stepUntil(t, due)
	}()
	m.Wait()
	for _, d := range disks {
		d.whileUnmounted(t, func() { must(t, r.calls.Call("Rack.RestorePower", d.drive, nil)) })
	}
	return lostPages
}

func (r *Rack) stepUntil(t testing.TB, due func(flushes int) bool) {
	t.Helper()
	flushes := 0
	for {
		var waits bool
		must(t, r.calls.Call("Rack.NextFlush", struct{}{}, &waits))
		if waits {
			flushes++
		}
		if due(flushes) {
			return
		}
	}
}
