package cloudtest

import (
	"crypto/md5"
	"fmt"
	"net/http"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/checksum"
)

// Dialect is how a store departs from the plainest S3, whose ETags are MD5s and which has no other digest.
type Dialect struct {
	Server     string // the header
	Encryption string // of every object; with "aws:kms" no ETag is an MD5
	CRC64      bool   // every object has a CRC64NVME of all its bytes, and an upload may have a trailing checksum
	Retention  bool   // an upload needs a digest
	HostOnly   bool   // over TLS it refuses a bucket in the path, as Alibaba OSS does
	Tags       bool

	// Google states a CRC32C in x-goog-hash, has opaque multipart ETags, does not read by part number, ignores the parameter
	// tagging, and answers a listing of versions with the root element ListBucketResult.
	Google bool
	// Cloudflare refuses unknown listing parameters, tags and the versioning setting with 501, and parts of unequal sizes.
	Cloudflare bool
	// Decompresses: an object with Content-Encoding: gzip is unpacked unless the request accepts gzip.
	Decompresses bool
}

// AWS is a bucket of Amazon S3 with its default settings, and with a default retention.
func AWS() Dialect {
	return Dialect{Server: "AmazonS3", Encryption: "AES256", CRC64: true, Retention: true, Tags: true}
}

// AWSWithKMS is AWS with SSE-KMS.
func AWSWithKMS() Dialect {
	d := AWS()
	d.Encryption = "aws:kms"
	return d
}

// GCS is a bucket of Google Cloud Storage with object versioning, through its XML API.
func GCS() Dialect { return Dialect{Server: "UploadServer", Google: true, Decompresses: true} }

// R2 is a bucket of Cloudflare R2.
func R2() Dialect { return Dialect{Server: "cloudflare", Cloudflare: true, Decompresses: true} }

// blob is stored bytes: an object or a part.
type blob struct {
	data          []byte
	md5           [md5.Size]byte
	etag          string
	crc32c, crc64 string
}

func sumOf(algorithm ais.ChecksumAlgorithm, data []byte) string {
	sum := checksum.New(algorithm)
	sum.Write(data)
	return checksum.Encode(sum.Sum(nil))
}

func (d *Dialect) newBlob(data []byte) blob {
	b := blob{data: data, md5: md5.Sum(data), crc32c: sumOf(ais.ChecksumCRC32C, data), crc64: sumOf(ais.ChecksumCRC64NVME, data)}
	b.etag = fmt.Sprintf("%x", b.md5)
	if d.Encryption == "aws:kms" {
		b.etag = fmt.Sprintf("%x", md5.Sum([]byte(b.etag)))
	}
	return b
}

func (d *Dialect) join(parts []blob) (whole blob) {
	size, sums := 0, md5.New()
	for _, p := range parts {
		size += len(p.data)
		sums.Write(p.md5[:])
	}
	if d.Google || d.Encryption == "aws:kms" {
		sums.Write([]byte("opaque"))
	}
	whole.data = make([]byte, 0, size)
	for _, p := range parts {
		whole.data = append(whole.data, p.data...)
	}
	whole.etag = fmt.Sprintf("%x-%d", sums.Sum(nil), len(parts))
	whole.crc32c = sumOf(ais.ChecksumCRC32C, whole.data)
	whole.crc64 = sumOf(ais.ChecksumCRC64NVME, whole.data)
	return whole
}

// describe sets the headers about stored bytes. Amazon's checksum comes only if it is wanted.
func (d *Dialect) describe(h http.Header, b *blob, wantsChecksum bool) {
	h.Set("ETag", `"`+b.etag+`"`)
	if d.Encryption != "" {
		h.Set("X-Amz-Server-Side-Encryption", d.Encryption)
	}
	if d.CRC64 && wantsChecksum {
		h.Set("X-Amz-Checksum-Crc64nvme", b.crc64)
		h.Set("X-Amz-Checksum-Type", "FULL_OBJECT")
	}
	if d.Google {
		h.Add("X-Goog-Hash", "crc32c="+b.crc32c)
	}
	if d.Google && b.md5 != [md5.Size]byte{} {
		h.Add("X-Goog-Hash", "md5="+checksum.Encode(b.md5[:]))
	}
}
