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
	"sync"

	"github.com/minio/minio-go/v7"

	"github.com/ais/ais"
)

const (
	partMin    = 16 << 20 // a larger object is uploaded in parts of at least this size
	windowSize = 1 << 20  // bytes read from the object at once
)

// put uploads the stored bytes of a version, and returns their hash.
func (s *store) put(ctx context.Context, c remoteCopy, r ais.ObjectReader) (sum [sha256.Size]byte, err error) {
	u := &upload{store: s, path: s.path(c), hash: sha256.New(), source: source{ctx: ctx, object: r, moved: s.moved}}
	options := minio.PutObjectOptions{DisableContentSha256: true} // Content-MD5 covers the transfer
	if len(c.key) > keyMax {
		options.UserMetadata = map[string]string{keyMetadata: base64.RawURLEncoding.EncodeToString([]byte(c.key))}
	}
	if size := r.Object().Size; size <= partMin {
		err = u.send(0, size, func(body io.Reader, md5 string) error {
			_, err := s.core.PutObject(ctx, s.at.Bucket, u.path, body, size, md5, "", options)
			return err
		})
	} else {
		err = u.sendParts(ctx, size, options)
	}
	if local := u.source.end(); local != nil { // minio-go would report it as a fault of the remote
		return sum, local
	}
	return [sha256.Size]byte(u.hash.Sum(nil)), s.client.Error(err)
}

// upload is one call of put.
type upload struct {
	*store
	path   string
	hash   hash.Hash
	source source
}

// send reads a range twice: once for its hashes, and once for the request.
func (u *upload) send(offset, size int64, request func(body io.Reader, md5 string) error) error {
	sum := md5.New()
	if _, err := io.Copy(io.MultiWriter(sum, u.hash), io.NewSectionReader(&u.source, offset, size)); err != nil {
		return err
	}
	if err := u.moved(int(size)); err != nil {
		return err
	}
	return request(io.NewSectionReader(&u.source, offset, size), base64.StdEncoding.EncodeToString(sum.Sum(nil)))
}

func (u *upload) sendParts(ctx context.Context, size int64, options minio.PutObjectOptions) error {
	id, err := u.core.NewMultipartUpload(ctx, u.at.Bucket, u.path, options)
	if err != nil {
		return err
	}
	var parts []minio.CompletePart
	partSize := max(partMin, size/ais.PartsMax+1)
	for offset := int64(0); offset < size && err == nil; offset += partSize {
		n := min(partSize, size-offset)
		err = u.send(offset, n, func(body io.Reader, md5 string) error {
			part, err := u.core.PutObjectPart(ctx, u.at.Bucket, u.path, id, len(parts)+1, body, n,
				minio.PutObjectPartOptions{Md5Base64: md5, DisableContentSha256: true})
			parts = append(parts, minio.CompletePart{PartNumber: len(parts) + 1, ETag: part.ETag})
			return err
		})
	}
	if err == nil {
		_, err = u.core.CompleteMultipartUpload(ctx, u.at.Bucket, u.path, id, parts, minio.PutObjectOptions{})
	}
	if err != nil {
		_ = u.core.AbortMultipartUpload(ctx, u.at.Bucket, u.path, id) // otherwise the cleanup does it
	}
	return err
}

// source is an io.ReaderAt of an object. It has a lock because net/http may still read a body after its request has ended.
type source struct {
	ctx    context.Context
	object ais.ObjectReader
	moved  func(bytes int) error

	mu     sync.Mutex
	window bytes.Buffer
	offset int64 // of window
	err    error
	ended  bool
}

// ReadAt is called only within the object.
func (s *source) ReadAt(p []byte, offset int64) (n int, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for n < len(p) && s.err == nil && !s.ended {
		at := offset + int64(n)
		if at >= s.offset && at < s.offset+int64(s.window.Len()) {
			n += copy(p[n:], s.window.Bytes()[at-s.offset:])
			continue
		}
		s.window.Reset()
		s.offset = at
		s.err = cmp.Or(s.object.WriteRange(s.ctx, &s.window, at, min(windowSize, s.object.Object().Size-at)), s.moved(0))
	}
	if n < len(p) {
		return n, cmp.Or(s.err, io.ErrClosedPipe)
	}
	return n, nil
}

// end stops all use of the object, and returns the error that reading it met.
func (s *source) end() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.ended = true
	return s.err
}
