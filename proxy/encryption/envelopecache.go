package encryption

import (
	"bytes"

	"github.com/zeebo/xxh3"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/lru"
	"github.com/ais/ais/internal/sse"
)

const (
	envelopeCacheBytes = 8 << 20
	envelopePartsMin   = 64 // an envelope with fewer pieces is decoded for each read
	envelopePieceBytes = 32 // of a decoded piece
)

// envelopeCache keeps the decoded envelopes of objects with many parts, by their hash. It holds no key in the clear.
type envelopeCache struct {
	*lru.Cache[uint64, cachedEnvelope]
}

type cachedEnvelope struct {
	encoded []byte
	decoded *sse.Envelope
}

func newEnvelopeCache() envelopeCache {
	return envelopeCache{lru.New[uint64, cachedEnvelope](envelopeCacheBytes)}
}

// decode returns the envelope of an object. The caller must not change it.
func (c envelopeCache) decode(o *ais.Object) (*sse.Envelope, error) {
	encoded := o.Attributes.Encryption
	if o.PartCount < envelopePartsMin || len(encoded) < o.PartCount { // that of a HEAD has no pieces
		return sse.Decode(encoded)
	}
	hash := xxh3.Hash(encoded)
	if e, ok := c.Get(hash); ok && bytes.Equal(e.encoded, encoded) {
		return e.decoded, nil
	}
	decoded, err := sse.Decode(encoded)
	if err == nil {
		c.Add(hash, cachedEnvelope{encoded, decoded}, int64(cap(encoded)+o.PartCount*envelopePieceBytes))
	}
	return decoded, err
}
