package miniodrive

import (
	"bytes"
	"errors"
	"fmt"
	"io"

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
	for _, part := range v.Parts {
		if offset >= part.Size {
			offset -= part.Size
			continue
		}
		if size == 0 {
			break
		}
		length := min(size, part.Size-offset)
		if err := d.writePart(w, o, v, part, offset, length); err != nil {
			return err
		}
		offset = 0
		size -= length
	}
	return nil
}

func (d *Drive) writePart(w io.Writer, o *Object, v *Version, part Part, offset, size int64) error {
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
	buffer := bufpool.Get(int(highwayhash.Size + min(v.blockSize, part.Size)))
	defer bufpool.Put(buffer)
	for end := offset + size; offset < end; {
		number := offset / v.blockSize
		start := number * v.blockSize
		length := min(v.blockSize, part.Size-start)
		block, err := readBlock(stored, number*(highwayhash.Size+v.blockSize), buffer[:highwayhash.Size+length])
		if err != nil {
			return d.failure(fmt.Errorf("%s: %w", name, err))
		}
		wanted := block[offset-start : min(length, end-start)]
		if _, err := w.Write(wanted); err != nil {
			return err
		}
		offset += int64(len(wanted))
	}
	return nil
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
