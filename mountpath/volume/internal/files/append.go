package files

import (
	"errors"
	"fmt"

	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/disk/disktime"
	"github.com/ais/ais/mountpath/space"
	"github.com/ais/ais/mountpath/volume/format"
)

// Footprint is the bytes that a record takes on a volume of a class, padding included. Extents and
// other records never share a large or cold volume, so nothing but padding lies between records.
func Footprint(t format.Type, c format.Class, size int64) int64 {
	if t == format.TypeExtent && c != format.ClassSmall {
		return (size + disk.Alignment - 1) &^ (disk.Alignment - 1)
	}
	return size
}

var zeros [disk.Alignment]byte

// Outcome says how far an append has come.
type Outcome uint8

const (
	Appended Outcome = iota // the records are in the file, and durable after SyncTo
	Refused                 // the file is closed or poisoned
	NoRoom                  // space could not be reserved; nothing was written, and the file can still be used
	Failed                  // any part may have been written: the caller must call CutAtDurable
)

// Ballast says what an append may do with the ballast of a full disk.
type Ballast uint8

const (
	KeepBallast   Ballast = iota
	BorrowBallast         // see space.Account.Lend
	TakeBallast           // see space.Account.Yield
)

// Group is records that share one write. Its zero value is empty, and Reset keeps its memory.
type Group struct {
	records []groupRecord
	iov     [][]byte
}

type groupRecord struct {
	head, payload, table []byte
	entry                format.FooterEntry
	size                 int64
	at                   Span
}

// Add adds a record. Append changes its head, and does not keep any of the slices.
func (g *Group) Add(r *format.Record, head, payload, table []byte) {
	g.records = append(g.records, groupRecord{head: head, payload: payload, table: table, entry: footerEntry(r), size: r.Size()})
}

// Place returns where Append has placed record i.
func (g *Group) Place(i int) Span { return g.records[i].at }

// Reset empties the group.
func (g *Group) Reset() {
	clear(g.records)
	g.records = g.records[:0]
}

// Extent is a record at the start of an aligned buffer, padded to its footprint.
type Extent struct {
	Record *format.Record
	Buffer []byte
	At     Span // set by AppendDirect
}

// Begin makes an empty file a volume: it writes and syncs the header. After an error the caller closes w.
func (f *File) Begin(w disk.File, h *format.VolumeHeader, account *space.Account) error {
	f.placeID = h.PlaceID()
	f.class = h.Class
	f.space = account
	f.mu.writing = w
	f.prealloc.Store(format.HeaderSize)
	head := disk.AlignedBuffer(format.HeaderSize)
	copy(head, h.Encode())
	if _, err := w.WriteAt(head, 0); err != nil {
		return err
	}
	return w.Sync()
}

// Room reports whether a volume takes need bytes more: it is full at size, or when it has passed sealAt
// bytes. The first record always has room.
func (f *File) Room(need, size, sealAt int64) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.mu.poisoned != nil || f.bad.Load() != nil {
		return false
	}
	return f.mu.written == format.HeaderSize || f.mu.written+need <= size && f.mu.written < sealAt
}

// End returns the end of the last append.
func (f *File) End() int64 {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.mu.written
}

// Append writes the records of a group one behind the other, through the page cache. size is that of a full volume.
func (f *File) Append(g *Group, size int64, ballast Ballast) (Outcome, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.mu.writing == nil || f.mu.poisoned != nil {
		return Refused, fmt.Errorf("volume %s accepts no more writes", f.id)
	}
	v := g.iov[:0]
	start := f.mu.written
	off := start
	for i := range g.records {
		x := &g.records[i]
		n := Footprint(x.entry.Type, f.class, x.size)
		x.at = Span{off, off + n}
		format.Place(x.head, f.placeID, off, uint64(f.mu.durable))
		v = append(v, x.head)
		if len(x.payload) > 0 {
			v = append(v, x.payload)
		}
		if len(x.table) > 0 {
			v = append(v, x.table)
		}
		if pad := n - int64(len(x.head)+len(x.payload)+len(x.table)); pad > 0 {
			v = append(v, zeros[:pad])
		}
		off += n
	}
	g.iov = v
	if err := f.reserve(off, size, ballast); err != nil {
		return NoRoom, err
	}
	if err := writeOverlapped(f.mu.writing, v, start); err != nil {
		return Failed, fmt.Errorf("volume %s: append %d bytes at %d: %w", f.id, off-start, start, err)
	}
	clear(v)
	for i := range g.records {
		f.track(g.records[i].entry, g.records[i].at)
	}
	return Appended, nil
}

// AppendDirect is Append for a file that is written past the page cache. Others can sync it during the write.
func (f *File) AppendDirect(extents []Extent, size int64, ballast Ballast) (Outcome, error) {
	var n int64
	for _, x := range extents {
		n += int64(len(x.Buffer))
	}
	f.mu.Lock()
	if f.mu.writing == nil || f.mu.poisoned != nil {
		f.mu.Unlock()
		return Refused, fmt.Errorf("volume %s accepts no more writes", f.id)
	}
	off := f.mu.written
	if err := f.reserve(off+n, size, ballast); err != nil {
		f.mu.Unlock()
		return NoRoom, err
	}
	w := f.mu.writing
	vector := make([][]byte, len(extents))
	next := off
	for i := range extents {
		x := &extents[i]
		format.Place(x.Buffer[:x.Record.HeadLen()], f.placeID, next, uint64(f.mu.durable))
		vector[i] = x.Buffer
		x.At = Span{next, next + int64(len(x.Buffer))}
		next = x.At.To
	}
	f.mu.Unlock()
	if _, err := w.WriteVec(vector, off); err != nil {
		return Failed, fmt.Errorf("volume %s: write extent at %d: %w", f.id, off, err)
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	for _, x := range extents {
		f.track(footerEntry(x.Record), x.At)
	}
	return Appended, nil
}

// footerEntry returns the entry of a record, without its offset.
func footerEntry(r *format.Record) format.FooterEntry {
	return format.FooterEntry{Slot: r.Slot, Type: r.Type, Flags: uint8(r.Flags), Size64: uint32(r.Size() / format.Align)}
}

// track notes an appended record; the caller holds mu.
func (f *File) track(entry format.FooterEntry, at Span) {
	f.mu.outstanding = append(f.mu.outstanding, tracked{Span: at})
	f.mu.written = at.To
	entry.Offset64 = uint32(at.From / format.Align)
	f.mu.footer = append(f.mu.footer, entry)
}

// preallocStep is how far ahead of the appends space is reserved at most.
const preallocStep = 64 << 20

// reserve preallocates in steps, so that out-of-space comes here and not from a write; the caller
// holds mu. size is that of a full volume.
func (f *File) reserve(end, size int64, ballast Ballast) error {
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
		case disk.IsFull(err) && f.relieve(ballast, need):
			need = min(2*max(need, disk.Alignment), preallocStep) // the filesystem may want more than the data
		default:
			return errors.Join(fmt.Errorf("volume %s: preallocate to %d: %w", f.id, end, err), f.space.Refresh())
		}
	}
}

// relieve frees bytes of the ballast, and reports whether it could.
func (f *File) relieve(ballast Ballast, bytes int64) bool {
	switch ballast {
	case BorrowBallast:
		return f.space.Lend(bytes)
	case TakeBallast:
		return f.space.Yield(bytes)
	}
	return false
}

// Reserved returns the offset up to which space is reserved. It does not wait for the disk.
func (f *File) Reserved() int64 { return f.prealloc.Load() }

// KeepSpace notes that the file was made from a spare of some size. Trim leaves it that space.
func (f *File) KeepSpace(size int64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.prealloc.Store(size) // a filesystem may refuse to preallocate even what the file has
	f.mu.spare = true
}

// Trim gives back the space that is reserved behind the end. It must not run beside AppendDirect. A retired file is left to
// Seal, whose footer lies behind the end for a moment.
func (f *File) Trim() error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.mu.writing == nil || f.mu.retired || f.mu.poisoned != nil || f.mu.spare || f.prealloc.Load() <= f.mu.written {
		return nil
	}
	if err := f.mu.writing.Truncate(f.mu.written); err != nil {
		return err
	}
	f.prealloc.Store(f.mu.written)
	return nil
}

// WriteAs sets the class of the appends and syncs from now on.
func (f *File) WriteAs(class disktime.Class) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if !f.mu.retired { // Seal writes without the lock
		f.mu.writing = disk.As(f.mu.writing, class)
	}
}

// WriteBack starts writing what was appended to the disk, so that the sync behind it has little left to
// wait for, and others' syncs are not held up. It is advice: errors show at the sync.
func (f *File) WriteBack(from, to int64) {
	f.mu.Lock()
	w := f.mu.writing
	f.mu.Unlock()
	if w != nil {
		_ = w.Writeback(from, to-from)
	}
}
