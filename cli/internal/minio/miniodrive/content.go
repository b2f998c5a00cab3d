package miniodrive

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"

	"github.com/klauspost/compress/s2"
	"github.com/minio/highwayhash"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/bufpool"
)

// hashKey is the key of the hash before each block. It is the same on all drives.
const hashKey = "\x4b\xe7\x34\xfa\x8e\x23\x8a\xcd\x26\x3e\x83\xe6\xbb\x96\x85\x52\x04\x0f\x93\x5d\xa3\x9f\x44\x14\x97\xe0\x9d\x13\x22\xde\x36\xa0"

// WriteRange writes bytes of a version of o. It verifies each block before it writes any of it, and fails with the kind Corrupt
// at the first that is damaged. An error of w is returned as it is.
func (d *Drive) WriteRange(w io.Writer, o *Object, v *Version, offset, size int64) error {
	if v.Obstacle != "" {
		return ais.Errorf(ais.Corrupt, "it is %s", v.Obstacle)
	}
	for position, part := range v.Parts {
		if offset >= part.Size {
			offset -= part.Size
			continue
		}
		if size == 0 {
			break
		}
		length := min(size, part.Size-offset)
		if err := d.writePart(w, o, v, position, offset, length); err != nil {
			return err
		}
		offset = 0
		size -= length
	}
	return nil
}

func (d *Drive) writePart(w io.Writer, o *Object, v *Version, position int, offset, size int64) error {
	part := v.Parts[position]
	name := metaFile
	if v.inline == nil {
		name = v.partFile(part)
	}
	file, info, err := d.openFile(o.folder + "/" + name)
	if absent(err) {
		return ais.Errorf(ais.Corrupt, "%s is missing", name)
	}
	if err != nil {
		return d.failure(err)
	}
	defer func() { _ = file.Close() }()
	stored := io.NewSectionReader(file, 0, info.Size())
	if v.inline != nil {
		stored = io.NewSectionReader(file, v.inline.offset, v.inline.size)
	}
	blocks := &blockReader{file: stored, blockSize: v.blockSize, size: part.stored, buffer: bufpool.Get(int(highwayhash.Size + min(v.blockSize, part.stored)))}
	defer bufpool.Put(blocks.buffer)
	next := blocks.next
	if v.compressed {
		buffer := bufpool.Get(int(min(size, chunkBytes)))
		defer bufpool.Put(buffer)
		next = decompress(blocks, v.indexes[position], offset, part.Size, buffer)
	} else {
		blocks.offset = offset
	}
	for size > 0 {
		chunk, err := next(size)
		if err != nil {
			return d.failure(fmt.Errorf("%s: %w", name, err))
		}
		if _, err := w.Write(chunk); err != nil {
			return err
		}
		size -= int64(len(chunk))
	}
	return nil
}

// blockReader reads the stored bytes of a part, and verifies each block before it returns any of it.
type blockReader struct {
	file            io.ReaderAt
	blockSize, size int64
	buffer          []byte // for a hash and its block
	offset          int64  // of the next byte
	rest            []byte // of the verified block, from offset on
}

// next returns up to limit bytes, which are valid until the next call.
func (r *blockReader) next(limit int64) ([]byte, error) {
	if r.offset >= r.size {
		return nil, io.EOF
	}
	if len(r.rest) == 0 {
		number := r.offset / r.blockSize
		start := number * r.blockSize
		length := min(r.blockSize, r.size-start)
		block, err := readBlock(r.file, number*(highwayhash.Size+r.blockSize), r.buffer[:highwayhash.Size+length])
		if err != nil {
			return nil, err
		}
		r.rest = block[r.offset-start:]
	}
	chunk := r.rest[:min(limit, int64(len(r.rest)))]
	r.rest = r.rest[len(chunk):]
	r.offset += int64(len(chunk))
	return chunk, nil
}

func (r *blockReader) Read(p []byte) (int, error) {
	chunk, err := r.next(int64(len(p)))
	return copy(p, chunk), err
}

const chunkBytes = 256 << 10 // that are decompressed at a time

// decompress returns the counterpart of blockReader.next for the content of an S2 stream, from offset on. An import reads a large
// part in many ranges, so each begins at the nearest frame in the index, if there is one. The last bytes of the part
// come only if the stream ends with them.
func decompress(stream *blockReader, index string, offset, partSize int64, buffer []byte) func(limit int64) ([]byte, error) {
	skip := offset
	var frames s2.Index
	if _, err := frames.Load(s2.RestoreIndexHeaders([]byte(index))); err == nil {
		if stored, begin, err := frames.Find(offset); err == nil {
			stream.offset = stored
			skip = offset - begin
		}
	}
	plain := s2.NewReader(stream, s2.ReaderAllocBlock(64<<10), s2.ReaderIgnoreStreamIdentifier())
	return func(limit int64) ([]byte, error) {
		err := plain.Skip(skip)
		skip = 0
		chunk := buffer[:min(limit, int64(len(buffer)))]
		if err == nil {
			_, err = io.ReadFull(plain, chunk)
		}
		offset += int64(len(chunk))
		if err == nil && offset == partSize {
			if _, end := plain.ReadByte(); !errors.Is(end, io.EOF) {
				err = cmp.Or(end, errors.New("it is longer than its recorded size"))
			}
		}
		if err != nil {
			return nil, fmt.Errorf("decompress: %w", err)
		}
		return chunk, nil
	}
}

func (v *Version) partFile(part Part) string {
	return fmt.Sprintf("%s/part.%d", v.dataDir, part.Number)
}

// readBlock fills buffer with a hash and its block, and returns the block.
func readBlock(stored io.ReaderAt, offset int64, buffer []byte) ([]byte, error) {
	if n, err := stored.ReadAt(buffer, offset); n < len(buffer) {
		if errors.Is(err, io.EOF) {
			return nil, errors.New("it is truncated")
		}
		return nil, err
	}
	block := buffer[highwayhash.Size:]
	if sum := highwayhash.Sum(block, []byte(hashKey)); !bytes.Equal(sum[:], buffer[:highwayhash.Size]) {
		return nil, errors.New("the checksum of a block does not match")
	}
	return block, nil
}
