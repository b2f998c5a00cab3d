package archive

import (
	"context"
	"crypto/sha256"
	"encoding/base64"
	"net/http"

	"github.com/ais/ais"
	"github.com/ais/ais/xact/remote"
)

// singleMax is the size above which a copy is uploaded in parts.
const singleMax = 16 << 20

// put uploads the stored bytes of a version, and returns their hash.
func (s *store) put(ctx context.Context, c remoteCopy, r ais.ObjectReader) ([sha256.Size]byte, error) {
	hash := sha256.New()
	t := remote.Transfer{Key: s.path(c), Header: http.Header{"Content-Type": {"application/octet-stream"}}, Object: r, Size: r.Object().Size,
		Hash: hash, Pace: func(bytes int64) error { return s.moved(int(bytes)) }, Alive: s.alive}
	if len(c.key) > keyMax {
		t.Header.Set(keyMetadata, base64.RawURLEncoding.EncodeToString([]byte(c.key)))
	}
	if t.Size > singleMax {
		t.Parts = remote.Split(t.Size)
	}
	_, err := s.remote.Send(ctx, t)
	return [sha256.Size]byte(hash.Sum(nil)), err
}
