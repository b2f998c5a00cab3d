package checksum

import (
	"crypto/md5"
	"crypto/sha1"
	"crypto/sha256"
	"crypto/sha512"
	"encoding/base64"
	"hash"
	"hash/crc32"
	"strings"

	"github.com/cespare/xxhash/v2"
	"github.com/minio/crc64nvme"
	"github.com/zeebo/xxh3"

	"github.com/ais/ais"
)

// HeaderPrefix begins the name of the header that carries a checksum.
const HeaderPrefix = "x-amz-checksum-"

// algorithms has a row for each algorithm, by its number.
var algorithms = [ais.ChecksumLast + 1]struct {
	name string // in x-amz-checksum-algorithm and in XML
	size int    // bytes of a value
	make func() hash.Hash
}{
	ais.ChecksumCRC32:     {"CRC32", crc32.Size, func() hash.Hash { return crc32.NewIEEE() }},
	ais.ChecksumCRC32C:    {"CRC32C", crc32.Size, func() hash.Hash { return crc32.New(crc32.MakeTable(crc32.Castagnoli)) }},
	ais.ChecksumCRC64NVME: {"CRC64NVME", crc64nvme.Size, func() hash.Hash { return crc64nvme.New() }},
	ais.ChecksumSHA1:      {"SHA1", sha1.Size, sha1.New},
	ais.ChecksumSHA256:    {"SHA256", sha256.Size, sha256.New},
	ais.ChecksumSHA512:    {"SHA512", sha512.Size, sha512.New},
	ais.ChecksumMD5:       {"MD5", md5.Size, md5.New},
	ais.ChecksumXXHash64:  {"XXHASH64", 8, func() hash.Hash { return xxhash.New() }},
	ais.ChecksumXXHash3:   {"XXHASH3", 8, func() hash.Hash { return xxh3.New() }},
	ais.ChecksumXXHash128: {"XXHASH128", 16, func() hash.Hash { return xxh3.New128() }},
}

// New is a running checksum, nil for ChecksumNone and for algorithms not known here. Sum gives the
// value as it is kept in ais.Checksum.
func New(a ais.ChecksumAlgorithm) hash.Hash {
	if Size(a) == 0 {
		return nil
	}
	return algorithms[a].make()
}

// Size is the number of bytes of a value; 0 for what New does not know.
func Size(a ais.ChecksumAlgorithm) int {
	if a > ais.ChecksumLast {
		return 0
	}
	return algorithms[a].size
}

// Name is the algorithm's name in x-amz-checksum-algorithm and in XML; "" for ChecksumNone.
func Name(a ais.ChecksumAlgorithm) string {
	if a > ais.ChecksumLast {
		return ""
	}
	return algorithms[a].name
}

// Header is the name, in lower case, of the header and trailer that carry the algorithm's value.
func Header(a ais.ChecksumAlgorithm) string {
	if Size(a) == 0 {
		return ""
	}
	return HeaderPrefix + strings.ToLower(algorithms[a].name)
}

// All gives every algorithm, in the order of their numbers.
func All() []ais.ChecksumAlgorithm {
	var all []ais.ChecksumAlgorithm
	for a := ais.ChecksumCRC32; a <= ais.ChecksumLast; a++ {
		all = append(all, a)
	}
	return all
}

// Parse is the algorithm of a name, in any case.
func Parse(name string) (ais.ChecksumAlgorithm, bool) {
	for a := ais.ChecksumCRC32; a <= ais.ChecksumLast; a++ {
		if strings.EqualFold(name, Name(a)) {
			return a, true
		}
	}
	return ais.ChecksumNone, false
}

// ParseHeader is the algorithm of a header or trailer name, in any case.
func ParseHeader(name string) (ais.ChecksumAlgorithm, bool) {
	if len(name) <= len(HeaderPrefix) || !strings.EqualFold(name[:len(HeaderPrefix)], HeaderPrefix) {
		return ais.ChecksumNone, false
	}
	return Parse(name[len(HeaderPrefix):])
}

// FullObjectOnly reports whether S3 has the algorithm for whole objects only, never as a composite.
func FullObjectOnly(a ais.ChecksumAlgorithm) bool { return a == ais.ChecksumCRC64NVME }

// Composable reports whether the checksum of a whole object can be had from those of its parts.
func Composable(a ais.ChecksumAlgorithm) bool {
	return a == ais.ChecksumCRC32 || a == ais.ChecksumCRC32C || a == ais.ChecksumCRC64NVME
}

// Encode is a value as headers and XML carry it.
func Encode(value []byte) string { return base64.StdEncoding.EncodeToString(value) }

// AppendEncode appends what Encode gives.
func AppendEncode(dst, value []byte) []byte { return base64.StdEncoding.AppendEncode(dst, value) }

// Decode reads what Encode gives; the value must have the algorithm's length. The error is of kind
// Invalid.
func Decode(a ais.ChecksumAlgorithm, s string) ([]byte, error) {
	size := Size(a)
	if size == 0 {
		return nil, ais.Errorf(ais.Invalid, "checksum algorithm %d is not known", a)
	}
	if len(s) != base64.StdEncoding.EncodedLen(size) || strings.ContainsAny(s, "\r\n") {
		return nil, ais.Errorf(ais.Invalid, "%s value %.80q: want %d bytes in base64", Header(a), s, size)
	}
	value, err := base64.StdEncoding.Strict().DecodeString(s)
	if err != nil || len(value) != size {
		return nil, ais.Errorf(ais.Invalid, "%s value %.80q: want %d bytes in base64", Header(a), s, size)
	}
	return value, nil
}

// Composite is the checksum of a multipart object of type COMPOSITE: the algorithm over the values
// of its parts, in order.
func Composite(a ais.ChecksumAlgorithm, parts [][]byte) ([]byte, error) {
	h := New(a)
	if h == nil {
		return nil, ais.Errorf(ais.Invalid, "checksum algorithm %d is not known", a)
	}
	for i, p := range parts {
		if len(p) != Size(a) {
			return nil, ais.Errorf(ais.Invalid, "part %d has a %s of %d bytes: want %d", i+1, Name(a), len(p), Size(a))
		}
		h.Write(p)
	}
	return h.Sum(nil), nil
}
