package shard

import (
	"context"
	"encoding/binary"
	"errors"
	"io/fs"

	"github.com/ais/ais"
	"github.com/ais/ais/disk"
	"github.com/ais/ais/volume/format"
)

// ReadAt reads len(p) bytes of a shard from an offset, which counts from the start of the file and lies in the body. All that
// it gives was verified. Errors: NotFound where the shard is not here, Corrupt where the disk does not give what was written.
func (f *Folder) ReadAt(v ais.VolumeID, p []byte, off int64) error {
	return f.readAt(v, p, off, true)
}

// ReadRawAt is ReadAt without verification, for a caller that has checksums of its own.
func (f *Folder) ReadRawAt(v ais.VolumeID, p []byte, off int64) error {
	return f.readAt(v, p, off, false)
}

func (f *Folder) readAt(v ais.VolumeID, p []byte, off int64, verified bool) error {
	for {
		one, h, header, err := f.look(v)
		if err != nil {
			return err
		}
		if off < HeaderSize || off > header.end()-int64(len(p)) {
			return ais.Errorf(ais.Invalid, "shard %s: %d bytes at %d are not in its body, which ends at %d", v, len(p), off, header.end())
		}
		one.readers.Add(1)
		if verified {
			err = f.read(h, &header, p, off-HeaderSize)
		} else {
			_, err = h.ReadAt(p, off)
		}
		one.readers.Add(-1)
		if errors.Is(err, fs.ErrClosed) {
			continue // others were read since, or it was removed, or written anew
		}
		if err != nil {
			one.damaged.Store(true)
			return ais.Errorf(ais.Corrupt, "shard %s in %s: %w", v, f.dir, err)
		}
		return nil
	}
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
// bytes were read since it was called last. Errors are those of ReadAt.
func (f *Folder) Verify(ctx context.Context, v ais.VolumeID, read func(bytes int64)) error {
	one, _, header, err := f.look(v)
	if err != nil {
		return err
	}
	h, err := f.opt.FS.OpenFile(f.name(v), disk.ReadOnly) // of its own: that of readers may be closed
	if err != nil {
		if errors.Is(err, fs.ErrNotExist) {
			one.damaged.Store(true)
			return ais.Errorf(ais.NotFound, "shard %s is missing from %s", v, f.dir)
		}
		return diskError(f.name(v), err)
	}
	defer h.Close() // it was only read
	err = verify(ctx, h, &header, read)
	if err != nil && ctx.Err() == nil {
		one.damaged.Store(true)
		return ais.Errorf(ais.Corrupt, "shard %s in %s: %w", v, f.dir, err)
	}
	return err
}

// verifyAtOnce is how many bytes Verify reads at once.
const verifyAtOnce = 16 * BlockSize

func verify(ctx context.Context, h disk.File, header *Header, read func(int64)) error {
	_ = h.DropCache(0, header.FileSize()) // advice: what is still to be written stays
	table := make([]byte, header.blocks()*hashSize+tailSize)
	if _, err := h.ReadAt(table, header.end()); err != nil {
		return err
	}
	if err := header.checkTail(table); err != nil {
		return err
	}
	b := make([]byte, verifyAtOnce)
	for at := int64(0); at < header.Size; {
		if err := ctx.Err(); err != nil {
			return err
		}
		b = b[:min(verifyAtOnce, header.Size-at)]
		if _, err := h.ReadAt(b, HeaderSize+at); err != nil {
			return err
		}
		if err := checkBlocks(b, table[at/BlockSize*hashSize:], at/BlockSize); err != nil {
			return err
		}
		at += int64(len(b))
		if read != nil {
			read(int64(len(b)))
		}
	}
	_ = h.DropCache(0, header.FileSize()) // advice: nobody is to read it soon
	return nil
}
