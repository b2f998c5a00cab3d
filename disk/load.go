package disk

import "golang.org/x/sys/unix"

// Range is some bytes of a file.
type Range struct{ Off, Size int64 }

// adviceMax is how much one call of Prefetch surely reads. Linux cuts the advice to the device's largest request.
const adviceMax = 128 << 10

// Load brings ranges of a file into the page cache, as one scheduled operation. They reach the device together, so that
// it can serve them in one pass. Load is only advice: the reads that follow report any error.
func Load(f File, ranges ...Range) {
	if _, ok := f.Fd(); !ok || f.Direct() {
		return
	}
	if r, ok := f.(*retryFile); ok {
		Load(r.File, ranges...)
		return
	}
	request := requestRange
	if w, ok := f.(*watchedFile); ok {
		defer w.endTurn(w.turn())
		defer w.traffic.end(w.traffic.begin(), nil)
		f = w.File
		request = w.traffic.requestInOrder
	}
	for _, r := range ranges {
		request(f, r)
	}
	var last [1]byte
	for _, r := range ranges {
		if r.Size > 0 {
			_, _ = f.ReadAt(last[:], r.Off+r.Size-1)
		}
	}
}

func requestRange(f File, r Range) {
	for done := int64(0); done < r.Size; done += adviceMax {
		Prefetch(f, r.Off+done, min(adviceMax, r.Size-done))
	}
}

// longRange is the size from which a range takes a large part of a disk's queue.
const longRange = 2 << 20

// requestInOrder requests one long range at a time. A disk sorts only some dozen requests, and would seek between ranges
// whose requests are mixed. It does not wait for the data, so the queue stays full.
func (t *Traffic) requestInOrder(f File, r Range) {
	if r.Size >= longRange {
		t.requesting.Lock()
		defer t.requesting.Unlock()
	}
	requestRange(f, r)
}

// readCached reports whether it has filled p without waiting for the device.
func (f *osFile) readCached(p []byte, off int64) bool {
	if f.direct || f.enter("read") != nil {
		return false
	}
	defer f.leave()
	if uncached(f.fd, off, len(p)) {
		return false
	}
	n, _ := unix.Preadv2(f.fd, [][]byte{p}, off, unix.RWF_NOWAIT) // any error is a miss
	return n == len(p)
}

// uncached reports whether a range is known to lack a page in the cache. It precedes a read with RWF_NOWAIT, which in recent
// kernels starts the disk on a miss, past the scheduler. Kernels before 6.5 cannot tell.
func uncached(fd int, off int64, size int) bool {
	var stat unix.Cachestat_t
	err := unix.Cachestat(uint(fd), &unix.CachestatRange{Off: uint64(off), Len: uint64(size)}, &stat, 0)
	page := int64(unix.Getpagesize())
	pages := (off+int64(size)-1)/page - off/page + 1
	return err == nil && int64(stat.Cache) < pages
}
