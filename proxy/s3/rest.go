package s3

import (
	"context"
	"io"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/sse"
)

// Encrypt is for the other dialect, which cannot say how an object is encrypted: as its bucket wants it. It gives what the store is to
// read in place of body, and what is to be done to the attributes once their tag is known.
func (h *Handler) Encrypt(ctx context.Context, b *ais.Bucket, body io.Reader) (io.Reader, func(*ais.Attributes), error) {
	d, err := bucketEncryption.parsed(h, b)
	if err != nil || d == nil || d.method == sse.None {
		return body, func(*ais.Attributes) {}, err
	}
	w := wish{Envelope: sse.Envelope{Method: d.method, KeyID: d.keyID, BucketKey: d.bucketKey}}
	if w.Method == sse.Named && w.KeyID == "" {
		w.KeyID = DefaultKeyID
	}
	e, err := h.encrypt(ctx, w)
	if err != nil {
		return nil, nil, err
	}
	return e.body(body), func(a *ais.Attributes) {
		e.seal(a)
		e.end()
	}, nil
}

// Decrypt gives the bytes of an encrypted object in the clear. One that is encrypted by a customer's key is Denied: the other dialect
// takes none. It fails without closing r.
func (h *Handler) Decrypt(r ais.ObjectReader) (ais.ObjectReader, error) {
	e, err := h.envelopes.decode(r.Object())
	if err != nil {
		return nil, err
	}
	if e.Method == sse.Customer {
		return nil, ais.Errorf(ais.Denied, "the object is encrypted with a customer key (SSE-C): read it through the S3 API")
	}
	key, err := h.open(e, nil)
	if err != nil {
		return nil, err
	}
	return sse.Read(r, e, key)
}
