package powercut

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"io"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"sync/atomic"

	"github.com/minio/minio-go/v7"
)

const bucket = "cuts"

// value describes the content of a key.
type value string

const absent value = "absent"

func valueOf(pieces ...[]byte) value {
	content := bytes.Join(pieces, nil)
	return value(fmt.Sprintf("%d bytes %.6x", len(content), sha256.Sum256(content)))
}

// read returns the value of a version, or of the current one for "".
func read(ctx context.Context, client minio.Core, bucket, key, version string) (value, error) {
	body, _, _, err := client.GetObject(ctx, bucket, key, minio.GetObjectOptions{VersionID: version})
	if minio.ToErrorResponse(err).Code == minio.NoSuchKey {
		return absent, nil
	}
	if err != nil {
		return "", fmt.Errorf("read %s: %w", key, err)
	}
	defer func() { _ = body.Close() }()
	content, err := io.ReadAll(body)
	if err != nil {
		return "", fmt.Errorf("read %s: %w", key, err)
	}
	return valueOf(content), nil
}

// draw returns content whose size is between two bounds, with each power of two as likely as another.
func draw(random *rand.Rand, least, most float64) []byte {
	content := make([]byte, int(least*math.Pow(most/least, random.Float64())))
	var seed [32]byte
	binary.LittleEndian.PutUint64(seed[:], random.Uint64())
	_, _ = rand.NewChaCha8(seed).Read(content) // it cannot fail
	return content
}

// writer sends one request at a time, for keys that only it changes. So it knows what each of them may hold.
type writer struct {
	s3     minio.Core
	prefix string
	random *rand.Rand
	acked  *atomic.Int64 // changes and parts, of all writers

	possible map[string][]value // the last acknowledged value of each key, and those that were sent since
	open     *upload            // has not been sent its completion
}

// upload is a multipart upload with its acknowledged parts.
type upload struct {
	key, id string
	parts   []minio.CompletePart
	pieces  [][]byte
}

// key returns one of some keys. A few change often, and the others stay long enough to be vacuumed and coded.
func (w *writer) key(count float64) string {
	return fmt.Sprint(w.prefix, int(count*math.Pow(w.random.Float64(), 2)))
}

func (w *writer) change(key string, to value, send func() error) error {
	if w.possible[key] == nil {
		w.possible[key] = []value{absent}
	}
	w.possible[key] = append(w.possible[key], to)
	if err := send(); err != nil {
		return err
	}
	w.possible[key] = []value{to}
	w.acked.Add(1)
	return nil
}

func (w *writer) writeSmall(ctx context.Context) error {
	return w.putOrDelete(ctx, w.key(40), draw(w.random, 16, 256*kib))
}

func (w *writer) writeLarge(ctx context.Context) error {
	return w.putOrDelete(ctx, w.key(4), draw(w.random, 512*kib, 10*mib))
}

func (w *writer) putOrDelete(ctx context.Context, key string, content []byte) error {
	if w.random.IntN(4) == 0 {
		return w.change(key, absent, func() error { return w.s3.RemoveObject(ctx, bucket, key, minio.RemoveObjectOptions{}) })
	}
	return w.change(key, valueOf(content), func() error {
		_, err := w.s3.PutObject(ctx, bucket, key, bytes.NewReader(content), int64(len(content)), "", "", minio.PutObjectOptions{DisableContentSha256: true})
		return err
	})
}

func (w *writer) writeParts(ctx context.Context) error {
	key := w.key(2)
	id, err := w.s3.NewMultipartUpload(ctx, bucket, key, minio.PutObjectOptions{})
	if err != nil {
		return err
	}
	w.open = &upload{key: key, id: id}
	for i, piece := range [][]byte{draw(w.random, 5*mib, 6*mib), draw(w.random, 1, mib)} {
		part, err := w.s3.PutObjectPart(ctx, bucket, key, id, i+1, bytes.NewReader(piece), int64(len(piece)), minio.PutObjectPartOptions{DisableContentSha256: true})
		if err != nil {
			return err
		}
		w.open.parts = append(w.open.parts, minio.CompletePart{PartNumber: part.PartNumber, ETag: part.ETag})
		w.open.pieces = append(w.open.pieces, piece)
		w.acked.Add(1)
	}
	return w.complete(ctx)
}

// complete ends the open upload, if there is one, with the parts that were acknowledged.
func (w *writer) complete(ctx context.Context) error {
	u := w.open
	w.open = nil
	if u == nil {
		return nil
	}
	if len(u.parts) == 0 {
		return w.s3.AbortMultipartUpload(ctx, bucket, u.key, u.id)
	}
	return w.change(u.key, valueOf(u.pieces...), func() error {
		_, err := w.s3.CompleteMultipartUpload(ctx, bucket, u.key, u.id, u.parts, minio.PutObjectOptions{})
		return err
	})
}

// verify compares the writer's keys and their listing with the acknowledgements. What it has read must stay.
func (w *writer) verify(ctx context.Context) error {
	if err := w.complete(ctx); err != nil {
		return fmt.Errorf("end the upload that the cut interrupted: %w", err)
	}
	var present []string
	for _, key := range slices.Sorted(maps.Keys(w.possible)) {
		got, err := read(ctx, w.s3, bucket, key, "")
		if err != nil {
			return err
		}
		if !slices.Contains(w.possible[key], got) {
			return fmt.Errorf("%s: got %q, want one of %q", key, got, w.possible[key])
		}
		w.possible[key] = []value{got}
		if got != absent {
			present = append(present, key)
		}
	}
	var listed []string
	for o := range w.s3.ListObjectsIter(ctx, bucket, minio.ListObjectsOptions{Prefix: w.prefix, Recursive: true}) {
		if o.Err != nil {
			return o.Err
		}
		listed = append(listed, o.Key)
	}
	if !slices.Equal(listed, present) {
		return fmt.Errorf("the listing has %q, want %q", listed, present)
	}
	return nil
}
