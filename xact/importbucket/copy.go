package importbucket

import (
	"context"
	"crypto/md5"
	"errors"
	"hash"
	"io"
	"net/http"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/sse"
	"github.com/ais/ais/xact/remote"
)

// throttleBytes is how much a download reads before it asks jobs.bandwidth.
const throttleBytes = 256 << 10

// copy stores a version. It keeps the parts of a multipart object if the source can return them.
func (h *home) copy(ctx context.Context) (added *ais.Object, err error) {
	for range 2 { // the first mismatch may be damage in transit
		err = errNoParts
		if tag, ok := ais.ParseETag(h.ETag); ok && tag.Parts > 0 && tag.Parts <= ais.PartsMax {
			added, err = h.copyParts(ctx, tag)
		}
		if errors.Is(err, errNoParts) {
			added, err = h.copyWhole(ctx)
		}
		if !ais.IsKind(err, ais.Corrupt) {
			break
		}
	}
	return added, err
}

func (h *home) copyWhole(ctx context.Context) (*ais.Object, error) {
	options := h.pinned()
	options.Checksum = true
	r, err := h.get(ctx, options, h.Size)
	if err != nil {
		return nil, err
	}
	defer r.close()
	a, err := h.admit(ctx, r.Header)
	if err != nil {
		return nil, err
	}
	if a.Encryption, err = h.Rules.NewEnvelope(ctx, h.bucket, false, remote.Encrypted(r.Header)); err != nil {
		return nil, err
	}
	d := h.download(ctx, r)
	a.Checksum = remote.WholeChecksum(r.Header)
	verifier, err := h.remote.NewVerifier(ctx, h.key, h.ID, r.Object)
	if err != nil {
		return nil, listedError(err)
	}
	d.also = verifier
	put := &ais.PutRequest{Bucket: h.bucket, Name: h.key, Size: h.Size, Body: d, Condition: h.onTop(), Origin: ais.OriginCopy, ModifiedUnix: h.Modified,
		Seal: func() (_ ais.Attributes, err error) {
			a.ETag, err = h.verifyWhole(ctx, d.etag(), verifier, r.Header)
			return a, err
		}}
	if a.Encryption != nil {
		key, err := h.Rules.OpenEnvelope(a.Encryption)
		if err != nil {
			return nil, err
		}
		defer key.Wipe()
		body := sse.NewBody(d, key)
		body.Name(ais.WriteID{})
		put.Body = body
	}
	added, err := h.Store.Put(ctx, put)
	return added, d.explain(err)
}

// admit reads the attributes of the version, and authorizes storing it.
func (h *home) admit(ctx context.Context, header http.Header) (ais.Attributes, error) {
	a, err := h.attributes(ctx, header)
	if err != nil {
		return a, err
	}
	if _, locks := h.bucket.ObjectLock(); !locks && (a.Retention.Mode != ais.RetentionNone || a.LegalHold == ais.LegalHoldOn) {
		return a, ais.Errorf(ais.Precondition, "it is locked, and bucket %q has no object lock", h.bucket.Name)
	}
	return a, h.Rules.AllowImport(ctx, h.job, h.bucket, h.key, nil, &a)
}

// verifyWhole checks a finished download, and returns the ETag to store. Clients take an ETag without a part count for
// the MD5, so one that is not is replaced.
func (h *home) verifyWhole(ctx context.Context, got ais.ETag, v *remote.Verifier, header http.Header) (ais.ETag, error) {
	listed, _ := ais.ParseETag(h.ETag)
	err := listedError(v.Check(ctx))
	if err == nil && !v.Able() && got != listed && h.needsSecondRead(header) {
		err = h.readAgain(ctx, h.pinned(), h.Size, got)
	}
	if listed.Parts > 0 {
		return listed, err
	}
	return got, err
}

// needsSecondRead reports whether an object without a digest is downloaded twice. That finds only damage on the way, from which
// TLS protects. SSE-KMS hides the digests of whole buckets, so there it is not worth twice the traffic.
func (h *home) needsSecondRead(header http.Header) bool {
	return !remote.Encrypted(header) || !h.remote.UsesTLS()
}

// readAgain verifies bytes for which the source has no usable digest: a second download must give the same MD5.
func (h *home) readAgain(ctx context.Context, options remote.Read, size int64, first ais.ETag) error {
	r, err := h.get(ctx, options, size)
	if err != nil {
		return err
	}
	defer r.close()
	d := h.download(ctx, r)
	if _, err := io.Copy(io.Discard, d); err != nil {
		return err
	}
	if d.etag() != first {
		return ais.Errorf(ais.Corrupt, "the bytes that the source returns do not match a second download")
	}
	return nil
}

// download reads a body of a known size, computes its digests, and obeys jobs.bandwidth.
type download struct {
	ctx    context.Context
	home   *home
	body   io.Reader
	left   int64
	unpaid int64
	md5    hash.Hash
	also   io.Writer // computes another digest; may be nil
	err    error
}

func (h *home) download(ctx context.Context, r *reply) *download {
	return &download{ctx: ctx, home: h, body: r.Body, left: r.Size, md5: md5.New()}
}

func (d *download) Read(p []byte) (int, error) {
	if d.left == 0 {
		return 0, io.EOF
	}
	n, err := d.body.Read(p[:min(int64(len(p)), d.left)])
	d.md5.Write(p[:n])
	if d.also != nil {
		_, _ = d.also.Write(p[:n]) // it never fails
	}
	d.left, d.unpaid = d.left-int64(n), d.unpaid+int64(n)
	switch {
	case err != nil && d.left > 0:
		d.err = listedError(err)
	case d.unpaid >= throttleBytes || d.left == 0:
		d.err, d.unpaid = d.home.env.Transfer(d.ctx, nil, d.unpaid), 0
	}
	return n, d.err
}

func (d *download) etag() ais.ETag { return ais.ETag{Sum: [md5.Size]byte(d.md5.Sum(nil))} }

// explain returns the cause of a failed write: the store reports a broken body as the client's fault.
func (d *download) explain(err error) error {
	if err != nil && d.err != nil {
		return d.err
	}
	return err
}
