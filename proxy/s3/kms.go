package s3

import (
	"context"
	"slices"
	"strings"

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
func (h *Handler) rootFor(ctx context.Context, w *wish) (uint32, *seal.Key, error) {
	if name := h.externalKey(w.Method, w.KeyID); name != "" && !w.ofBackend {
		return h.config.KMS.Newest(name)
	}
	return h.config.Roots.Newest(ctx)
}

// externalKey returns the service's name for a key, or "" if the service is not used.
func (h *Handler) externalKey(method sse.Method, keyID string) string {
	if method != sse.Named || h.config.KMS == nil {
		return ""
	}
	standard := h.config.KMS.Default()
	if standard == "" || keyID == "" || keyID == DefaultKeyID {
		return standard
	}
	return keyID
}

// listsExternalKey reports whether a key of the service is its default, or is among Config.KeyIDs by its bare name.
func (h *Handler) listsExternalKey(keyID string) bool {
	name := strings.TrimPrefix(h.externalKey(sse.Named, keyID), "arn:aws:kms:")
	return name != "" && (name == h.config.KMS.Default() || slices.Contains(h.config.KeyIDs, name))
}

// checkDefaultKey refuses a default encryption under which every write would fail.
func checkDefaultKey(r *request, d *defaultEncryption) error {
	name := r.h.externalKey(d.method, d.keyID)
	if name == "" {
		return nil
	}
	if d.keyID != "" {
		if err := r.h.checkKeyID(d.keyID); err != nil {
			return err
		}
	}
	_, _, err := r.h.config.KMS.Newest(name)
	return err
}
