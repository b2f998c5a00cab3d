package simulated

import (
	"io"
	"path"
	"strings"
	"syscall"

	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/disk/disktest"
	"github.com/ais/ais/internal/flow"
)

// filesystem is the disks of a host as one process sees them. Names are absolute.
type filesystem struct{ process *Process }

func (f filesystem) mountOf(name string) mount {
	top, _, _ := strings.Cut(strings.TrimPrefix(path.Clean(name), "/"), "/")
	return f.process.host.mountAt(f.process, "/"+top)
}

// at returns the disk of a name, with its delays and faults.
func (f filesystem) at(name string) *disktest.Faulty {
	m := f.mountOf(name)
	if m.disk == nil {
		return disktest.NewFaulty(f.process.host.root.Content(), func(disk.Op) error { return syscall.EIO })
	}
	return disktest.NewFaulty(m.content, func(op disk.Op) error { return f.before(op, m) })
}

// before lets an operation take its time, and fails it if the disk was unplugged meanwhile, is to fail once, or has a bad sector there.
func (f filesystem) before(op disk.Op, m mount) error {
	if op.Kind == disk.OpSync {
		f.process.countSync(op.Name)
	}
	m.disk.awaitResume(f.process.ctx, op.Kind)
	if err := m.disk.hinder(f.process.ctx, op); err != nil {
		return err
	}
	if duration := m.disk.timeFor(op.Kind); duration > 0 {
		_ = flow.Sleep(f.process.ctx, duration) // proceed notices the end
	}
	if !f.process.proceed() {
		return nil // it writes to a discarded copy
	}
	if m.disk.greedy.Load() {
		m.disk.TakeFreeSpace()
	}
	if m.disk.Content() != m.content || m.disk.fails(op) || m.disk.Bad.fail(op) {
		return syscall.EIO
	}
	return nil
}

func (f filesystem) OpenFile(name string, flags disk.Flag) (disk.File, error) {
	return f.at(name).OpenFile(name, flags)
}

func (f filesystem) Rename(from, to string) error {
	if f.mountOf(from) != f.mountOf(to) {
		return syscall.EXDEV
	}
	return f.at(from).Rename(from, to)
}

func (f filesystem) WriteFileSync(name string, data []byte) error {
	return f.at(name).WriteFileSync(name, data)
}

func (f filesystem) Remove(name string) error             { return f.at(name).Remove(name) }
func (f filesystem) List(dir string) ([]string, error)    { return f.at(dir).List(dir) }
func (f filesystem) MkdirAll(dir string) error            { return f.at(dir).MkdirAll(dir) }
func (f filesystem) SyncDir(dir string) error             { return f.at(dir).SyncDir(dir) }
func (f filesystem) Stat(name string) (int64, error)      { return f.at(name).Stat(name) }
func (f filesystem) Usage(dir string) (disk.Usage, error) { return f.at(dir).Usage(dir) }
func (f filesystem) ReadFile(name string) ([]byte, error) { return f.at(name).ReadFile(name) }
func (f filesystem) Lock(name string) (io.Closer, error)  { return f.at(name).Lock(name) }
