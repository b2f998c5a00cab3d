package extract

import (
	"cmp"
	"context"
	"io"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/sse"
	"github.com/ais/ais/mountpath/volume"
)

// output counts the bytes that a file has got, and tells its errors from those of a disk.
type output struct {
	file   io.Writer
	copied func(bytes int64)
	size   int64
	err    error
}

func (o *output) Write(p []byte) (n int, _ error) {
	n, o.err = o.file.Write(p)
	o.size += int64(n)
	o.copied(int64(n))
	return n, o.err
}

// described adds the attributes of its object to a result, if they are wanted. It fails if no disk can read them.
func (x *extraction) described(ctx context.Context, r Result) Result {
	if !x.Attributes || r.Err != nil {
		return r
	}
	for _, disk := range r.disks {
		r.Err = disk.Read(ctx, func(st *volume.Store) error {
			stored, err := st.Stat(r.bucketID, r.Key, &r.Version)
			if err == nil {
				r.Attributes = &stored.Attributes
			}
			return err
		})
		if r.Err == nil {
			break
		}
	}
	return r
}

// read writes the bytes of an object. A store passes on only what it has verified, so after damage the next disk goes on
// at that offset.
func (x *extraction) read(ctx context.Context, o *Object, out *output) (first error) {
	for _, disk := range o.disks {
		err := disk.Read(ctx, func(st *volume.Store) error { return x.readFrom(ctx, st, o, out) })
		if err == nil || out.err != nil {
			return out.err
		}
		first = cmp.Or(first, err)
	}
	return first
}

func (x *extraction) readFrom(ctx context.Context, st *volume.Store, o *Object, out *output) error {
	stored, err := st.Open(o.bucketID, o.Key, &o.Version)
	if err != nil {
		return err
	}
	var r ais.ObjectReader = stored
	defer func() { _ = r.Close() }() // it only releases memory
	if archive := stored.Object().Attributes.Archive; archive.IsStub() {
		return ais.Errorf(ais.Precondition, "its bytes are only in the archive, as %q", archive.Locator)
	}
	if !stored.Unencrypted() {
		plain, err := x.decrypt(stored)
		if err != nil {
			return err
		}
		r = plain
	}
	return r.WriteRange(ctx, out, out.size, o.Size-out.size)
}

func (x *extraction) decrypt(r ais.ObjectReader) (ais.ObjectReader, error) {
	envelope, err := sse.Decode(r.Object().Attributes.Encryption)
	if err != nil {
		return nil, err
	}
	if envelope.Method == sse.Customer {
		return nil, ais.Errorf(ais.Denied, "it is encrypted with a key that only the client has (SSE-C)")
	}
	root, err := x.sources.RootKey(envelope.Root)
	if err != nil {
		return nil, err
	}
	key, err := envelope.Open(root)
	if err != nil {
		return nil, err
	}
	return sse.Read(r, envelope, key)
}
