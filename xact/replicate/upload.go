package replicate

import (
	"cmp"
	"context"
	"crypto/md5"
	"io"
	"net/http"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/jobs/remote"
	"github.com/ais/ais/sse"
)

const (
	singleMax   = 64 << 20 // larger objects are sent in parts
	partDefault = 16 << 20
	partMin     = 5 << 20 // S3's limits
	partMax     = 5 << 30
	readBytes   = 1 << 20
)

// upload sends one object. Each request carries the MD5 of its body, so the destination refuses damaged bytes.
type upload struct {
	destination
	object *object
	reader ais.ObjectReader        // of the plain bytes
	pace   func(bytes int64) error // is told of each read, and of the bytes that are about to be sent
}

type part struct {
	offset, size int64
	md5          [md5.Size]byte
}

// split divides an object. It keeps the parts of a multipart object if S3 allows them, and with them the ETag.
func split(r ais.ObjectReader) (parts []part, multipart bool) {
	o := r.Object()
	for n := 1; n <= o.PartCount; n++ {
		offset, size, ok := r.Part(n)
		if !ok || size > partMax || size < partMin && n < o.PartCount {
			parts = nil
			break
		}
		parts = append(parts, part{offset: offset, size: size})
	}
	switch {
	case len(parts) > 0:
		return parts, true
	case o.Size <= singleMax:
		return []part{{size: o.Size}}, false
	}
	size := max(partDefault, o.Size/ais.PartsMax+1)
	for offset := int64(0); offset < o.Size; offset += size {
		parts = append(parts, part{offset: offset, size: min(size, o.Size-offset)})
	}
	return parts, true
}

func (u *upload) send(ctx context.Context) error {
	parts, multipart := split(u.reader)
	etag := u.object.Attributes.ETag
	if !multipart && etag.Parts == 0 && sse.TellsMD5(u.object.Attributes.Encryption) {
		parts[0].md5 = etag.Sum
	} else if err := u.hash(ctx, parts); err != nil {
		return err
	}
	if etag = (ais.ETag{Sum: parts[0].md5}); multipart {
		all := md5.New()
		for _, p := range parts {
			all.Write(p.md5[:])
		}
		etag = ais.ETag{Sum: [md5.Size]byte(all.Sum(nil)), Parts: uint32(len(parts))}
	}
	put := u.putWhole
	if multipart {
		put = u.putParts
	}
	got, err := put(ctx, parts, u.object.request(etag))
	if err != nil || got == etag.String() {
		return err
	}
	return u.readBack(ctx, parts)
}

func (u *upload) hash(ctx context.Context, parts []part) error {
	for i := range parts {
		p, sum := &parts[i], md5.New()
		for done := int64(0); done < p.size; done += readBytes {
			if err := cmp.Or(u.pace(0), u.reader.WriteRange(ctx, sum, p.offset+done, min(readBytes, p.size-done))); err != nil {
				return err
			}
		}
		sum.Sum(p.md5[:0])
	}
	return nil
}

func (u *upload) content(ctx context.Context, p part) remote.Content {
	return remote.Content{Body: &body{ctx: ctx, upload: u, part: p}, Size: p.size, MD5: p.md5}
}

func (u *upload) putWhole(ctx context.Context, parts []part, header http.Header) (etag string, err error) {
	return u.Put(u.writing(ctx), u.key(u.object.Name), header, u.content(ctx, parts[0]))
}

func (u *upload) putParts(ctx context.Context, parts []part, header http.Header) (etag string, err error) {
	key := u.key(u.object.Name)
	// A runner that died has left its upload. A failure to remove that one or this one costs only space.
	for old, err := range u.Uploads(ctx, key) {
		if err != nil || old.Key != key {
			break
		}
		_ = u.Abort(ctx, key, old.ID)
	}
	id, err := u.CreateUpload(ctx, key, header)
	if err != nil {
		return "", err
	}
	defer func() {
		if err != nil {
			_ = u.Abort(ctx, key, id)
		}
	}()
	etags := make([]string, len(parts))
	for i, p := range parts {
		if etags[i], err = u.PutPart(ctx, key, id, i+1, u.content(ctx, p)); err != nil {
			return "", err
		}
	}
	return u.Complete(u.writing(ctx), key, id, etags)
}

// readBack verifies a copy whose ETag is not the one that its bytes should give. A store that encrypts has its own
// ETags, and is trusted to have checked Content-MD5.
func (u *upload) readBack(ctx context.Context, parts []part) error {
	mismatch := ais.Errorf(ais.Corrupt, "remote %q has stored other bytes than were sent", u.Remote())
	switch there, err := u.stat(ctx, u.object.Name); {
	case err != nil:
		return err
	case there == nil || there.size != u.object.Size:
		return mismatch
	case there.encrypted():
		return nil
	}
	reply, err := u.GetExactly(ctx, u.key(u.object.Name), remote.Read{}, u.object.Size)
	if err != nil {
		return err
	}
	defer func() { _ = reply.Body.Close() }() // it was only read
	for _, p := range parts {
		sum := md5.New()
		if _, err := io.CopyN(sum, reply.Body, p.size); err != nil {
			return err
		}
		if [md5.Size]byte(sum.Sum(nil)) != p.md5 {
			return mismatch
		}
		if err := u.pace(p.size); err != nil {
			return err
		}
	}
	return nil
}

// body reads one part. It can seek to its start, so that a request can be repeated.
type body struct {
	ctx    context.Context
	upload *upload
	part   part

	read   int64 // of the part, into buffer
	buffer []byte
	taken  int // of buffer
	err    error
}

func (b *body) Read(p []byte) (int, error) {
	switch {
	case b.err != nil:
		return 0, b.err
	case b.taken < len(b.buffer):
	case b.read == b.part.size:
		return 0, io.EOF
	default:
		size := min(readBytes, b.part.size-b.read)
		b.buffer, b.taken = b.buffer[:0], 0
		if b.err = cmp.Or(b.upload.pace(size), b.upload.reader.WriteRange(b.ctx, (*appender)(&b.buffer), b.part.offset+b.read, size)); b.err != nil {
			return 0, b.err
		}
		b.read += size
	}
	n := copy(p, b.buffer[b.taken:])
	b.taken += n
	return n, nil
}

func (b *body) Seek(offset int64, whence int) (int64, error) {
	if offset != 0 || whence != io.SeekStart {
		return 0, ais.Errorf(ais.Internal, "an upload can only be repeated from its start")
	}
	b.read, b.buffer, b.taken = 0, b.buffer[:0], 0
	return 0, b.err
}

type appender []byte

func (a *appender) Write(p []byte) (int, error) {
	*a = append(*a, p...)
	return len(p), nil
}
