package disk

import "github.com/ais/ais/internal/disk/disktime"

// As returns a file of Watch whose reads, writes and syncs are scheduled in a class. Without As they count as a client's.
// Both values are the same open file. A file that leads to another passes the class on by a method As. Any other file is
// returned unchanged.
func As(f File, class disktime.Class) File {
	if outer, ok := f.(interface{ As(disktime.Class) File }); ok {
		return outer.As(class)
	}
	w, ok := f.(*watchedFile)
	if !ok || w.class == class {
		return f
	}
	return &watchedFile{File: w.File, traffic: w.traffic, class: class}
}

// As passes a class to the file below.
func (f *retryFile) As(class disktime.Class) File {
	if below := As(f.File, class); below != f.File {
		return &retryFile{below, f.r}
	}
	return f
}

// Schedule runs work that uses the disk of a Watch by another way, as the index does, as one operation of a class.
func Schedule(fsys FS, class disktime.Class, work func()) {
	if r, ok := fsys.(*retryFS); ok {
		Schedule(r.FS, class, work)
		return
	}
	if w, ok := fsys.(*watched); ok {
		defer w.traffic.scheduler.End(w.traffic.scheduler.Begin(class))
	}
	work()
}

// turn waits until the scheduler lets an operation start.
func (f *watchedFile) turn() disktime.Operation { return f.traffic.scheduler.Begin(f.class) }

func (f *watchedFile) writeTurn() disktime.Operation { return f.traffic.scheduler.BeginWrite(f.class) }

func (f *watchedFile) endTurn(op disktime.Operation) { f.traffic.scheduler.End(op) }

// readOutOfTurn fills p from the page cache if it can, so that the read does not wait for a disk that it does not need.
func (f *watchedFile) readOutOfTurn(p []byte, off int64) bool {
	mayWait := f.class != disktime.Client || f.traffic.scheduler.Shared()
	if !mayWait || !readCached(f.File, p, off) {
		return false
	}
	f.traffic.read.Add(int64(len(p)))
	return true
}
