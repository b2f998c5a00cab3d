package tablestore

import (
	"crypto/rand"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/kms"
	"github.com/ais/ais/internal/sse"
)

func TestTableNeedsTheKeyServiceIfItsShardDoes(t *testing.T) {
	t.Parallel()
	r := newRig(t)
	s := r.stores[1]
	o := r.shard()
	_, envelope, err := sse.New(rand.Reader, r.key, sse.Envelope{Method: sse.Named, Root: kms.FirstNumber})
	o.Attributes.Encryption = must(envelope, err)
	b := &ais.Bucket{Properties: map[string]string{"encryption": "<SSEAlgorithm>aws:kms</SSEAlgorithm>"}}
	if root, _, err := s.seal(t.Context(), b, o, table); root != kms.FirstNumber || err != nil {
		t.Errorf("got root key %d and %v, want the shard's", root, err)
	}

	r.Apply(control.ConfigSet{Values: map[string]string{"s3.vault_key": "main"}})
	o.Attributes.Encryption = nil
	if root, _, err := s.seal(t.Context(), b, o, table); err == nil {
		t.Errorf("the table of a shard that is being fetched got root key %d", root)
	}
}
