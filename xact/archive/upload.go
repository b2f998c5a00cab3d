package archive

import (
	"bytes"
	"cmp"
	"context"
	"crypto/md5"
	"crypto/sha256"
	"encoding/base64"
	"hash"
	"io"
	"net/http"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/jobs/remote"
)

const (
	partMin    = 16 << 20 // a larger object is uploaded in parts of at least this size
	windowSize = 1 << 20  // bytes read from the object at once
)

// put uploads the stored bytes of a version, and returns their hash.
func (s *store) put(ctx context.Context, c remoteCopy, r ais.ObjectReader) (sum [sha256.Size]byte, err error) {
	u := &upload{store: s, path: s.path(c), hash: sha256.New(), source: source{ctx: ctx, object: r, moved: s.moved}}
	header := http.Header{"Content-Type": {"application/octet-stream"}}
	if len(c.key) > keyMax {
		header.Set(keyMetadata, base64.RawURLEncoding.EncodeToString([]byte(c.key)))
	}
	if size := r.Object().Size; size <= partMin {
		_, err = u.send(0, size, func(c remote.Content) (string, error) { return s.remote.Put(ctx, u.path, header, c) })
	} else {
		err = u.sendParts(ctx, size, header)
	}
	return [sha256.Size]byte(u.hash.Sum(nil)), err
}

// upload is one call of put.
type upload struct {
	*store
	path   string
	hash   hash.Hash
	source source
}

// send reads a range twice: once for its hashes, and once for the request.
func (u *upload) send(offset, size int64, request func(remote.Content) (etag string, err error)) (string, error) {
	sum := md5.New()
	if _, err := io.Copy(io.MultiWriter(sum, u.hash), io.NewSectionReader(&u.source, offset, size)); err != nil {
		return "", err
	}
	if err := u.moved(int(size)); err != nil {
		return "", err
	}
	return request(remote.Content{Body: io.NewSectionReader(&u.source, offset, size), Size: size, MD5: [md5.Size]byte(sum.Sum(nil))})
}

func (u *upload) sendParts(ctx context.Context, size int64, header http.Header) error {
	id, err := u.remote.CreateUpload(ctx, u.path, header)
	if err != nil {
		return err
	}
	var etags []string
	partSize := max(partMin, size/ais.PartsMax+1)
	for offset := int64(0); offset < size && err == nil; offset += partSize {
		var etag string
		etag, err = u.send(offset, min(partSize, size-offset), func(c remote.Content) (string, error) {
			return u.remote.PutPart(ctx, u.path, id, len(etags)+1, c)
		})
		etags = append(etags, etag)
	}
	if err == nil {
		_, err = u.remote.Complete(ctx, u.path, id, etags)
	}
	if err != nil {
		_ = u.remote.Abort(ctx, u.path, id) // otherwise the cleanup does it
	}
	return err
}

// source is an io.ReaderAt of an object.
type source struct {
	ctx    context.Context
	object ais.ObjectReader
	moved  func(bytes int) error

	window bytes.Buffer
	offset int64 // of window
	err    error
}

// ReadAt is called only within the object.
func (s *source) ReadAt(p []byte, offset int64) (n int, err error) {
	for n < len(p) && s.err == nil {
		at := offset + int64(n)
		if at >= s.offset && at < s.offset+int64(s.window.Len()) {
			n += copy(p[n:], s.window.Bytes()[at-s.offset:])
			continue
		}
		s.window.Reset()
		s.offset = at
		s.err = cmp.Or(s.object.WriteRange(s.ctx, &s.window, at, min(windowSize, s.object.Object().Size-at)), s.moved(0))
	}
	return n, s.err
}
