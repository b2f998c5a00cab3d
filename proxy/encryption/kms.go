package encryption

import (
	"context"
	"slices"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/kms"
	"github.com/ais/ais/internal/seal"
	"github.com/ais/ais/internal/sse"
)

// KMS provides the root keys of SSE-KMS objects from an external key service. Roots.Root must know their numbers.
type KMS interface {
	// Default returns the key of requests that name none, or "" if new objects do not use the service.
	Default() string
	// Newest returns the root key for new objects under a key of the service, and its number.
	Newest(name string) (number uint32, key *seal.Key, err error)
}

// rootFor returns the root key of a new object, and its number.
func (s *Service) rootFor(ctx context.Context, about *sse.Envelope, ofBackend bool) (uint32, *seal.Key, error) {
	if name := s.externalKey(about.Method, about.KeyID); name != "" && !ofBackend {
		return s.config.KMS.Newest(name)
	}
	return s.config.Roots.Newest(ctx)
}

// externalKey returns the service's name for a key, or "" if the service is not used.
func (s *Service) externalKey(method sse.Method, keyID string) string {
	if method != sse.Named {
		return ""
	}
	standard := s.config.KMS.Default()
	if standard == "" || keyID == "" || keyID == DefaultKeyID {
		return standard
	}
	return keyID
}

// listsExternalKey reports whether a key of the service is its default, or is among Config.KeyIDs by its bare name.
func (s *Service) listsExternalKey(keyID string) bool {
	name := strings.TrimPrefix(s.externalKey(sse.Named, keyID), "arn:aws:kms:")
	return name != "" && (name == s.config.KMS.Default() || slices.Contains(s.config.KeyIDs, name))
}

// DefaultKeyID is the named key that is used where a client wants one and does not say which.
const DefaultKeyID = "alias/aws/s3"

// ValidKeyID reports whether a key can be named so: what a header can carry.
func ValidKeyID(id string) bool {
	for i := range len(id) {
		if id[i] <= ' ' || id[i] > '~' {
			return false
		}
	}
	return id != "" && len(id) <= 2048
}

// CheckKeyID refuses a named key that does not exist.
func (s *Service) CheckKeyID(id string) error {
	if !ValidKeyID(id) {
		return ais.NounErrorf(ais.Invalid, kms.Noun, "Invalid keyId '%s'", id)
	}
	if keys := s.config.KeyIDs; len(keys) > 0 && id != DefaultKeyID && !slices.Contains(keys, id) && !s.listsExternalKey(id) {
		return ais.NounErrorf(ais.Invalid, kms.Noun, "Key '%s' does not exist", id)
	}
	return nil
}

// CheckDefault refuses a default encryption under which every write would fail.
func (s *Service) CheckDefault(d *Default) error {
	name := s.externalKey(d.Method, d.KeyID)
	if name == "" {
		return nil
	}
	if d.KeyID != "" {
		if err := s.CheckKeyID(d.KeyID); err != nil {
			return err
		}
	}
	_, _, err := s.config.KMS.Newest(name)
	return err
}
