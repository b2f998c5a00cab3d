package importbucket

import (
	"bytes"
	"context"
	"crypto/md5"
	"errors"
	"fmt"
	"hash"
	"net/http"
	"sync"
	"sync/atomic"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/checksum"
	"github.com/ais/ais/internal/sse"
	"github.com/ais/ais/xact/remote"
)

// partsAtOnce is how many parts of one object are copied at the same time.
const partsAtOnce = 4

// errNoParts says that the source does not return an object by parts that ais can store. It is then copied whole.
var errNoParts = errors.New("the parts of the object are not available")

// upload is the local multipart upload for a version. It stays open after a transient failure, and the next attempt
// copies only the parts that it lacks.
type upload struct {
	*home
	id       ais.WriteID
	envelope []byte
	cipher   *sse.Key       // nil without encryption
	digest   ais.Checksum   // that the source has for the object; may be zero
	parts    []ais.PartInfo // by number, from 1; Number is 0 in a part that is missing
}

func (h *home) copyParts(ctx context.Context, tag ais.ETag) (*ais.Object, error) {
	first, err := h.getPart(ctx, 1)
	if err != nil {
		return nil, err
	}
	defer first.close()
	if tag.Parts > 1 && first.Header.Get("X-Amz-Mp-Parts-Count") != fmt.Sprint(tag.Parts) {
		return nil, errNoParts
	}
	a, err := h.admit(ctx, first.Header)
	if err != nil {
		return nil, err
	}
	u := &upload{home: h, parts: make([]ais.PartInfo, tag.Parts)}
	if u.digest, err = h.digestOfParts(ctx, first.Header); err != nil {
		return nil, err
	}
	if err := u.open(ctx, a, remote.Encrypted(first.Header)); err != nil {
		return nil, err
	}
	if u.envelope != nil {
		if u.cipher, err = h.Rules.OpenEnvelope(u.envelope); err != nil {
			return nil, err
		}
		defer u.cipher.Wipe()
	}
	var added *ais.Object
	if err = u.fill(ctx, first); err == nil {
		err = u.verify(ctx, tag, first.Header)
	}
	if err == nil {
		a.ETag, a.Encryption = tag, u.envelope
		added, err = u.complete(ctx, a)
	}
	if ais.NounOf(err) == ais.NounUpload {
		return nil, ais.Errorf(ais.Unavailable, "another attempt has ended the upload: %w", err)
	}
	if err != nil && !fatal(err) {
		if err := h.Store.Abort(ctx, h.bucket, h.key, u.id); fatal(err) {
			return nil, err
		}
	}
	return added, err
}

// digestOfParts returns the digest of a multipart object. The reply about a part has only the ETag of the whole.
func (h *home) digestOfParts(ctx context.Context, first http.Header) (ais.Checksum, error) {
	if digest := remote.ETagDigest(first); digest.Algorithm != ais.ChecksumNone {
		return digest, nil
	}
	options := h.pinned()
	options.Checksum = true
	whole, err := h.remote.Stat(ctx, h.key, options)
	if err != nil {
		return ais.Checksum{}, listedError(err)
	}
	return remote.DigestOf(whole.Header), nil
}

func (h *home) getPart(ctx context.Context, number int) (*reply, error) {
	options := h.pinned()
	options.Part = number
	r, err := replyOf(h.remote.Get(ctx, h.key, options))
	if noun := ais.NounOf(err); noun == remote.NounRefused || noun == remote.NounUnsupported {
		return nil, errNoParts
	}
	if err == nil && (r.Size < 0 || r.Size > ais.PartMax) {
		r.close()
		return nil, errNoParts
	}
	return r, err
}

// open finds the upload of an earlier attempt at this version, or starts one.
func (u *upload) open(ctx context.Context, a ais.Attributes, encrypt bool) error {
	const candidatesMax = 16
	open, err := u.env.Home.ListUploads(ctx, u.env.State.View().Map().Version(), &ais.UploadListRequest{Bucket: u.bucket, Prefix: u.key, Limit: candidatesMax})
	if err != nil {
		return err
	}
	for _, candidate := range open.Uploads {
		if candidate.Name != u.key {
			break
		}
		page, err := u.Store.ListParts(ctx, u.bucket, u.key, candidate.ID, 0, ais.PartsMax)
		if fatal(err) {
			return err
		}
		if err != nil || !bytes.Equal(page.Upload.Attributes.Imported, a.Imported) {
			continue
		}
		for _, part := range page.Parts {
			if part.Number <= len(u.parts) {
				u.parts[part.Number-1] = part
			}
		}
		u.id, u.envelope = candidate.ID, page.Upload.Attributes.Encryption
		return nil
	}
	if a.Encryption, err = u.Rules.NewEnvelope(ctx, u.bucket, true, encrypt); err != nil {
		return err
	}
	created, err := u.Store.CreateUpload(ctx, u.bucket, u.key, a)
	if err == nil {
		u.id, u.envelope = created.ID, a.Encryption
	}
	return err
}

// fill copies the missing parts. After a failure it finishes those in progress, which the next attempt keeps.
func (u *upload) fill(ctx context.Context, first *reply) error {
	var next atomic.Int64
	var failure atomic.Pointer[error]
	var workers sync.WaitGroup
	for range min(partsAtOnce, len(u.parts)) {
		workers.Go(func() {
			for number := int(next.Add(1)); number <= len(u.parts) && failure.Load() == nil; number = int(next.Add(1)) {
				if err := u.copyPart(ctx, number, first); err != nil {
					failure.CompareAndSwap(nil, &err)
				}
			}
		})
	}
	workers.Wait()
	if err := failure.Load(); err != nil {
		return *err
	}
	return nil
}

func (u *upload) copyPart(ctx context.Context, number int, r *reply) (err error) {
	if u.parts[number-1].Number != 0 {
		return nil
	}
	if number > 1 {
		if r, err = u.getPart(ctx, number); err != nil {
			return err
		}
		defer r.close()
	}
	if number < len(u.parts) && r.Size < ais.PartMin {
		return errNoParts
	}
	d := u.download(ctx, r)
	var sum hash.Hash
	if u.digest.Algorithm != ais.ChecksumNone && u.digest.Algorithm != ais.ChecksumMD5 {
		sum = checksum.New(u.digest.Algorithm)
		d.also = sum
	}
	put := &ais.PartRequest{Bucket: u.bucket, Name: u.key, Upload: u.id, Number: number, Size: r.Size, Body: d,
		Seal: func() (ais.ETag, ais.Checksum, error) {
			if sum == nil {
				return d.etag(), ais.Checksum{}, nil
			}
			return d.etag(), ais.Checksum{Algorithm: u.digest.Algorithm, Value: sum.Sum(nil)}, nil
		}}
	if u.cipher != nil {
		body := sse.NewBody(d, u.cipher)
		put.Body, put.Begin = body, body.Name
	}
	u.parts[number-1], err = u.Store.PutPart(ctx, put)
	return d.explain(err)
}

// verify checks the stored parts against the ETag or the checksum. If neither can tell, it downloads their ranges again.
func (u *upload) verify(ctx context.Context, tag ais.ETag, header http.Header) error {
	sums, size := md5.New(), int64(0)
	for _, part := range u.parts {
		sums.Write(part.ETag.Sum[:])
		size += part.Size
	}
	switch value := u.checksumOfParts(); {
	case size != u.Size:
		return errNoParts
	case bytes.Equal(sums.Sum(nil), tag.Sum[:]), value != nil && bytes.Equal(value, u.digest.Value):
		return nil
	case value != nil, u.digest.Algorithm == ais.ChecksumMD5:
		return remote.Mismatch(u.digest)
	case u.digest.Algorithm == ais.ChecksumNone && !u.needsSecondRead(header):
		return nil
	}
	offset := int64(0)
	for _, part := range u.parts {
		if part.Size == 0 {
			continue
		}
		options := u.pinned()
		options.Offset, options.Length = offset, part.Size
		if err := u.readAgain(ctx, options, part.Size, part.ETag); err != nil {
			return err
		}
		offset += part.Size
	}
	return nil
}

// checksumOfParts returns the value that the source's checksum must have, or nil if the parts do not tell it.
func (u *upload) checksumOfParts() (value []byte) {
	var values [][]byte
	var parts []checksum.Part
	for _, part := range u.parts {
		if part.Checksum.Algorithm != u.digest.Algorithm || part.Checksum.Value == nil { // an earlier release may have copied it
			return nil
		}
		values = append(values, part.Checksum.Value)
		parts = append(parts, checksum.Part{Value: part.Checksum.Value, Size: part.Size})
	}
	if u.digest.Composite {
		value, _ = checksum.Composite(u.digest.Algorithm, values) // nil after an error
	} else {
		value, _ = checksum.FullObject(u.digest.Algorithm, parts) // likewise, as for a SHA-256
	}
	return value
}

func (u *upload) complete(ctx context.Context, a ais.Attributes) (*ais.Object, error) {
	r := &ais.CompleteRequest{Bucket: u.bucket, Name: u.key, Upload: u.id, Condition: u.onTop(), ModifiedUnix: u.Modified,
		Seal: func(ais.Attributes, []ais.PartInfo) (ais.Attributes, error) { return a, nil }}
	for _, part := range u.parts {
		r.Parts = append(r.Parts, ais.CompletedPart{Number: part.Number, ETag: part.ETag})
	}
	return u.Store.Complete(ctx, r)
}
