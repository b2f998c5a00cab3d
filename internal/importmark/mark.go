package importmark

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"strings"

	"github.com/ais/ais"
)

// PropertyImported is the source of a bucket's last import, once that has ended. Releases before 0.6.0 did not record it.
const PropertyImported = "import-source"

// Mark is the content of ais.Attributes.Imported:
//
//	8 bytes  digest of the remote, its bucket, the key and the modification time
//	8 bytes  digest of the source's ETag
//	rest     the source's version id
//
// A copy of an imported object has another time, so a mark that it inherits is not valid.
type Mark []byte

// DigestSize is the length of a Digest.
const DigestSize = 8

// Digest is the start of a text's SHA-256.
func Digest(text string) []byte {
	sum := sha256.Sum256([]byte(text))
	return sum[:DigestSize:DigestSize]
}

// Source is the bucket of a remote.
type Source struct{ Remote, Bucket string }

// SourceOf returns where a bucket is or was imported from.
func SourceOf(b *ais.Bucket) (s Source, imported bool) {
	location := b.Properties[ais.PropertyImport]
	if location == "" {
		location = b.Properties[PropertyImported]
	}
	s.Remote, location, imported = strings.Cut(location, "/")
	s.Bucket, _, _ = strings.Cut(location, "/")
	return s, imported
}

func (s Source) binding(key string, modified int64) []byte {
	return Digest(fmt.Sprintf("%s/%s/%d/%s", s.Remote, s.Bucket, modified, key))
}

// New returns the mark of a version. modified is in Unix milliseconds.
func New(s Source, key string, modified int64, etag, versionID string) Mark {
	return append(append(s.binding(key, modified), Digest(etag)...), versionID...)
}

// Valid reports whether the version that carries m was imported from a source.
func (m Mark) Valid(s Source, key string, modified int64) bool {
	return len(m) >= 2*DigestSize && bytes.HasPrefix(m, s.binding(key, modified))
}

// HasETag needs a valid mark.
func (m Mark) HasETag(etag string) bool { return bytes.HasPrefix(m[DigestSize:], Digest(etag)) }

// VersionID needs a valid mark. It is "" if the source had no versions.
func (m Mark) VersionID() string { return string(m[2*DigestSize:]) }
