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

// DriveServer is the Server header of a stopped drive of MinIO that ais serves to an import. It counts as MinIO. It verifies each
// block by MinIO's own hash, so an ETag that is not the MD5 is no sign of damage.
const DriveServer = "MinIO drive, read by ais"

func fromMinIO(h http.Header) bool { return strings.HasPrefix(h.Get("Server"), "MinIO") }

func fromAmazon(h http.Header) bool { return h.Get("Server") == "AmazonS3" }
