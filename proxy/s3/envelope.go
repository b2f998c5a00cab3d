package s3

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/sse"
)

// NewEnvelope returns the encryption envelope for an object that a job writes: by the bucket's default, or by the
// cluster's key if the bucket has none and required is set. Otherwise it returns nil.
func (h *Handler) NewEnvelope(ctx context.Context, b *ais.Bucket, multipart, required bool) ([]byte, error) {
	byDefault, err := bucketEncryption.parsed(h, b)
	w := sse.Envelope{Method: sse.Cluster}
	switch {
	case err != nil:
		return nil, err
	case byDefault != nil && byDefault.method != sse.None:
		w.Method, w.KeyID, w.BucketKey = byDefault.method, byDefault.keyID, byDefault.bucketKey
	case !required:
		return nil, nil
	}
	if w.Method == sse.Named && w.KeyID == "" {
		w.KeyID = DefaultKeyID
	}
	return h.NewEnvelopeLike(ctx, &w, multipart)
}

// NewEnvelopeLike returns the envelope for a new object that is encrypted as another is, by a key of the cluster.
func (h *Handler) NewEnvelopeLike(ctx context.Context, like *sse.Envelope, multipart bool) ([]byte, error) {
	e, err := h.encrypt(ctx, wish{Envelope: sse.Envelope{Method: like.Method, KeyID: like.KeyID, Context: like.Context, BucketKey: like.BucketKey, InPieces: multipart}})
	if err != nil {
		return nil, err
	}
	e.end()
	return e.envelope, nil
}

// OpenEnvelope returns the key in an envelope that NewEnvelope made. The caller wipes it.
func (h *Handler) OpenEnvelope(envelope []byte) (*sse.Key, error) {
	e, err := sse.Decode(envelope)
	if err != nil {
		return nil, err
	}
	return h.open(e, nil)
}
