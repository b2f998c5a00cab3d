package shard

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"io"
	"io/fs"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/bufpool"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/disk/disktime"
	"github.com/ais/ais/mountpath/volume/format"
)

// ReadAs reads one range of a shard into several buffers, for a class of work. The offset counts from the start of the
// file and lies in the body. Only a caller that has checksums of its own may leave the bytes unverified.
// Errors: NotFound where the shard is not here, Corrupt where the disk does not give what was written.
func (f *Folder) ReadAs(class disktime.Class, v ais.VolumeID, into [][]byte, off int64, verified bool) error {
	if class != disktime.Client {
		f.examine(v) // the sweeper needs its age
	}
	for {
		err := f.tryRead(class, v, into, off, verified)
		if !errors.Is(err, fs.ErrClosed) { // else others were read since, or it was removed, or written anew
			return err
		}
	}
}

func (f *Folder) tryRead(class disktime.Class, v ais.VolumeID, into [][]byte, off int64, verified bool) error {
	one, known, err := f.use(v)
	if err != nil {
		return err
	}
	defer f.unuse(one)
	open, err := f.handleOf(one)
	if err != nil {
		return err
	}
	failure := func(kind ais.Kind, err error) error {
		if errors.Is(err, disk.ErrAbandoned) {
			return diskError(f.name(v), err)
		}
		if !errors.Is(err, fs.ErrClosed) {
			f.markDamaged(one)
		}
		return ais.Errorf(kind, "shard %s in %s: %w", v, f.dir, err)
	}
	var size int64
	for _, p := range into {
		size += int64(len(p))
	}
	h := disk.As(open.File, class)
	patient := &rereader{File: h, folder: f, shard: v, class: class}
	if off >= HeaderSize && off <= SizeMax {
		f.load(one, known.written, h, class, disk.Range{Off: off, Size: size})
	}
	// The header may cost a seek. The checksums of a raw reader identify the bytes, so it needs only the size.
	if !known.exact || verified && !open.checked.Load() {
		header, err := f.ownHeader(patient, v)
		if ais.IsKind(err, ais.Corrupt) && !errors.Is(err, fs.ErrClosed) {
			if inferred, ok := f.inferHeader(patient, v); ok {
				f.markDamaged(one) // it is rebuilt, and serves until then
				header, err = inferred, nil
			}
		}
		if err != nil {
			return failure(ais.KindOf(err), err)
		}
		open.checked.Store(true)
		written := known.written
		if known.units == 0 { // examine will not visit it once it has a size
			written = disk.Modified(open.File)
		}
		known.setBody(header.Size)
		f.learn(one, func(r *row) {
			r.setBody(header.Size)
			r.written = cmp.Or(r.written, written)
		})
	}
	header := f.headerOf(v, known.body())
	if off < HeaderSize || off > header.end()-size {
		return ais.Errorf(ais.Invalid, "shard %s: %d bytes at %d are not in its body, which ends at %d", v, size, off, header.end())
	}
	defer one.ahead.passed(h, class, disk.Range{Off: off, Size: size})
	for _, p := range into {
		if verified {
			err = f.read(patient, &header, p, off-HeaderSize)
		} else {
			_, err = patient.ReadAt(p, off)
		}
		if err != nil {
			return failure(ais.Corrupt, err)
		}
		off += int64(len(p))
	}
	return nil
}

// rereader is an open shard that tries a failed read again past the page cache, because the error may have passed, or
// belong to a neighbouring sector.
type rereader struct {
	disk.File
	folder *Folder
	shard  ais.VolumeID
	class  disktime.Class
}

func (r *rereader) ReadAt(p []byte, off int64) (int, error) {
	n, err := r.File.ReadAt(p, off)
	if err == nil || !disk.IsUnreadable(err) {
		return n, err
	}
	again, _ := disk.ReadUncached(r.folder.opt.FS, r.folder.name(r.shard), r.class, p, off) // the first error says more
	if again == len(p) {
		return again, nil
	}
	return n, err
}

// hashesAtOnce is how many hashes are read at once, on the stack: those of 2 MiB, and one.
const hashesAtOnce = 33

// read reads from an offset of the body. Blocks that p takes whole are read into it, many at once.
func (f *Folder) read(h disk.File, header *Header, p []byte, at int64) error {
	var hashes [hashesAtOnce * hashSize]byte
	scratch := f.scratch.Get().(*[]byte)
	defer f.scratch.Put(scratch)
	for len(p) > 0 {
		block := at / BlockSize
		start := block * BlockSize
		skip := int(at - start)
		size := int(min(BlockSize, header.Size-start))
		b, whole := (*scratch)[:size], skip == 0 && len(p) >= size
		if whole {
			b = p[:min(len(p), (hashesAtOnce-1)*BlockSize)]
			if start+int64(len(b)) < header.Size {
				b = b[:len(b)/BlockSize*BlockSize] // the last block of the body alone may be shorter
			}
		}
		want := hashes[:(len(b)+BlockSize-1)/BlockSize*hashSize]
		if _, err := h.ReadAt(want, header.end()+block*hashSize); err != nil {
			return err
		}
		if _, err := h.ReadAt(b, HeaderSize+start); err != nil {
			return err
		}
		if err := checkBlocks(b, want, block); err != nil {
			return err
		}
		n := len(b)
		if !whole {
			n = copy(p, b[skip:])
		}
		p, at = p[n:], at+int64(n)
	}
	return nil
}

// checkBlocks holds blocks, of which the last may be shorter, to their hashes. first is the number of the first.
func checkBlocks(b, want []byte, first int64) error {
	for len(b) > 0 {
		n := min(BlockSize, len(b))
		if got, want := format.HashBlock(b[:n]), binary.LittleEndian.Uint64(want); got != want {
			return ais.Errorf(ais.Corrupt, "block %d has the hash %016x, want %016x", first, got, want)
		}
		b, want, first = b[n:], want[hashSize:], first+1
	}
	return nil
}

// Verify reads a whole shard off the disk and holds it to its table, and that to its own hash. read, if not nil, hears how many
// bytes were read since it was called last. Errors are those of ReadAs.
func (f *Folder) Verify(ctx context.Context, v ais.VolumeID, read func(bytes int64)) error {
	return f.verifyAs(disktime.Of(ctx), v, func(bytes int64) error {
		if read != nil {
			read(bytes)
		}
		return ctx.Err()
	})
}

// verifyAs is Verify for a class of work. An error of step ends it, and is no damage.
func (f *Folder) verifyAs(class disktime.Class, v ais.VolumeID, step func(bytes int64) error) error {
	header, err := f.HeaderAs(class, v)
	if err != nil {
		return err
	}
	one, _, err := f.use(v)
	if err != nil {
		return err
	}
	defer f.unuse(one)
	h, err := f.opt.FS.OpenFile(f.name(v), disk.ReadOnly|disk.Direct) // of its own: that of readers may be closed
	if err != nil {
		if errors.Is(err, fs.ErrNotExist) {
			f.markDamaged(one)
			return ais.Errorf(ais.NotFound, "shard %s is missing from %s", v, f.dir)
		}
		return diskError(f.name(v), err)
	}
	defer h.Close() // it was only read
	var stopped error
	err = verify(disk.As(h, class), &header, func(bytes int64) error {
		stopped = step(bytes)
		return stopped
	})
	if err != nil && stopped == nil && !errors.Is(err, disk.ErrAbandoned) {
		f.markDamaged(one)
		return ais.Errorf(ais.Corrupt, "shard %s in %s: %w", v, f.dir, err)
	}
	return err
}

// verifyAtOnce is how many bytes of the body verify reads at once.
const verifyAtOnce = 4 << 20

// verify reads a file off the disk in one pass: the header with the first part of the body, and the table with the
// last. It reports the bytes of each part to read, and ends if that fails.
func verify(h disk.File, header *Header, read func(bytes int64) error) error {
	_ = h.DropCache(0, header.FileSize())                             // advice: what is still to be written stays
	tableRoom := (header.FileSize()-header.end())/Align*Align + Align // more than it has, so a longer file shows
	buf := alignedBuffer(int(HeaderSize + min(verifyAtOnce, header.Size) + tableRoom))
	defer bufpool.Put(buf)
	var hashes, table []byte
	for at := int64(0); at < header.Size; at += verifyAtOnce {
		size := min(verifyAtOnce, header.Size-at)
		from := int64(HeaderSize) // in buf, which has the part of the body there
		to := from + size
		if at == 0 {
			from = 0
		}
		if at+size == header.Size {
			to += tableRoom
		}
		n, err := h.ReadAt(buf[from:to], at+from)
		if err != nil && !errors.Is(err, io.EOF) {
			return err
		}
		if at+from+int64(n) != min(at+to, header.FileSize()) {
			return ais.Errorf(ais.Corrupt, "its size is not %d bytes", header.FileSize())
		}
		hashes = appendHashes(hashes, buf[HeaderSize:HeaderSize+size])
		table = buf[HeaderSize+size : from+int64(n)]
		if err := read(size); err != nil {
			return err
		}
	}
	_ = h.DropCache(0, header.FileSize()) // advice: nobody is to read it soon
	if stored, err := DecodeHeader(buf[:HeaderSize]); err != nil || stored != *header {
		return ais.Errorf(ais.Corrupt, "its header has changed")
	}
	if err := header.checkTail(table); err != nil {
		return err
	}
	for i := range hashes {
		if hashes[i] != table[i] {
			return ais.Errorf(ais.Corrupt, "block %d does not match its hash", i/hashSize)
		}
	}
	return nil
}
