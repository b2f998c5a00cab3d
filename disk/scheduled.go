package disk

import "github.com/ais/ais/internal/storage/disktime"

// As returns a file of Watch whose reads, writes and syncs are scheduled in a class. Without As they count as a client's.
// Both values are the same open file. Any other file is returned unchanged.
func As(f File, class disktime.Class) File {
	w, ok := f.(*watchedFile)
	if !ok || w.class == class {
		return f
	}
	return &watchedFile{File: w.File, traffic: w.traffic, class: class}
}

// Schedule runs work that uses the disk of a Watch by another way, as the index does, as one operation of a class.
func Schedule(fsys FS, class disktime.Class, work func()) {
	if w, ok := fsys.(*watched); ok {
		defer w.traffic.scheduler.End(w.traffic.scheduler.Begin(class))
	}
	work()
}

// turn waits until the scheduler lets an operation start.
func (f *watchedFile) turn() disktime.Operation { return f.traffic.scheduler.Begin(f.class) }

func (f *watchedFile) endTurn(op disktime.Operation) { f.traffic.scheduler.End(op) }

// readCached fills p from the page cache if it can, so that the read does not wait for a disk that it does not need.
func (f *watchedFile) readCached(p []byte, off int64) bool {
	real, ok := f.File.(*osFile)
	if !ok || f.class != disktime.Client || !f.traffic.scheduler.Shared() || !real.readCached(p, off) {
		return false
	}
	f.traffic.read.Add(int64(len(p)))
	return true
}
