package harddisk

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"hash/crc32"
	"io"
	"sync"
)

const markEvery = 64 * kib

// content is the endless body of the object with this path. It is zeros, which the disks need not store, with a mark
// in each 64 KiB that depends on the path and the offset.
type content string

func (c content) ReadAt(p []byte, off int64) (int, error) {
	clear(p)
	var mark [8]byte
	binary.BigEndian.PutUint32(mark[:], crc32.ChecksumIEEE([]byte(c)))
	for at := off - off%markEvery; at < off+int64(len(p)); at += markEvery {
		binary.BigEndian.PutUint32(mark[4:], uint32(at/markEvery))
		if at >= off {
			copy(p[at-off:], mark[:])
		} else if off-at < int64(len(mark)) {
			copy(p, mark[off-at:])
		}
	}
	return len(p), nil
}

type comparison struct{ got, want [128 * kib]byte }

var comparisons = sync.Pool{New: func() any { return new(comparison) }}

// verify checks that a body is exactly a range of the content.
func (c content) verify(body io.Reader, off, size int64) error {
	buffers := comparisons.Get().(*comparison)
	defer comparisons.Put(buffers)
	end := off + size
	for {
		n, err := body.Read(buffers.got[:])
		_, _ = c.ReadAt(buffers.want[:n], off) // it cannot fail
		if !bytes.Equal(buffers.got[:n], buffers.want[:n]) {
			return fmt.Errorf("wrong bytes after offset %d", off)
		}
		off += int64(n)
		if err == io.EOF && off == end {
			return nil
		}
		if err != nil {
			return fmt.Errorf("at offset %d of %d: %w", off, end, err)
		}
	}
}
