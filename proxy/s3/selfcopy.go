package s3

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/checksum"
	"github.com/ais/ais/internal/sse"
)

// reusePayload lets the copy of a version onto its own key keep the stored bytes, and with them the ETag and the parts.
// It returns nil if they must be written again. a are the attributes of the copy.
func (r *request) reusePayload(source ais.ObjectReader, e *objectKey, algorithm ais.ChecksumAlgorithm, a *ais.Attributes) *ais.Reuse {
	o := source.Object()
	newSum := algorithm != o.Attributes.Checksum.Algorithm
	if source.Inline() != nil || !e.equals(o.Attributes.Encryption) || newSum && o.PartCount > 0 { // each part has its checksum
		return nil
	}
	return &ais.Reuse{Source: o, Seal: func() (kept ais.Attributes, err error) {
		kept = *a
		kept.ETag, kept.Checksum = o.Attributes.ETag, o.Attributes.Checksum
		if newSum {
			kept.Checksum, err = checksumOf(r.context(), source, algorithm)
		}
		return kept, err
	}}
}

func checksumOf(ctx context.Context, source ais.ObjectReader, algorithm ais.ChecksumAlgorithm) (ais.Checksum, error) {
	sum := checksum.New(algorithm)
	err := source.WriteRange(ctx, sum, 0, source.Object().Size)
	return ais.Checksum{Algorithm: algorithm, Value: sum.Sum(nil)}, err
}

// equals reports whether an object with this envelope is already encrypted as e would do it, under the same root or customer key.
func (e *objectKey) equals(envelope []byte) bool {
	if e == nil || len(envelope) == 0 {
		return e == nil && len(envelope) == 0
	}
	was, err := sse.Decode(envelope)
	if now := e.about; err != nil || was.Method != now.Method || was.Root != now.Root || was.KeyID != now.KeyID || was.Context != now.Context || was.BucketKey != now.BucketKey {
		return false
	}
	if e.customer != nil {
		key, err := was.Open(e.customer.key)
		if err != nil {
			return false
		}
		key.Wipe()
	}
	return true
}
