package encryption

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/sse"
)

// NewEnvelope returns the encryption envelope for an object that a job writes: by the bucket's default, or by the
// cluster's key if the bucket has none and required is set. Otherwise it returns nil.
func (s *Service) NewEnvelope(ctx context.Context, b *ais.Bucket, multipart, required bool) ([]byte, error) {
	byDefault, err := s.DefaultOf(b)
	about := sse.Envelope{Method: sse.Cluster}
	switch {
	case err != nil:
		return nil, err
	case byDefault.encrypts():
		about = byDefault.envelope()
	case !required:
		return nil, nil
	}
	return s.NewEnvelopeLike(ctx, &about, multipart)
}

// NewEnvelopeLike returns the envelope for a new object that is encrypted as another is, by a key of the cluster.
func (s *Service) NewEnvelopeLike(ctx context.Context, like *sse.Envelope, multipart bool) ([]byte, error) {
	about := sse.Envelope{Method: like.Method, KeyID: like.KeyID, Context: like.Context, BucketKey: like.BucketKey, InPieces: multipart}
	key, envelope, err := s.NewKey(ctx, &about, false)
	if err != nil {
		return nil, err
	}
	key.Wipe()
	return envelope, nil
}

// OpenEnvelope returns the key in an envelope that NewEnvelope made. The caller wipes it.
func (s *Service) OpenEnvelope(envelope []byte) (*sse.Key, error) {
	e, err := sse.Decode(envelope)
	if err != nil {
		return nil, err
	}
	return s.Open(e)
}
