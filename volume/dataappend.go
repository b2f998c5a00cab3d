package volume

import (
	"errors"
	"fmt"

	"github.com/ais/ais/disk"
	"github.com/ais/ais/internal/storage/disktime"
	"github.com/ais/ais/volume/format"
)

// footprint is the bytes that a record takes on a volume of a class, padding included. Extents and
// other records never share a large or cold volume, so nothing but padding lies between records.
func footprint(t format.Type, c format.Class, size int64) int64 {
	if t == format.TypeExtent && c != format.ClassSmall {
		return (size + largeAlign - 1) &^ (largeAlign - 1)
	}
	return size
}

var zeros [largeAlign]byte

// room reports whether a volume takes need bytes more: it is full at size, or when it has passed sealAt
// bytes. The first record always has room.
func (f *file) room(need, size, sealAt int64) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.mu.poisoned != nil || f.bad.Load() != nil || f.ending.Load() {
		return false
	}
	return f.mu.written == format.HeaderSize || f.mu.written+need <= size && f.mu.written < sealAt
}

func (f *file) endOfAppends() int64 {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.mu.written
}

// appendOps writes the records of ops, and their companions, one behind the other. The caller is the
// only writer of the volume.
func (f *file) appendOps(ops []*op, iov *[][]byte, size int64) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.mu.writing == nil || f.mu.poisoned != nil {
		return fmt.Errorf("volume %s accepts no more writes", f.id)
	}
	v := (*iov)[:0]
	start := f.mu.written
	off, urgent := start, false
	for _, o := range ops {
		urgent = urgent || !o.adds
		for x := o; x != nil; x = x.also {
			n := footprint(x.rec.Type, f.class, x.rec.Size())
			x.file, x.at = f, span{off, off + n}
			format.Place(x.head, f.placeID, off, uint64(f.mu.durable))
			v = append(v, x.head)
			used := int64(len(x.head))
			if len(x.payload) > 0 {
				v = append(v, x.toWrite())
				used += int64(len(x.payload))
			}
			if len(x.table) > 0 {
				v = append(v, x.table)
				used += int64(len(x.table))
			}
			if pad := n - used; pad > 0 {
				v = append(v, zeros[:pad])
			}
			off += n
		}
	}
	*iov = v
	var relieve func(int64) bool
	if urgent {
		relieve = f.space.Yield
	} else if f.class == format.ClassSmall {
		relieve = f.space.Lend
	}
	if err := f.reserve(off, size, relieve); err != nil {
		return errors.Join(errNoRoom, err)
	}
	if err := writeOverlapped(f.mu.writing, v, start); err != nil {
		return fmt.Errorf("volume %s: append %d bytes at %d: %w", f.id, off-start, start, err)
	}
	for i := range v {
		v[i] = nil
	}
	for _, o := range ops {
		for x := o; x != nil; x = x.also {
			f.track(x.at)
			f.note(&x.rec, x.at)
		}
	}
	return nil
}

// note remembers a record for the footer; the caller holds mu.
func (f *file) note(r *format.Record, at span) {
	f.mu.footer = append(f.mu.footer, format.FooterEntry{Slot: r.Slot, Type: r.Type, Flags: uint8(r.Flags),
		Offset64: uint32(at.From / format.Align), Size64: uint32(r.Size() / format.Align)})
}

// track notes an appended record; the caller holds mu.
func (f *file) track(s span) {
	f.mu.outstanding = append(f.mu.outstanding, tracked{span: s})
	f.mu.written = s.To
}

// preallocStep is how far ahead of the appends space is reserved at most.
const preallocStep = 64 << 20

// reserve preallocates in steps, so that out-of-space comes here and not from a write; the caller
// holds the lane. size is that of a full volume. relieve, unless nil, frees bytes of the ballast.
func (f *file) reserve(end, size int64, relieve func(int64) bool) error {
	from := f.prealloc.Load()
	if from >= end {
		return nil
	}
	step := f.space.Ahead(min(preallocStep, size/4, max(1<<20, end/8)))
	to := max(min(from+step, size), end)
	for need := end - from; ; {
		err := f.mu.writing.Preallocate(from, to-from)
		switch {
		case err == nil:
			f.prealloc.Store(to)
			return nil
		case to > end: // a smaller step may still fit
			to = end
		case relieve != nil && disk.IsFull(err) && relieve(need):
			need = min(2*max(need, disk.Alignment), preallocStep) // the filesystem may want more than the data
		default:
			return errors.Join(fmt.Errorf("volume %s: preallocate to %d: %w", f.id, end, err), f.space.Refresh())
		}
	}
}

// writeAs sets the class of the appends and syncs from now on.
func (f *file) writeAs(class disktime.Class) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if !f.mu.retired { // the keeper seals without the lock
		f.mu.writing = disk.As(f.mu.writing, class)
	}
}

// writeBack starts writing what was appended to the disk, so that the sync behind it has little left to
// wait for, and others' syncs are not held up. It is advice: errors show at the sync.
func (f *file) writeBack(from, to int64) {
	f.mu.Lock()
	w := f.mu.writing
	f.mu.Unlock()
	if w != nil {
		_ = w.Writeback(from, to-from)
	}
}
