package shard

import (
	"sync"

	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/disk/disktime"
)

const (
	// A client's read loads three times what was read in sequence before it, up to aheadMax.
	aheadFactor = 3
	aheadMax    = 4 << 20
	// bulkRead is the size above which the kernel would divide a read into several requests, each with its seek.
	bulkRead = 128 << 10
	// restMax is the end of a file that is loaded with what precedes it. It takes less time than a seek.
	restMax = 256 << 10
)

// readAhead follows the reads of one shard, to bring it into the page cache in few requests.
type readAhead struct {
	mu       sync.Mutex
	from, to int64      // what clients have last read in sequence
	loaded   disk.Range // the newest load
	lent     bool       // background work has made that load
}

// load prepares a read of a shard, whose open file is h.
func (f *Folder) load(one *file, written int64, h disk.File, class disktime.Class, read disk.Range) {
	a := &one.ahead
	wanted, probe := a.plan(class, read)
	if wanted.Size == 0 || disk.Cached(h, probe) && disk.Cached(h, read.Off+read.Size-1) {
		return
	}
	size, err := h.Size()
	if err != nil {
		return // the read reports it
	}
	if wanted.Off+wanted.Size+restMax > size {
		wanted.Size = size - wanted.Off
	}
	if class == disktime.Client {
		disk.Load(h, wanted)
	} else {
		f.sweepers[class].load(one, written, disk.Part{File: h, Range: wanted})
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	a.loaded = wanted
	a.lent = class != disktime.Client
}

// passed follows a read of a repair or move, which needs those bytes only once. It frees them, unless the shard was
// cached for clients. A rebuild would otherwise push all that clients use out of the page cache.
func (a *readAhead) passed(h disk.File, class disktime.Class, read disk.Range) {
	if class == disktime.Client || class == disktime.Upkeep || read.Size <= bulkRead {
		return
	}
	a.mu.Lock()
	lent := a.lent
	a.mu.Unlock()
	if lent {
		_ = h.DropCache(read.Off, read.Size) // advice
	}
}

// plan returns what to load unless a read is cached, and its first byte that is likely not to be. Asking for that byte
// may start the disk, so it has to be at the beginning of what is missing.
func (a *readAhead) plan(class disktime.Class, read disk.Range) (wanted disk.Range, probe int64) {
	a.mu.Lock()
	defer a.mu.Unlock()
	from := read.Off
	end := read.Off + read.Size
	to := end
	if class == disktime.Client {
		to += min(aheadFactor*a.follow(read), aheadMax)
	} else if read.Size > bulkRead || read.Size == 0 && class != disktime.Upkeep {
		// It goes through the whole shard, but not strictly in order. A repair announces that with an empty read.
		run := HeaderSize + max(0, end-1-HeaderSize)/backgroundRun*backgroundRun // in which it ends
		to = run + backgroundRun
		if a.loaded.Off > from || a.loaded.Off+a.loaded.Size <= from { // or else the bytes before it may have passed
			from = min(from, run)
		}
	}
	if to-from <= bulkRead {
		return disk.Range{}, 0
	}
	if from < HeaderSize+BlockSize {
		from = 0
	}
	probe = from
	if class != disktime.Client {
		probe = read.Off // what precedes it may have been freed
	}
	if loadedTo := a.loaded.Off + a.loaded.Size; from < loadedTo && loadedTo < end {
		probe = (loadedTo + Align - 1) / Align * Align
	}
	return disk.Range{Off: from, Size: to - from}, probe
}

// follow notes a client's read, and returns the bytes that were read in sequence before it. A large read at the
// beginning counts as its own predecessor, because it usually begins a download.
func (a *readAhead) follow(read disk.Range) (before int64) {
	if read.Size < BlockSize {
		return 0
	}
	if read.Off < a.to-BlockSize || read.Off > a.to+BlockSize {
		a.from = read.Off
	}
	a.to = read.Off + read.Size
	if read.Off < HeaderSize+BlockSize && read.Size > bulkRead {
		return read.Size
	}
	return max(0, read.Off-a.from)
}
