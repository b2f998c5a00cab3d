package s3

import (
	"strings"

	"github.com/ais/ais/proxy/gate"
)

// storedKey returns the key that an address means; see gate.StoredKey.
func (h *Handler) storedKey(a address) string {
	if !strings.HasPrefix(a.key, "/") {
		return a.key
	}
	b, err := h.gate.Readable(a.bucket)
	if err != nil {
		return a.key // the operation reports it
	}
	return gate.StoredKey(b, a.key)
}

// readCopySource returns the object that x-amz-copy-source means.
func (r *request) readCopySource() (copySource, error) {
	src, err := parseCopySource(r.encodedCopySource())
	src.key = r.h.storedKey(src.address)
	if src.id == "" {
		return src, err
	}
	b, _ := r.h.gate.Readable(src.bucket) // the operation reports an error
	v, err := r.versionIn(b, src.key, src.id)
	src.version = &v
	return src, err
}
