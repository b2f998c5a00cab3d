package importbucket

import (
	"github.com/ais/ais/internal/importmark"
	"github.com/ais/ais/xact/remote"
)

// mark is an importmark.Mark for the locations and versions of this package.
type mark []byte

const digestSize = importmark.DigestSize

func digest(text string) []byte { return importmark.Digest(text) }

func origin(at remote.Location) importmark.Source {
	return importmark.Source{Remote: at.Remote, Bucket: at.Bucket}
}

func newMark(at remote.Location, key string, v version) mark {
	return mark(importmark.New(origin(at), key, v.Modified, v.ETag, v.ID))
}

func (m mark) valid(at remote.Location, key string, modified int64) bool {
	return importmark.Mark(m).Valid(origin(at), key, modified)
}

func (m mark) hasETag(etag string) bool { return importmark.Mark(m).HasETag(etag) }
func (m mark) versionID() string        { return importmark.Mark(m).VersionID() }
