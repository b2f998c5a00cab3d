package remote

import (
	"crypto/md5"
	"net/http"
	"strconv"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/checksum"
)

const encryptionHeader = "X-Amz-Server-Side-Encryption"

// DigestOf returns the cheapest digest that the reply about a whole object offers, or the zero value.
func DigestOf(h http.Header) ais.Checksum {
	stated, tag := checksumOf(h), ETagDigest(h)
	if tag.Algorithm == ais.ChecksumNone || stated.Algorithm != ais.ChecksumNone && !stated.Composite {
		return stated
	}
	return tag
}

// ETagDigest returns an ETag that follows from the content as an MD5, which is composite for a multipart object. For any other
// it returns the zero value.
func ETagDigest(h http.Header) ais.Checksum {
	tag, follows := contentETag(h)
	if !follows {
		return ais.Checksum{}
	}
	return ais.Checksum{Algorithm: ais.ChecksumMD5, Value: tag.Sum[:], Composite: tag.Parts > 0, Parts: tag.Parts}
}

// WholeChecksum returns the checksum of all bytes that a reply carries beside its ETag, if any.
func WholeChecksum(h http.Header) ais.Checksum {
	stated := checksumOf(h)
	if stated.Composite {
		return ais.Checksum{}
	}
	return stated
}

// checksumOf reads the additional checksum of S3, or the CRC32C of Google Cloud Storage.
func checksumOf(h http.Header) ais.Checksum {
	multipart := strings.Contains(h.Get("ETag"), "-")
	for _, algorithm := range checksum.All() {
		text, count, counted := strings.Cut(h.Get(checksum.Header(algorithm)), "-")
		if text == "" {
			continue
		}
		value, err := checksum.Decode(algorithm, text)
		parts, _ := strconv.Atoi(count)
		switch {
		case err != nil:
		case counted && parts > 0 && parts <= ais.PartsMax:
			return ais.Checksum{Algorithm: algorithm, Value: value, Composite: true, Parts: uint32(parts)}
		case counted:
		case !multipart, checksum.FullObjectOnly(algorithm), h.Get("X-Amz-Checksum-Type") == "FULL_OBJECT": // some stores omit the count of a composite
			return ais.Checksum{Algorithm: algorithm, Value: value}
		}
	}
	for field := range strings.SplitSeq(strings.Join(h.Values("X-Goog-Hash"), ","), ",") {
		text, found := strings.CutPrefix(strings.TrimSpace(field), "crc32c=")
		if !found {
			continue
		}
		value, err := checksum.Decode(ais.ChecksumCRC32C, text)
		if err == nil {
			return ais.Checksum{Algorithm: ais.ChecksumCRC32C, Value: value}
		}
	}
	return ais.Checksum{}
}

// contentETag returns the ETag of a reply, and whether it is the MD5 of the content or of its parts' MD5s.
func contentETag(h http.Header) (tag ais.ETag, follows bool) {
	tag, parsed := ais.ParseETag(unquote(h.Get("ETag")))
	switch {
	case !parsed, tag.Sum == [md5.Size]byte{}, tag.Parts > ais.PartsMax, h.Get("X-Goog-Encryption-Kms-Key-Name") != "":
		return tag, false
	case h.Get("Server") == DriveServer:
		return tag, false
	case tag.Parts > 0 && h.Get("X-Goog-Hash") != "": // Google specifies only the ETags of single uploads
		return tag, false
	case !Encrypted(h):
		return tag, tag.Parts != 1 || fromAmazon(h) // MinIO without strict compatibility has random ETags with one part
	case h.Get(encryptionHeader) != "AES256": // SSE-KMS
		return tag, false
	}
	// S3 specifies the MD5 for SSE-S3. MinIO has not always kept to that, and ais keeps the multipart ETags of what it imports from SSE-KMS.
	return tag, fromAmazon(h) || tag.Parts == 0 && !fromMinIO(h)
}

// Encrypted reports whether a reply is about an object with SSE-S3 or SSE-KMS.
func Encrypted(h http.Header) bool { return h.Get(encryptionHeader) != "" }
