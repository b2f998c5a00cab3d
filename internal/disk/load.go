package disk

import "golang.org/x/sys/unix"

// Range is some bytes of a file.
type Range struct{ Off, Size int64 }

// adviceMax is how much one call of Prefetch surely reads. Linux cuts the advice to the device's largest request.
const adviceMax = 128 << 10

// adviceUsual is what most devices take in one request.
const adviceUsual = 1 << 20

// Load brings ranges of a file into the page cache, as one scheduled operation. They reach the device together, so that
// it can serve them in one pass. Load is only advice: the reads that follow report any error.
func Load(f File, ranges ...Range) {
	parts := make([]Part, len(ranges))
	for i, r := range ranges {
		parts[i] = Part{f, r}
	}
	loadAs(f, parts)
}

// Part is a range of a certain file.
type Part struct {
	File File
	Range
}

// LoadParts is Load for several files of one disk that were opened alike. It has the class of the first.
func LoadParts(parts []Part) {
	if len(parts) > 0 {
		loadAs(parts[0].File, parts)
	}
}

// loadAs loads parts as one operation of a file.
func loadAs(first File, parts []Part) {
	first = withoutRetries(first)
	if _, ok := first.Fd(); !ok || first.Direct() {
		return
	}
	request := requestRange
	if w, ok := first.(*watchedFile); ok {
		defer w.endTurn(w.turn())
		defer w.traffic.end(w.traffic.begin(), nil)
		request = w.traffic.requestInOrder
	}
	for _, p := range parts {
		request(unwatched(p.File), p.Range)
	}
	var last [1]byte
	for _, p := range parts {
		if p.Size > 0 {
			_, _ = unwatched(p.File).ReadAt(last[:], p.Off+p.Size-1)
		}
	}
}

func withoutRetries(f File) File {
	if r, ok := f.(*retryFile); ok {
		return withoutRetries(r.File)
	}
	return f
}

// unwatched returns the file below the scheduler.
func unwatched(f File) File {
	f = withoutRetries(f)
	if w, ok := f.(*watchedFile); ok {
		return w.File
	}
	return f
}

func requestRange(f File, r Range) {
	_ = useDescriptor(f, func(fd int) error {
		for done := int64(0); done < r.Size; done += adviceMax {
			size := int64(adviceMax)
			if done%adviceUsual == 0 { // the following calls then find nothing left to read
				size = adviceUsual
			}
			_ = unix.Fadvise(fd, r.Off+done, min(size, r.Size-done), unix.FADV_WILLNEED)
		}
		return nil
	})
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
func readCached(f File, p []byte, off int64) bool {
	cache, ok := f.(interface{ readCached([]byte, int64) bool })
	return ok && cache.readCached(p, off)
}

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
