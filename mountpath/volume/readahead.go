package volume

import (
	"sync/atomic"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/disk/disktime"
)

const (
	// aheadReadersMax bounds the reads of a store that load whole runs, and so the page cache that waits for slow
	// clients: 768 MiB. Further reads load one extent at a time.
	aheadReadersMax = 32
	// bridgeMax is the largest gap between two needed ranges that is read too.
	bridgeMax = ais.BlockSize
)

// readStreak recognises a caller that reads an object in consecutive ranges, as a copy does. It is only a hint, so
// concurrent calls may mix their values.
type readStreak struct {
	from, to atomic.Int64
	loadedTo atomic.Int64 // up to this offset of the object, the streak's bytes were brought into the page cache
}

// extend notes a range, and returns how many bytes were read directly before it.
func (k *readStreak) extend(offset, size int64) int64 {
	if k.to.Swap(offset+size) != offset {
		k.from.Store(offset)
		k.loadedTo.Store(0)
	}
	return max(0, offset-k.from.Load())
}

// readAhead loads the extents of one WriteRange into the page cache, a run at a time. The reader verifies pieces that fit
// the processor's cache, and a hard disk with several readers would seek for each of those.
type readAhead struct {
	rd     *Reader
	class  disktime.Class
	offset int64 // of the next byte to be read, in the object
	end    int64 // of the range
	limit  int64 // nothing from here on is loaded

	window int64      // bytes of a load; 0 until the read has missed the cache
	next   chan int64 // gets the end of the load that runs in the background; nil if none does

	coded prefetcher // for the extents that are in coded sets instead
}

func (rd *Reader) readAhead(class disktime.Class, offset, size int64) readAhead {
	end := offset + size
	streak := rd.streak.extend(offset, size)
	return readAhead{rd: rd, class: class, offset: offset, end: end, limit: min(end+streak, rd.object.Size),
		coded: prefetcher{pieceSource: pieceSource{shards: rd.s.opt.Shards, plain: rd.Unencrypted(), codec: rd.s.codec}}}
}

// reach precedes the read of the next size bytes of the range, which are stored in a range of a volume.
func (a *readAhead) reach(f *file, size int64, wanted disk.Range) {
	offset := a.offset
	a.offset += size
	loadedTo := &a.rd.streak.loadedTo
	switch {
	case a.offset <= loadedTo.Load():
		return
	case a.next != nil:
		loadedTo.Store(<-a.next)
		a.next = nil
	case a.limit-offset <= ais.BlockSize || !f.worthLoading(wanted):
		return
	default:
		a.chooseWindow()
		loadedTo.Store(a.load(offset))
	}
	from := loadedTo.Load()
	if offset < from && from < a.end && a.window == runBytes {
		a.next = make(chan int64, 1)
		background := *a
		go func() { background.next <- background.load(from) }()
	}
}

func (a *readAhead) chooseWindow() {
	if a.window > 0 {
		return
	}
	a.window = runBytes
	if a.rd.s.coldReaders.Add(1) > aheadReadersMax {
		a.window = ais.ExtentMax
	}
}

// following returns the piece that begins so many bytes after those that reach was last called for.
func (a *readAhead) following(skip int64) (piece, bool) {
	return a.rd.pieceAt(a.offset+skip, a.end-a.offset-skip)
}

// close waits for the reads in the background.
func (a *readAhead) close() {
	a.coded.close()
	if a.next != nil {
		<-a.next
	}
	if a.window > 0 {
		a.rd.s.coldReaders.Add(-1)
	}
}

// stretch is a range of a volume.
type stretch struct {
	volume ais.VolumeID
	span
}

// load reads one window from an offset of the object, and returns its end.
func (a *readAhead) load(from int64) int64 {
	stretches, to := a.plan(from)
	for len(stretches) > 0 {
		volume := stretches[0].volume
		var ranges []disk.Range
		for ; len(stretches) > 0 && stretches[0].volume == volume; stretches = stretches[1:] {
			ranges = append(ranges, disk.Range{Off: stretches[0].From, Size: stretches[0].To - stretches[0].From})
		}
		f := a.rd.s.file(volume)
		if f != nil && f.acquire() {
			f.load(a.class, ranges...)
			f.release()
		}
	}
	return to
}

// plan returns the blocks and block tables of one window, and its end. A window that is half full ends with its run, so
// that the next one begins with a run.
func (a *readAhead) plan(from int64) (all []stretch, to int64) {
	for to = from; to < min(a.limit, from+a.window); {
		x, in, ok := a.rd.extentOf(to)
		if !ok || x.Place.Volume.Coded() {
			break
		}
		size := min(a.limit-to, int64(x.Logical)-in)
		payload := x.Place.Off + int64(x.Place.HeadLen)
		blocksEnd := min(int64(x.Logical), (in+size+ais.BlockSize-1)/ais.BlockSize*ais.BlockSize)
		blocksStart := in - in%ais.BlockSize
		wanted := x.stored(blocksStart, blocksEnd-blocksStart)
		blocks := stretch{x.Place.Volume, span{wanted.Off, wanted.Off + wanted.Size}}
		table := stretch{x.Place.Volume, span{payload + int64(x.Stored), x.Place.Off + x.Place.Size}}
		if to-from >= a.window/2 && !continues(all, blocks) {
			break
		}
		all = appendStretch(appendStretch(all, blocks), table)
		to += size
	}
	return all, to
}

func continues(all []stretch, next stretch) bool {
	if len(all) == 0 {
		return false
	}
	last := all[len(all)-1]
	return last.volume == next.volume && last.To <= next.From && next.From <= last.To+bridgeMax
}

func appendStretch(all []stretch, next stretch) []stretch {
	if !continues(all, next) {
		return append(all, next)
	}
	all[len(all)-1].To = next.To
	return all
}

// extentOf returns the extent with an offset of the object, and the offset in it.
func (rd *Reader) extentOf(offset int64) (x extentRow, in int64, ok bool) {
	parts, offset := rd.from(offset)
	if len(parts) == 0 || offset >= int64(parts[0].Size) {
		return x, 0, false
	}
	sequence := offset / int64(parts[0].ExtentSize)
	in = offset % int64(parts[0].ExtentSize)
	if sequence < int64(len(rd.extents)) {
		x = rd.extents[sequence]
	} else {
		x, _, _ = rd.s.extentAt(rd.s.db, parts[0].Write, uint32(sequence)) // the read itself reports an error
	}
	return x, in, in < int64(x.Logical)
}

// stored returns a range of the volume that holds a range of the extent's content. Only the directory of a compressed
// extent says where its blocks are, so that is its whole payload.
func (x *extentRow) stored(in, size int64) disk.Range {
	payload := x.Place.Off + int64(x.Place.HeadLen)
	if x.compressed() {
		return disk.Range{Off: payload, Size: int64(x.Stored)}
	}
	return disk.Range{Off: payload + in, Size: size}
}

// worthLoading reports whether the volume is read through the page cache, and an end of the range is not there.
func (f *file) worthLoading(r disk.Range) bool {
	h, err := f.reader()
	if err != nil {
		return false
	}
	defer h.Release()
	_, paged := h.Fd()
	return paged && (!disk.Cached(h.File, r.Off) || !disk.Cached(h.File, r.Off+r.Size-1))
}
