package tablestore

import (
	"context"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/kms"
	"github.com/ais/ais/internal/seal"
	"github.com/ais/ais/internal/sse"
)

// rootFor returns the root key that seals the table of a shard. If only a key service opens the shard, the same must hold
// for the names of its members.
func (s *Store) rootFor(ctx context.Context, b *ais.Bucket, shard *ais.Object) (uint32, *seal.Key, error) {
	envelope, err := sse.Decode(shard.Attributes.Encryption)
	if err == nil && envelope.Root >= kms.FirstNumber {
		key, err := s.Keys.Root(envelope.Root)
		return envelope.Root, key, err
	}
	usesService := s.State.View().Config().Get(control.S3VaultKey).Text() != "" && strings.Contains(b.Properties["encryption"], "aws:kms")
	if err != nil && usesService {
		return 0, nil, ais.Errorf(ais.Unavailable, "the shard is still being fetched, and has no key yet")
	}
	return s.Keys.Newest(ctx)
}
