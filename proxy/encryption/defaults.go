package encryption

import (
	"sync/atomic"

	"github.com/zeebo/xxh3"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/sse"
)

// Property is the name under which a bucket's properties hold its default encryption.
const Property = "encryption"

// Default says how a bucket encrypts the new objects whose requests say nothing of it.
type Default struct {
	Method    sse.Method // None, Cluster or Named
	KeyID     string     // of Named; "" is the default key
	BucketKey bool
	Blocks    string // the encryption type that is refused: "SSE-C", "NONE" for none, "" if nothing is said of it
}

// encrypts reports whether new objects are encrypted. d may be nil.
func (d *Default) encrypts() bool { return d != nil && d.Method != sse.None }

// envelope describes a new object under this default.
func (d *Default) envelope() sse.Envelope {
	e := sse.Envelope{Method: d.Method, KeyID: d.KeyID, BucketKey: d.BucketKey}
	if e.Method == sse.Named && e.KeyID == "" {
		e.KeyID = DefaultKeyID
	}
	return e
}

// defaultCache keeps parsed documents by the hash of their text, so that a write takes no lock and parses nothing.
type defaultCache [1024]atomic.Pointer[parsedDefault]

type parsedDefault struct {
	document string
	parsed   *Default
}

// DefaultOf returns the default encryption of a bucket, or nil if it has none. The caller must not change it.
func (s *Service) DefaultOf(b *ais.Bucket) (*Default, error) {
	document, ok := b.Properties[Property]
	if !ok {
		return nil, nil
	}
	place := &s.defaults[xxh3.HashString(document)%uint64(len(s.defaults))]
	if kept := place.Load(); kept != nil && kept.document == document {
		return kept.parsed, nil
	}
	parsed, err := s.config.ParseDefault([]byte(document))
	if err != nil {
		return nil, ais.Errorf(ais.Internal, "bucket %q: its %s: %w", b.Name, Property, err)
	}
	place.Store(&parsedDefault{document, parsed})
	return parsed, nil
}
