package importbucket

import (
	"bytes"
	"crypto/sha256"
	"fmt"

	"github.com/ais/ais/internal/jobs/remote"
)

// mark is the content of ais.Attributes.Imported:
//
//	8 bytes  digest of the remote, its bucket, the key and the modification time
//	8 bytes  digest of the source's ETag
//	rest     the source's version id
//
// A copy of an imported object has another time, so a mark that it inherits is not valid.
type mark []byte

const digestSize = 8

func digest(text string) []byte {
	sum := sha256.Sum256([]byte(text))
	return sum[:digestSize:digestSize]
}

func binding(at remote.Location, key string, modified int64) []byte {
	return digest(fmt.Sprintf("%s/%s/%d/%s", at.Remote, at.Bucket, modified, key))
}

func newMark(at remote.Location, key string, v version) mark {
	return append(append(binding(at, key, v.Modified), digest(v.ETag)...), v.ID...)
}

// valid reports whether the version that carries m was imported from a location.
func (m mark) valid(at remote.Location, key string, modified int64) bool {
	return len(m) >= 2*digestSize && bytes.HasPrefix(m, binding(at, key, modified))
}

// hasETag and versionID need a valid mark.
func (m mark) hasETag(etag string) bool { return bytes.HasPrefix(m[digestSize:], digest(etag)) }
func (m mark) versionID() string        { return string(m[2*digestSize:]) }
