package aistore

import (
	"crypto/md5"
	"crypto/sha256"
	"crypto/sha512"
	"encoding/hex"
	"hash"
	"hash/crc32"
	"io"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/cespare/xxhash/v2"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/auth"
	"github.com/ais/ais/internal/httpserver"
	"github.com/ais/ais/proxy/gate"
)

const (
	headerChecksumType = "Ais-Checksum-Type"
	headerChecksum     = "Ais-Checksum-Value"
	headerMetadata     = "Ais-Custom-Md"

	metadataBytesMax = 2 << 10 // as in S3
)

// metadataName matches what S3 can return as part of a header's name.
var metadataName = regexp.MustCompile(`^[a-z0-9_.-]+$`)

// putObject ignores Content-Type, because the Python SDK sends application/json with everything.
func (r *request) putObject(on gate.Resource) error {
	body, size, err := r.openBody()
	if err != nil {
		return err
	}
	sum, err := r.readChecksum()
	if err != nil {
		return err
	}
	var a ais.Attributes
	if a.User, err = r.readMetadata(); err != nil {
		return err
	}
	return r.store(&ais.PutRequest{Bucket: on.Bucket, Name: on.Key, Size: size, Body: body}, a, sum, body.Finish)
}

// openBody returns the body of an upload and its size, or -1.
func (r *request) openBody() (*auth.Body, int64, error) {
	raw := httpserver.RequestBody(r.ctx)
	if !raw.Declared() {
		return nil, 0, ais.Errorf(ais.Invalid, "want Content-Length, or Transfer-Encoding: chunked")
	}
	body := new(auth.Body)
	body.Reset(raw, raw.Size(), &r.payload)
	return body, r.payload.Size(raw.Size()), nil
}

// store writes p.Body as an object, if it matches sum and finish reports that it was complete.
func (r *request) store(p *ais.PutRequest, a ais.Attributes, sum *checksum, finish func() error) error {
	if p.Size > ais.ObjectMax {
		return ais.NounErrorf(ais.Invalid, ais.NounSize, "object of %d bytes: at most %d", p.Size, int64(ais.ObjectMax))
	}
	tag := md5.New()
	if p.Body = io.TeeReader(p.Body, tag); sum != nil {
		p.Body = io.TeeReader(p.Body, sum)
	}
	p.Seal = func() (ais.Attributes, error) {
		if err := finish(); err != nil {
			return a, err
		}
		a.ETag = ais.ETag{Sum: [md5.Size]byte(tag.Sum(nil))}
		return a, sum.verify()
	}
	o, err := r.caller.Put(p, &a)
	if err == nil {
		r.ctx.Response.Header.Set("Etag", `"`+o.Attributes.ETag.String()+`"`)
	}
	return err
}

// checksum is the digest that a client expects of an object.
type checksum struct {
	hash.Hash
	name, want string
}

// readChecksum returns nil if the request has no checksum.
func (r *request) readChecksum() (*checksum, error) {
	header := &r.ctx.Request.Header
	c := &checksum{name: string(header.Peek(headerChecksumType)), want: string(header.Peek(headerChecksum))}
	if c.want == "" || c.name == "none" {
		return nil, nil
	}
	switch c.name {
	case "md5":
		c.Hash = md5.New()
	case "xxhash", "xxhash2": // two implementations of XXH64
		c.Hash = xxhash.New()
	case "crc32c":
		c.Hash = crc32.New(crc32.MakeTable(crc32.Castagnoli))
	case "sha256":
		c.Hash = sha256.New()
	case "sha512":
		c.Hash = sha512.New()
	default:
		return nil, ais.Errorf(ais.Invalid, "%s %.32q: want md5, xxhash, xxhash2, crc32c, sha256 or sha512", headerChecksumType, c.name)
	}
	return c, nil
}

func (c *checksum) verify() error {
	if c == nil {
		return nil
	}
	if got := hex.EncodeToString(c.Sum(nil)); !strings.EqualFold(got, c.want) {
		return ais.NounErrorf(ais.Invalid, ais.NounBody, "the %s checksum of the content is %s, not %.128q", c.name, got, c.want)
	}
	return nil
}

// readMetadata reads the user metadata: one NAME=VALUE in each header line.
func (r *request) readMetadata() (pairs []ais.Pair, err error) {
	for _, line := range r.ctx.Request.Header.PeekAll(headerMetadata) {
		name, value, ok := strings.Cut(string(line), "=")
		if !ok {
			return nil, ais.Errorf(ais.Invalid, "%s %.64q: want NAME=VALUE", headerMetadata, line)
		}
		pairs = append(pairs, ais.Pair{Name: strings.ToLower(name), Value: value})
	}
	return pairs, checkMetadata(pairs)
}

func checkMetadata(pairs []ais.Pair) error {
	size := 0
	for i, p := range pairs {
		repeated := slices.ContainsFunc(pairs[:i], func(other ais.Pair) bool { return other.Name == p.Name })
		if repeated || !metadataName.MatchString(p.Name) {
			return ais.Errorf(ais.Invalid, "metadata %.64q: want a unique name of letters, digits, and _.-", p.Name)
		}
		if !utf8.ValidString(p.Value) || strings.ContainsAny(p.Value, "\r\n\x00") {
			return ais.Errorf(ais.Invalid, "metadata %.64q: want a value of one line in UTF-8", p.Name)
		}
		size += len(p.Name) + len(p.Value)
		if size > metadataBytesMax {
			return ais.Errorf(ais.Invalid, "metadata: at most %d bytes in all", metadataBytesMax)
		}
	}
	return nil
}
