package encryption

import (
	"context"
	"crypto/rand"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/seal"
	"github.com/ais/ais/internal/sse"
)

// Roots is the keys of the cluster that the keys of objects are sealed by.
type Roots interface {
	// Newest is the one that new objects are sealed by, and its number.
	Newest(ctx context.Context) (number uint32, key *seal.Key, err error)
	// Root is the one of a number.
	Root(number uint32) (*seal.Key, error)
}

// Config is what a Service is made of. Only KeyIDs may be empty.
type Config struct {
	Roots Roots
	KMS   KMS
	// KeyIDs are the named keys (aws:kms) beside the default one. Empty: any name is one.
	KeyIDs []string
	// ParseDefault reads the document in a bucket's Property, which is in the form of the S3 API.
	ParseDefault func(document []byte) (*Default, error)
}

// Service encrypts and decrypts objects with the keys of the cluster.
type Service struct {
	config    Config
	defaults  defaultCache
	envelopes envelopeCache
}

// New returns a service.
func New(c Config) *Service { return &Service{config: c, envelopes: newEnvelopeCache()} }

// NewKey returns the key of a new object and its envelope, and sets about.Root. The caller wipes the key.
// With ofBackend, the key id is meant for the backend of a cached bucket, so the key service is not asked for it.
func (s *Service) NewKey(ctx context.Context, about *sse.Envelope, ofBackend bool) (key *sse.Key, envelope []byte, err error) {
	number, root, err := s.rootFor(ctx, about, ofBackend)
	if err != nil {
		return nil, nil, err
	}
	about.Root = number
	return sse.New(rand.Reader, root, *about)
}

// EnvelopeOf returns the envelope of an encrypted object. The caller must not change it.
func (s *Service) EnvelopeOf(o *ais.Object) (*sse.Envelope, error) { return s.envelopes.decode(o) }

// Open returns the key in an envelope that a root key has sealed. The caller wipes it.
func (s *Service) Open(e *sse.Envelope) (*sse.Key, error) {
	root, err := s.config.Roots.Root(e.Root)
	if err != nil {
		return nil, err
	}
	return e.Open(root)
}
