package volume

import (
	"cmp"
	"slices"
	"unsafe"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/lru"
	"github.com/ais/ais/internal/sse"
	"github.com/ais/ais/mountpath/volume/format"
)

// cachedPartsMin is the number of parts from which a list is cached. A shorter one is read with the record's head.
const cachedPartsMin = 32

// partList is the decoded payload of a COMMIT. It is immutable, because readers share it.
type partList struct {
	parts    []format.CommitPart
	starts   []int64 // the offset of each part in the object
	envelope []byte  // of an encrypted object, with its pieces
}

// partListID identifies a COMMIT, wherever it is stored.
type partListID struct {
	first    ais.WriteID
	modified ais.Stamp
}

type partListCache = lru.Cache[partListID, partList]

// newPartListCache returns a cache with room for at least the longest list.
func newPartListCache(bytes int64) *partListCache {
	return lru.New[partListID, partList](max(bytes, 2<<20))
}

func decodePartList(payload, envelope []byte) (l partList, err error) {
	if l.parts, err = format.DecodeCommit(payload); err != nil {
		return l, err
	}
	l.starts = make([]int64, len(l.parts))
	for i := 1; i < len(l.parts); i++ {
		l.starts[i] = l.starts[i-1] + int64(l.parts[i-1].Size)
	}
	if len(envelope) > 0 {
		pieces := make([]sse.Piece, len(l.parts))
		for i := range l.parts {
			pieces[i] = sse.Piece{Write: l.parts[i].Write, Size: int64(l.parts[i].Size)}
		}
		l.envelope = sse.Carry(envelope, pieces)
	}
	return l, nil
}

// bytes estimates the memory of a list that is not empty.
func (l *partList) bytes() int64 {
	return int64(len(l.parts)*(int(unsafe.Sizeof(l.parts[0]))+8+len(l.parts[0].Checksum.Value)) + cap(l.envelope))
}

// from returns the parts from the one at an offset of the object, and the offset within that part.
func (l *partList) from(offset int64) ([]format.CommitPart, int64) {
	after, _ := slices.BinarySearch(l.starts, offset+1)
	if after == 0 {
		return nil, offset
	}
	return l.parts[after-1:], offset - l.starts[after-1]
}

// numbered returns the index of the part with a number.
func (l *partList) numbered(n int) (int, bool) {
	return slices.BinarySearchFunc(l.parts, n, func(p format.CommitPart, n int) int { return cmp.Compare(int(p.Number), n) })
}
