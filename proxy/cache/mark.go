package cache

import (
	"bytes"
	"encoding/binary"
	"slices"
	"strings"
	"time"

	"github.com/cespare/xxhash/v2"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
)

// The first bytes of ais.Attributes.Imported in a cached bucket. An upload continues with the remote's id for it, and a
// copy with the three numbers of a mark, little-endian. Further bytes are ignored.
const (
	copyMagic   = "\x00cached1"
	uploadMagic = "\x00upload1"
)

// mark says where a copy is from. Times are Unix nanoseconds, taken before the request to the remote.
type mark struct {
	source  uint64 // see sourceOf
	filled  int64
	checked int64 // when the remote last had the same object
}

func (m mark) encode() []byte {
	le := binary.LittleEndian
	return le.AppendUint64(le.AppendUint64(le.AppendUint64([]byte(copyMagic), m.source), uint64(m.filled)), uint64(m.checked))
}

// markOf reports false for an object that is no copy. A client can have stored one while the backend was being set. It exists
// only here, so it is served as it is and never evicted.
func markOf(o *ais.Object) (mark, bool) {
	rest, ok := bytes.CutPrefix(o.Attributes.Imported, []byte(copyMagic))
	if !ok || len(rest) < 24 {
		return mark{}, false
	}
	le := binary.LittleEndian
	return mark{le.Uint64(rest), int64(le.Uint64(rest[8:])), int64(le.Uint64(rest[16:]))}, true
}

// sourceOf identifies a bucket's backend together with the address of its remote.
func sourceOf(v *control.View, b *ais.Bucket) uint64 {
	name, _, _ := strings.Cut(b.Backend(), "/")
	source := xxhash.Sum64String(b.Backend())
	if r, err := v.Remote(name); err == nil {
		source ^= xxhash.Sum64String(r.URL)
	}
	return source
}

// fresh reports whether an object may be served without asking the remote.
func fresh(v *control.View, b *ais.Bucket, o *ais.Object) bool {
	m, ok := markOf(o)
	if !ok {
		return true
	}
	return m.source == sourceOf(v, b) && time.Since(time.Unix(0, m.checked)).Abs() < b.BackendMaxAge()
}

// same reports whether two descriptions are of one object of the remote. A change of metadata keeps the ETag, but not the time.
func same(a, b *ais.Object) bool {
	return a != nil && b != nil && a.Attributes.ETag == b.Attributes.ETag && a.Size == b.Size && a.ModifiedUnix == b.ModifiedUnix
}

// unchanged is same for a stored copy, which must also have the tags.
func unchanged(now, held *ais.Object) bool {
	return same(now, held) && slices.Equal(now.Attributes.Tags, held.Attributes.Tags)
}
