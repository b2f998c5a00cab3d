package sitelink

import (
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"hash/crc32"
	"io"
	"slices"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/siteorder"
	"github.com/ais/ais/mountpath/volume/format"
)

// The steps of a message.
const (
	stepOffer    = "offer"    // the record alone
	stepAsk      = "ask"      // the same, but the receiver changes nothing
	stepContent  = "content"  // the record and its bytes
	stepPart     = "part"     // the record and one of its parts
	stepComplete = "complete" // the record, after all parts
)

const headerMax = 2 * ais.MetadataMax

// header begins the body of a request, as JSON after its length. The bytes of a step follow, and their CRC32C.
type header struct {
	Step      string         `json:"step"`
	From      siteorder.Site `json:"from,string"`
	To        siteorder.Site `json:"to,string"`
	Kind      siteorder.Kind `json:"kind"`
	Meta      []byte         `json:"meta"` // as in a record; PartCount is set if the version travels in parts
	Size      int64          `json:"size,omitempty"`
	Part      *part          `json:"part,omitempty"`
	Parts     string         `json:"parts,omitempty"` // partsDigest, to complete a version
	Overwrite bool           `json:"overwrite,omitempty"`
	Latest    bool           `json:"latest,omitempty"`
	Covers    bool           `json:"covers,omitempty"`
	Policy    string         `json:"policy,omitempty"` // PolicyOf the sender
}

type part struct {
	Size int64  `json:"size"`
	Meta []byte `json:"meta"` // its number, ETag and checksum
}

// The results in a Reply.
const (
	Equal  = "equal"  // the receiver had the record
	Stored = "stored" // it has the record now
	Wanted = "wanted" // it lacks the record; after an offer it needs the bytes, or the versions that a marker covers
	Newer  = "newer"  // it keeps a later change
	Locked = "locked" // an object lock there forbids the change
)

// Reply answers a message.
type Reply struct {
	Result string `json:"result"`
	Parts  []int  `json:"parts,omitempty"` // that have arrived of a version that is wanted
}

func digestOf(text []byte) string {
	sum := sha256.Sum256(text)
	return hex.EncodeToString(sum[:])
}

func partsDigest(parts []ais.PartInfo) string {
	var text []byte
	for _, p := range parts {
		text = fmt.Appendf(text, "%d %d %s\n", p.Number, p.Size, p.ETag)
	}
	return digestOf(text)
}

func malformed(what string) error { return ais.Errorf(ais.Invalid, "malformed replica: %s", what) }

// readHeader reads the start of a body. digest is from the query, which the signature covers.
func readHeader(body io.Reader, digest string) (h header, m format.Meta, err error) {
	var length uint32
	if binary.Read(body, binary.BigEndian, &length) != nil || length > headerMax {
		return h, m, malformed("no header")
	}
	text := make([]byte, length)
	if _, err := io.ReadFull(body, text); err != nil || digestOf(text) != digest {
		return h, m, malformed("the header does not match its digest")
	}
	if err := json.Unmarshal(text, &h); err != nil {
		return h, m, malformed(err.Error())
	}
	if m, err = format.DecodeMeta(h.Meta); err != nil {
		return h, m, malformed(err.Error())
	}
	switch {
	case !slices.Contains([]string{stepOffer, stepAsk, stepContent, stepPart, stepComplete}, h.Step), (h.Step == stepPart) != (h.Part != nil):
		err = malformed("unknown step")
	case h.From == 0 || h.Size < 0 || h.Part != nil && h.Part.Size < 0 || m.PartCount > ais.PartsMax || !recordOf(&h, &m).Valid():
		err = malformed("impossible version")
	case !validAttributes(&m.Attributes):
		err = malformed("impossible attributes")
	}
	return h, m, err
}

func recordOf(h *header, m *format.Meta) siteorder.Record {
	return siteorder.Record{Kind: h.Kind, Version: m.Version, Created: m.Created, ModifiedUnix: m.ModifiedUnix}
}

// validAttributes refuses what no request of a client can store, and a read could not return.
func validAttributes(a *ais.Attributes) bool {
	headers := []string{a.ContentType, a.CacheControl, a.ContentDisposition, a.ContentEncoding, a.ContentLanguage, a.Expires, a.WebsiteRedirect, a.StorageClass}
	for _, p := range a.User {
		headers = append(headers, p.Name)
	}
	return !strings.ContainsAny(strings.Join(headers, ""), "\r\n") && a.Archive == nil && a.Checksum.Algorithm <= ais.ChecksumLast &&
		a.Retention.Mode <= ais.RetentionCompliance && siteorder.LineageOf(a).Valid()
}

// checked reads the bytes of a step.
type checked struct {
	from io.Reader
	sum  uint32
}

func (c *checked) Read(p []byte) (int, error) {
	n, err := c.from.Read(p)
	c.sum = crc32.Update(c.sum, crc32.MakeTable(crc32.Castagnoli), p[:n])
	return n, err
}

// verify reads the checksum that follows the bytes.
func (c *checked) verify() error {
	var want uint32
	if binary.Read(c.from, binary.BigEndian, &want) != nil || want != c.sum {
		return malformed("the bytes do not match their checksum")
	}
	return nil
}
