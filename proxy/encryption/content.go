package encryption

import (
	"context"
	"io"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/sse"
)

// Encrypt applies the default encryption of a bucket to a new object. It returns what the store is to read in place of
// body, and a function that completes the attributes once their tag is known.
func (s *Service) Encrypt(ctx context.Context, b *ais.Bucket, body io.Reader) (io.Reader, func(*ais.Attributes), error) {
	d, err := s.DefaultOf(b)
	if err != nil || !d.encrypts() {
		return body, func(*ais.Attributes) {}, err
	}
	key, envelope, err := s.NewKey(ctx, new(d.envelope()), false)
	if err != nil {
		return nil, nil, err
	}
	encrypted := sse.NewBody(body, key)
	encrypted.Name(ais.WriteID{})
	return encrypted, func(a *ais.Attributes) {
		a.Encryption = envelope
		a.ETag = Tag(d.Method, key, a.ETag)
		key.Wipe()
	}, nil
}

// Tag returns the entity tag of encrypted bytes whose MD5 is known. As with AWS, it is the MD5 unless the client has
// chosen the key.
func Tag(m sse.Method, key *sse.Key, t ais.ETag) ais.ETag {
	if m != sse.Cluster {
		t.Sum = key.Tag(t.Sum)
	}
	return t
}

// Decrypt gives the bytes of an encrypted object in the clear. One that is encrypted by a customer's key is Denied.
// It fails without closing r.
func (s *Service) Decrypt(r ais.ObjectReader) (ais.ObjectReader, error) {
	e, err := s.EnvelopeOf(r.Object())
	if err != nil {
		return nil, err
	}
	if e.Method == sse.Customer {
		return nil, ais.Errorf(ais.Denied, "the object is encrypted with a customer key (SSE-C): read it through the S3 API")
	}
	key, err := s.Open(e)
	if err != nil {
		return nil, err
	}
	return sse.Read(r, e, key)
}
