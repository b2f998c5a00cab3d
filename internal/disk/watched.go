package disk

import (
	"errors"
	"io"
	"io/fs"

	"github.com/ais/ais/internal/disk/disktime"
)

// watched is an FS whose operations are counted.
type watched struct {
	FS
	traffic *Traffic
	ignored Flag
}

// Watch gives fsys with its operations counted in traffic, and scheduled (see As). What goes out by sendfile is not seen, nor what
// Pebble does on a real disk: PebbleFS goes past Watch there, and a Fuse tells of its faults.
func Watch(fsys FS, traffic *Traffic) FS { return &watched{FS: fsys, traffic: traffic} }

func (w *watched) OpenFile(name string, flags Flag) (File, error) {
	start := w.traffic.begin()
	f, err := w.FS.OpenFile(name, flags&^w.ignored)
	w.traffic.end(start, err)
	if err != nil {
		return nil, err
	}
	return &watchedFile{File: f, traffic: w.traffic}, nil
}

// call counts an operation on the namespace.
func (w *watched) call(do func() error) error {
	start := w.traffic.begin()
	err := do()
	w.traffic.end(start, err)
	return err
}

func (w *watched) Remove(name string) error {
	return w.call(func() error { return w.FS.Remove(name) })
}

func (w *watched) Rename(from, to string) error {
	return w.call(func() error { return w.FS.Rename(from, to) })
}

func (w *watched) MkdirAll(dir string) error {
	return w.call(func() error { return w.FS.MkdirAll(dir) })
}

func (w *watched) SyncDir(dir string) error {
	return w.call(func() error { return w.FS.SyncDir(dir) })
}

func (w *watched) List(dir string) (names []string, err error) {
	err = w.call(func() error { names, err = w.FS.List(dir); return err })
	return names, err
}

func (w *watched) Stat(name string) (size int64, err error) {
	err = w.call(func() error { size, err = w.FS.Stat(name); return err })
	return size, err
}

func (w *watched) Usage(dir string) (u Usage, err error) {
	err = w.call(func() error { u, err = w.FS.Usage(dir); return err })
	if errors.Is(err, fs.ErrNotExist) { // whoever asks lives in it
		w.traffic.noteMajor(err)
	}
	return u, err
}

// ReadFile is for small files, and does not wait in the scheduler. A health probe reads one.
func (w *watched) ReadFile(name string) (data []byte, err error) {
	err = w.call(func() error { data, err = w.FS.ReadFile(name); return err })
	w.traffic.read.Add(int64(len(data)))
	return data, err
}

func (w *watched) WriteFileSync(name string, data []byte) error {
	return WriteFileSyncOn(w, name, data)
}
func (w *watched) Lock(name string) (io.Closer, error) { return Lock(w.FS, name) }
func (w *watched) Link(from, to string) error          { return Link(w.FS, from, to) }
func (w *watched) IsDir(name string) (bool, error)     { return IsDir(w.FS, name) }

// watchedFile counts what waits for the disk. What it does not have here goes past it.
type watchedFile struct {
	File
	traffic *Traffic
	class   disktime.Class
}

func (f *watchedFile) ReadAt(p []byte, off int64) (int, error) {
	if f.readOutOfTurn(p, off) {
		return len(p), nil
	}
	defer f.endTurn(f.turn())
	start := f.traffic.begin()
	n, err := f.File.ReadAt(p, off)
	f.traffic.read.Add(int64(n))
	f.traffic.end(start, err)
	return n, err
}

func (f *watchedFile) WriteAt(p []byte, off int64) (int, error) {
	defer f.endTurn(f.writeTurn())
	start := f.traffic.begin()
	n, err := f.File.WriteAt(p, off)
	err = blameSector(f.File, off, err)
	f.traffic.written.Add(int64(n))
	f.traffic.end(start, err)
	return n, err
}

func (f *watchedFile) WriteVec(bufs [][]byte, off int64) (int, error) {
	defer f.endTurn(f.writeTurn())
	start := f.traffic.begin()
	n, err := f.File.WriteVec(bufs, off)
	err = blameSector(f.File, off, err)
	f.traffic.written.Add(int64(n))
	f.traffic.end(start, err)
	return n, err
}

func (f *watchedFile) Sync() error {
	defer f.endTurn(f.writeTurn())
	start := f.traffic.begin()
	err := f.File.Sync()
	f.traffic.end(start, err)
	return err
}

func (f *watchedFile) Truncate(size int64) error {
	start := f.traffic.begin()
	err := f.File.Truncate(size)
	err = blameSector(f.File, size, err)
	f.traffic.end(start, err)
	return err
}

func (f *watchedFile) Preallocate(off, size int64) error {
	start := f.traffic.begin()
	err := f.File.Preallocate(off, size)
	f.traffic.end(start, err)
	return err
}

func (f *watchedFile) Punch(off, size int64) error {
	start := f.traffic.begin()
	err := f.File.Punch(off, size)
	f.traffic.end(start, err)
	return err
}

func (f *watchedFile) Writeback(off, size int64) error {
	err := f.File.Writeback(off, size)
	if err != nil {
		f.traffic.Note(err)
	}
	return err
}

// FailSync is for a disktest.Faulty above a memory disk.
func (f *watchedFile) FailSync() {
	if below, ok := f.File.(interface{ FailSync() }); ok {
		below.FailSync()
	}
}
