package remote

import (
	"bytes"
	"crypto/md5"
	"hash"
	"net/http"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/checksum"
)

// confirmedCRCs are the checksums that stores compute unasked: that of Amazon S3, and that of Google Cloud Storage.
var confirmedCRCs = [...]ais.ChecksumAlgorithm{ais.ChecksumCRC64NVME, ais.ChecksumCRC32C}

// sums describes the bytes of an upload in all the ways in which a store may confirm them.
type sums struct {
	size    int64
	etag    ais.ETag
	crcs    [len(confirmedCRCs)][]byte
	checked bool // each request carried a digest
}

// comparison is what an answer says about an upload.
type comparison uint8

const (
	unknown comparison = iota
	agrees
	differs
)

func (s sums) compare(answer http.Header) comparison {
	stated := WholeChecksum(answer)
	for i, algorithm := range confirmedCRCs {
		if stated.Algorithm == algorithm && bytes.Equal(stated.Value, s.crcs[i]) {
			return agrees
		}
		if stated.Algorithm == algorithm {
			return differs
		}
	}
	tag, follows := contentETag(answer)
	switch {
	case tag == s.etag:
		return agrees
	case follows && tag.Parts == s.etag.Parts:
		return differs
	}
	return unknown
}

func (s sums) sameBytes(other sums) bool {
	return s.size == other.size && bytes.Equal(s.crcs[0], other.crcs[0]) && bytes.Equal(s.crcs[1], other.crcs[1])
}

// sumsOfParts returns the sums of a multipart object.
func sumsOfParts(parts []*sentPart) sums {
	whole := sums{checked: true}
	tags := make([][md5.Size]byte, len(parts))
	for i, p := range parts {
		tags[i] = p.sums.etag.Sum
		whole.size += p.size
		whole.checked = whole.checked && p.checked
	}
	whole.etag = multipartETag(tags)
	for i, algorithm := range confirmedCRCs {
		each := make([]checksum.Part, len(parts))
		for k, p := range parts {
			each[k] = checksum.Part{Value: p.crcs[i], Size: p.size}
		}
		whole.crcs[i], _ = checksum.FullObject(algorithm, each) // the values are of that CRC
	}
	return whole
}

func multipartETag(parts [][md5.Size]byte) ais.ETag {
	all := md5.New()
	for _, sum := range parts {
		all.Write(sum[:])
	}
	return ais.ETag{Sum: [md5.Size]byte(all.Sum(nil)), Parts: uint32(len(parts))}
}

// tally computes sums.
type tally struct {
	size int64
	md5  hash.Hash // nil if it is not needed
	crcs [len(confirmedCRCs)]hash.Hash
}

func newTally(withMD5 bool) *tally {
	t := new(tally)
	if withMD5 {
		t.md5 = md5.New()
	}
	for i, algorithm := range confirmedCRCs {
		t.crcs[i] = checksum.New(algorithm)
	}
	return t
}

func (t *tally) Write(p []byte) (int, error) {
	t.size += int64(len(p))
	if t.md5 != nil {
		t.md5.Write(p)
	}
	for _, crc := range t.crcs {
		crc.Write(p)
	}
	return len(p), nil
}

func (t *tally) sums() sums {
	s := sums{size: t.size}
	if t.md5 != nil {
		t.md5.Sum(s.etag.Sum[:0])
	}
	for i, crc := range t.crcs {
		s.crcs[i] = crc.Sum(nil)
	}
	return s
}
