package member

import (
	"errors"
	"hash/crc32"
	"io"
	"sync/atomic"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/bufpool"
)

// The memory of one Room.
const (
	heldBytesMax = 64 << 20 // for open shards
	keptBytesMax = 32 << 20 // for members that were read before their turn
)

// Spill is a temporary file. It must encrypt its content.
type Spill interface {
	io.Writer // appends
	io.ReaderAt
	io.Closer
}

// Room accounts for the shards that one batch holds open. All rooms of a node together get as much memory as its tables.
// Its shards may be opened concurrently, but only one goroutine at a time may read or close them.
type Room struct {
	tables *Tables
	held   atomic.Int64
	kept   int64

	spill       Spill // nil until it is needed
	spilled     int64
	spillFailed bool
}

// NewRoom returns an empty room. The caller closes it after its shards.
func (r Reader) NewRoom() *Room { return &Room{tables: r.Tables} }

// Full reports that no further shard should be held.
func (r *Room) Full() bool {
	return r.held.Load() >= heldBytesMax || r.tables.roomBytes.Load() >= r.tables.bytesMax
}

// Close removes the room's temporary file.
func (r *Room) Close() {
	if r.spill != nil {
		_ = r.spill.Close() // its content is not needed
		r.spill = nil
	}
}

// hold charges an open shard, or credits it if bytes is negative.
func (r *Room) hold(bytes int64) {
	r.held.Add(bytes)
	r.tables.roomBytes.Add(bytes)
}

// fits reports whether there is memory for members. They leave half of the node's share to open shards.
func (r *Room) fits(bytes int64) bool {
	return bytes <= keptBytesMax-r.kept && bytes <= r.tables.bytesMax/2-r.tables.roomBytes.Load()
}

// keep charges a member, or credits it if bytes is negative.
func (r *Room) keep(bytes int64) {
	r.kept += bytes
	r.tables.roomBytes.Add(bytes)
}

// keeper holds bytes that were read before their turn.
type keeper interface {
	io.Writer
	writeRange(w io.Writer, offset, size int64) error
	release()
}

// inMemory returns nil if the room has no memory for so many bytes.
func (r *Room) inMemory(bytes int64) keeper {
	if !r.fits(bytes) {
		return nil
	}
	r.keep(bytes)
	return &memoryKeeper{room: r, data: make([]byte, 0, bytes)}
}

// onDisk returns nil if there is no temporary file. The keeper must be filled before the next is made.
func (r *Room) onDisk() keeper {
	if r.spillFailed || r.tables.NewSpill == nil {
		return nil
	}
	if r.spill == nil {
		spill, err := r.tables.NewSpill()
		if err != nil {
			r.spillFailed = true
			return nil
		}
		r.spill = spill
	}
	return &spillKeeper{room: r, start: r.spilled}
}

type memoryKeeper struct {
	room *Room
	data []byte
}

func (k *memoryKeeper) Write(p []byte) (int, error) {
	k.data = append(k.data, p...)
	return len(p), nil
}

func (k *memoryKeeper) writeRange(w io.Writer, offset, size int64) error {
	_, err := w.Write(k.data[offset : offset+size])
	return err
}

func (k *memoryKeeper) release() { k.room.keep(-int64(cap(k.data))) }

var errSpillFull = errors.New("the temporary file takes no more")

// spillKeeper is a range of the room's temporary file.
type spillKeeper struct {
	room  *Room
	start int64
	size  int64
	sums  []uint32 // of each block
}

func (k *spillKeeper) Write(p []byte) (int, error) {
	if _, err := k.room.spill.Write(p); err != nil {
		k.room.spillFailed = true
		return 0, errSpillFull
	}
	k.room.spilled += int64(len(p))
	for rest := p; len(rest) > 0; {
		filled := int(k.size % ais.BlockSize)
		if filled == 0 {
			k.sums = append(k.sums, 0)
		}
		n := min(len(rest), ais.BlockSize-filled)
		sum := &k.sums[len(k.sums)-1]
		*sum = crc32.Update(*sum, crc32.IEEETable, rest[:n])
		k.size += int64(n)
		rest = rest[n:]
	}
	return len(p), nil
}

func (k *spillKeeper) writeRange(w io.Writer, offset, size int64) error {
	buffer := bufpool.Get(ais.BlockSize)
	defer bufpool.Put(buffer)
	end := offset + size
	for at := offset - offset%ais.BlockSize; at < end; at += ais.BlockSize {
		block := buffer[:min(ais.BlockSize, k.size-at)]
		n, err := k.room.spill.ReadAt(block, k.start+at)
		if n < len(block) {
			return ais.Errorf(ais.Unavailable, "read a temporary file: %w", err)
		}
		if crc32.ChecksumIEEE(block) != k.sums[at/ais.BlockSize] {
			return ais.Errorf(ais.Unavailable, "a temporary file does not match its checksum")
		}
		if _, err := w.Write(block[max(offset-at, 0):min(end-at, int64(len(block)))]); err != nil {
			return err
		}
	}
	return nil
}

// release does nothing: the file is removed with its room.
func (k *spillKeeper) release() {}
