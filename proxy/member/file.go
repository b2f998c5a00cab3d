package member

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"io"

	"github.com/klauspost/compress/flate"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/bufpool"
)

// copyBytes is how much of a decompressed member is written at once.
const copyBytes = 128 << 10

var errChecksum = errors.New("its content does not match its CRC-32")

// file is an open member. It implements ais.ObjectReader. It does not refer to its table, whose memory only the cache may hold.
type file struct {
	shard  ais.ObjectReader
	name   string
	entry  entry
	object ais.Object

	format    format
	parked    *parkedInflaters // of a tar.gz
	zip       *source          // of a zip, once its local header has been read
	contentAt int64            // in a zip
}

func newFile(shard ais.ObjectReader, format format, parked *parkedInflaters, name string, e entry) *file {
	f := &file{shard: shard, name: name, entry: e, object: *shard.Object(), format: format, parked: parked}
	f.object.Size, f.object.PartCount = e.size, 0
	f.object.Attributes = ais.Attributes{ETag: f.object.Attributes.ETag, ContentType: "application/octet-stream"}
	return f
}

// open returns a member of a shard. Closing it closes the shard.
func (ts *Tables) open(ctx context.Context, shard ais.ObjectReader, name string) (*file, error) {
	t, err := ts.of(ctx, shard)
	if err != nil {
		return nil, err
	}
	e := t.find(name)
	if e == nil {
		return nil, errNoMember(shard, name)
	}
	f := newFile(shard, t.format, t.parked, string(t.name(e)), *e)
	if err := f.check(); err != nil {
		return nil, err
	}
	if t.format == formatZip {
		if err := f.openZip(ctx); err != nil {
			return nil, err
		}
	}
	return f, nil
}

func errNoMember(shard ais.ObjectReader, name string) error {
	return ais.NounErrorf(ais.NotFound, Noun, "no member %q in %q", name, shard.Object().Name)
}

// check refuses a member by its entry.
func (f *file) check() error {
	switch e := f.entry; {
	case e.flags&sparse != 0 && explodes(e.size, f.shard.Object().Size):
		return f.malformed(errExpansion)
	case f.format != formatZip:
	case e.flags&encrypted != 0:
		return f.malformed(errors.New("it is protected by a password"))
	case e.method != zipStore && e.method != zipDeflate:
		return f.malformed(fmt.Errorf("it uses compression method %d, and only store and deflate are supported", e.method))
	case e.method == zipStore && e.size != e.stored:
		return f.malformed(errors.New("its two sizes differ although it is not compressed"))
	case explodes(e.size, e.stored):
		return f.malformed(errExpansion)
	}
	return nil
}

// openZip reads the local header, unless that has been done.
func (f *file) openZip(ctx context.Context) error {
	if f.zip != nil {
		return nil
	}
	s := newSource(ctx, f.shard)
	at, err := zipContentAt(s, &f.entry)
	if err != nil {
		s.release()
		return cmp.Or(s.err, f.malformed(err))
	}
	f.zip = s
	f.contentAt = at
	return nil
}

func (f *file) malformed(err error) error {
	return ais.Errorf(ais.Invalid, "cannot read member %q of %q: %w", f.name, f.object.Name, explain(err))
}

func (f *file) Object() *ais.Object { return &f.object }

func (f *file) Part(n int) (offset, size int64, ok bool) { return 0, f.object.Size, n == 1 }

func (f *file) Inline() []byte { return nil }

func (f *file) WriteRange(ctx context.Context, w io.Writer, offset, size int64) error {
	e := f.entry
	switch {
	case offset < 0 || size < 0 || size > e.size-offset:
		return ais.Errorf(ais.Invalid, "range %d+%d of a member of %d bytes", offset, size, e.size)
	case size == 0:
		return nil
	case f.format == formatZip:
		return f.writeZip(ctx, w, offset, size)
	case f.parked != nil:
		z := f.parked.take(ctx, f.shard, e.offset)
		if err := f.writeTar(w, z.source, z, offset, size); err != nil || z.source.err != nil { // it decodes ahead, and reports a failure later
			z.source.release()
			return err
		}
		f.parked.park(z)
		return nil
	case e.flags&sparse != 0:
		s := newSource(ctx, f.shard)
		defer s.release()
		s.at = e.offset
		return f.writeTar(w, s, s, offset, size)
	}
	return f.shard.WriteRange(ctx, w, e.offset+offset, size)
}

// writeTar writes a range from a stream that has not passed it, nor the entry's offset if the file is sparse.
func (f *file) writeTar(w io.Writer, s *source, stream tarStream, offset, size int64) error {
	if f.entry.flags&sparse == 0 {
		return f.copy(w, s, stream, f.entry.offset+offset-stream.position(), size)
	}
	var content io.Reader
	_, err := io.CopyN(io.Discard, stream, f.entry.offset-stream.position())
	if err == nil {
		content, err = sparseContent(stream, f.name)
	}
	if err != nil {
		return cmp.Or(s.err, f.malformed(err))
	}
	return f.copy(w, s, content, offset, size)
}

func (f *file) writeZip(ctx context.Context, w io.Writer, offset, size int64) error {
	if err := f.openZip(ctx); err != nil {
		return err
	}
	e, s := f.entry, f.zip
	if e.method == zipStore && size < e.size {
		return f.shard.WriteRange(ctx, w, f.contentAt+offset, size)
	}
	s.ctx, s.at, s.end = ctx, f.contentAt, f.contentAt+e.stored
	content := io.LimitReader(s, e.stored)
	if e.method == zipDeflate {
		content = flate.NewReader(content)
	}
	return f.copy(w, s, &checked{r: content, left: e.size, want: e.crc}, offset, size)
}

// copy writes a range of content, which is read from s.
func (f *file) copy(w io.Writer, s *source, content io.Reader, offset, size int64) error {
	if _, err := io.CopyN(io.Discard, content, offset); err != nil {
		return cmp.Or(s.err, f.malformed(err))
	}
	buffer := bufpool.Get(int(min(size, copyBytes)))
	defer bufpool.Put(buffer)
	for size > 0 {
		piece := buffer[:min(size, copyBytes)]
		if _, err := io.ReadFull(content, piece); err != nil {
			return cmp.Or(s.err, f.malformed(err))
		}
		if _, err := w.Write(piece); err != nil {
			return err
		}
		size -= int64(len(piece))
	}
	return nil
}

func (f *file) Close() error {
	f.release()
	return f.shard.Close()
}

// release returns the file's buffer.
func (f *file) release() {
	if f.zip != nil {
		f.zip.release()
	}
}

// checked withholds the last bytes of a zip member if its checksum is wrong.
type checked struct {
	r         io.Reader
	left      int64
	sum, want uint32
}

func (c *checked) Read(p []byte) (int, error) {
	n, err := c.r.Read(p)
	c.sum = crc32.Update(c.sum, crc32.IEEETable, p[:n])
	if c.left -= int64(n); c.left == 0 && c.sum != c.want {
		return 0, errChecksum
	}
	return n, err
}
