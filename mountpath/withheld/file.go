package withheld

import (
	"context"
	"encoding/binary"
	"errors"
	"hash"
	"hash/crc32"
	"io"
	"path"
	"slices"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath/volume"
)

const (
	lengthBytes  = 4
	sumBytes     = 4
	headBytesMax = 16 << 20 // bounds the memory that a damaged length can take
)

func newSum() hash.Hash32 { return crc32.New(crc32.MakeTable(crc32.Castagnoli)) }

func writeFile(ctx context.Context, fsys disk.FS, name string, head []byte, content ais.ObjectReader) (err error) {
	file, err := fsys.OpenFile(name, disk.Create)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, file.Close()) }()
	sum := newSum()
	w := io.MultiWriter(io.NewOffsetWriter(file, 0), sum)
	length := binary.LittleEndian.AppendUint32(nil, uint32(len(head)))
	if _, err := w.Write(slices.Concat(length, head)); err != nil {
		return err
	}
	if err := content.WriteRange(ctx, w, 0, content.Object().Size); err != nil {
		return err
	}
	if err := binary.Write(w, binary.LittleEndian, sum.Sum32()); err != nil {
		return err
	}
	return file.Sync()
}

// Files returns the paths of the withheld objects in a mountpath's data directory.
func Files(fsys disk.FS, data string) ([]string, error) {
	names, err := list(fsys, path.Join(data, base))
	return slices.DeleteFunc(names, func(name string) bool { return strings.HasSuffix(name, partialSuffix) }), err
}

// reader is the ais.ObjectReader of one file.
type reader struct {
	file     disk.File
	object   *ais.Object
	start    int64 // of the content
	verified bool
}

// Open reads the head of a file. The first WriteRange verifies the entire file. The reader does not know the parts of a
// multipart object.
func Open(fsys disk.FS, name string) (ais.ObjectReader, error) {
	file, err := fsys.OpenFile(name, disk.ReadOnly)
	if err != nil {
		return nil, err
	}
	r := &reader{file: file}
	if err := r.readHead(); err != nil {
		return nil, errors.Join(ais.Errorf(ais.Corrupt, "%s is damaged: %w", name, err), file.Close())
	}
	return r, nil
}

func (r *reader) readHead() error {
	length, err := r.numberAt(0)
	if err != nil {
		return err
	}
	head := make([]byte, min(length, headBytesMax))
	if _, err := r.file.ReadAt(head, lengthBytes); err != nil {
		return err
	}
	r.start = lengthBytes + int64(length)
	r.object, err = volume.RecordObject(head)
	return err
}

func (r *reader) numberAt(offset int64) (uint32, error) {
	var b [4]byte
	_, err := r.file.ReadAt(b[:], offset)
	return binary.LittleEndian.Uint32(b[:]), err
}

func (r *reader) Object() *ais.Object { return r.object }

func (r *reader) Part(n int) (offset, size int64, ok bool) {
	return 0, r.object.Size, n == 1 && r.object.PartCount == 0
}

func (r *reader) Inline() []byte { return nil }

func (r *reader) WriteRange(ctx context.Context, w io.Writer, offset, size int64) error {
	if offset < 0 || size < 0 || offset+size > r.object.Size {
		return ais.Errorf(ais.Invalid, "range %d+%d of an object of %d bytes", offset, size, r.object.Size)
	}
	if err := r.verify(ctx); err != nil {
		return err
	}
	return r.copy(ctx, w, r.start+offset, size)
}

func (r *reader) verify(ctx context.Context) error {
	if r.verified {
		return nil
	}
	end := r.start + r.object.Size
	want, err := r.numberAt(end)
	if err != nil {
		return ais.Errorf(ais.Corrupt, "cannot read the end of its withheld copy: %w", err)
	}
	sum := newSum()
	if err := r.copy(ctx, sum, 0, end); err != nil {
		return err
	}
	if sum.Sum32() != want {
		return ais.Errorf(ais.Corrupt, "its withheld copy is damaged")
	}
	r.verified = true
	return nil
}

// stepBytes is how much is copied between two looks at the context.
const stepBytes = 16 << 20

func (r *reader) copy(ctx context.Context, w io.Writer, offset, size int64) error {
	section := io.NewSectionReader(r.file, offset, size)
	for left := size; left > 0; left -= stepBytes {
		if err := ctx.Err(); err != nil {
			return err
		}
		if _, err := io.CopyN(w, section, min(left, stepBytes)); err != nil {
			return err
		}
	}
	return nil
}

func (r *reader) Close() error { return r.file.Close() }
