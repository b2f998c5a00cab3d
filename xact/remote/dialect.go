package remote

import (
	"net/http"
	"strings"
	"sync/atomic"
)

// dialect is what the replies so far have shown about a store.
type dialect struct {
	minio    atomic.Bool
	google   atomic.Bool
	trailers atomic.Bool // it verifies a checksum that follows the body; others may store that as content
}

func (d *dialect) learn(h http.Header) {
	switch {
	case fromMinIO(h):
		d.minio.Store(true)
	case fromAmazon(h):
		d.trailers.Store(true)
	case h.Get("X-Guploader-Uploadid") != "", h.Get("X-Goog-Generation") != "":
		d.google.Store(true)
	}
}

func fromMinIO(h http.Header) bool { return strings.HasPrefix(h.Get("Server"), "MinIO") }

func fromAmazon(h http.Header) bool { return h.Get("Server") == "AmazonS3" }
