package cloudtest

import (
	"bufio"
	"bytes"
	"crypto/rand"
	"encoding/xml"
	"fmt"
	"io"
	"maps"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/checksum"
)

// upload is an unfinished multipart upload. Cloud.mu guards its parts.
type upload struct {
	object *object
	parts  map[int]blob
}

// receive reads the body of a PUT, and compares the digests that it carries.
func (c *call) receive() (blob, *refusal) {
	h := c.r.Header
	stated, trailer := h.Get("Content-Md5"), ""
	switch {
	case c.r.ContentLength < 0:
		return blob{}, refuse(http.StatusLengthRequired, "MissingContentLength", "The length is missing.")
	case h.Get("X-Amz-Trailer") != "" && !c.dialect.CRC64:
		return blob{}, refuse(http.StatusForbidden, "SignatureDoesNotMatch", "The payload is not known.")
	case c.dialect.Retention && stated+h.Get("X-Amz-Trailer") == "":
		return blob{}, refuse(http.StatusBadRequest, "InvalidRequest", "Content-MD5 OR x-amz-checksum- HTTP header is required with Object Lock.")
	}
	data := make([]byte, c.r.ContentLength)
	_, err := io.ReadFull(c.r.Body, data)
	if err == nil && h.Get("X-Amz-Trailer") != "" {
		data, trailer, err = unchunk(data, h)
	}
	if err != nil {
		return blob{}, refuse(http.StatusBadRequest, "IncompleteBody", err.Error())
	}
	if len(data) > 0 && c.DamagesUploads.Load() > 0 && c.DamagesUploads.Add(-1) >= 0 {
		data[0]++
	}
	b := c.dialect.newBlob(data)
	wrong := stated != "" && stated != checksum.Encode(b.md5[:]) || trailer != "" && trailer != "x-amz-checksum-crc64nvme:"+b.crc64
	if wrong && !c.IgnoresDigests.Load() {
		return blob{}, refuse(http.StatusBadRequest, "BadDigest", "The digest does not match.")
	}
	return b, nil
}

// unchunk decodes aws-chunked, and removes it from the header.
func unchunk(encoded []byte, h http.Header) (data []byte, trailer string, _ error) {
	r := bufio.NewReader(bytes.NewReader(encoded))
	for {
		var size int
		if _, err := fmt.Fscanf(r, "%x\r\n", &size); err != nil {
			return nil, "", err
		}
		if size == 0 {
			break
		}
		chunk := make([]byte, size+2)
		if _, err := io.ReadFull(r, chunk); err != nil {
			return nil, "", err
		}
		data = append(data, bytes.TrimSuffix(chunk, []byte("\r\n"))...)
	}
	rest, _ := io.ReadAll(r) // it is in memory
	trailer, ended := strings.CutSuffix(string(rest), "\r\n\r\n")
	others, declared := strings.CutSuffix(h.Get("Content-Encoding"), "aws-chunked")
	if !ended || !declared || trailer == "" || strconv.Itoa(len(data)) != h.Get("X-Amz-Decoded-Content-Length") {
		return nil, "", fmt.Errorf("malformed chunks with the trailer %q", rest)
	}
	h.Del("Content-Encoding")
	if others != "" {
		h.Set("Content-Encoding", strings.TrimSuffix(others, ","))
	}
	return data, trailer, nil
}

func (c *call) aboutUpload() *refusal {
	if c.has("uploads") {
		return c.createUpload()
	}
	id := c.r.URL.Query().Get("uploadId")
	c.mu.Lock()
	u := c.uploads[id]
	var parts map[int]blob
	if u != nil {
		parts = maps.Clone(u.parts)
	}
	c.mu.Unlock()
	switch {
	case u == nil:
		return refuse(http.StatusNotFound, "NoSuchUpload", "There is no such upload.")
	case c.r.Method == http.MethodPut:
		return c.putPart(u)
	case c.r.Method == http.MethodGet:
		return c.listParts(parts)
	case c.r.Method == http.MethodDelete:
		c.w.WriteHeader(http.StatusNoContent)
	default:
		if why := c.complete(*u.object, parts); why != nil {
			return why
		}
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.uploads, id)
	return nil
}

func (c *call) createUpload() *refusal {
	o, why := c.newObject()
	if why != nil {
		return why
	}
	id := rand.Text()
	c.mu.Lock()
	defer c.mu.Unlock()
	c.uploads[id] = &upload{object: o, parts: map[int]blob{}}
	return c.reply("<InitiateMultipartUploadResult><UploadId>%s</UploadId></InitiateMultipartUploadResult>", id)
}

func (c *call) putPart(u *upload) *refusal {
	part, why := c.receive()
	if why != nil {
		return why
	}
	number, _ := strconv.Atoi(c.r.URL.Query().Get("partNumber"))
	c.mu.Lock()
	defer c.mu.Unlock()
	u.parts[number] = part
	c.dialect.describe(c.w.Header(), &part, c.r.Header.Get("X-Amz-Trailer") != "")
	return nil
}

func (c *call) listParts(parts map[int]blob) *refusal {
	var text strings.Builder
	for _, number := range slices.Sorted(maps.Keys(parts)) {
		fmt.Fprintf(&text, `<Part><PartNumber>%d</PartNumber><ETag>"%s"</ETag><Size>%d</Size></Part>`, number, parts[number].etag, len(parts[number].data))
	}
	return c.reply("<ListPartsResult>%s</ListPartsResult>", &text)
}

func (c *call) complete(o object, stored map[int]blob) *refusal {
	var doc struct {
		Part []struct {
			PartNumber int
			ETag       string
		}
	}
	if err := xml.NewDecoder(c.r.Body).Decode(&doc); err != nil || len(doc.Part) == 0 {
		return refuse(http.StatusBadRequest, "MalformedXML", "There are no parts.")
	}
	var parts []blob
	for i, named := range doc.Part {
		part, last := stored[named.PartNumber], i == len(doc.Part)-1
		parts = append(parts, part)
		o.parts = append(o.parts, len(part.data))
		switch size := len(part.data); {
		case part.etag != strings.Trim(named.ETag, `"`):
			return refuse(http.StatusBadRequest, "InvalidPart", "A part is missing.")
		case size < ais.PartMin && !last:
			return refuse(http.StatusBadRequest, "EntityTooSmall", "A part is too small.")
		case c.dialect.Cloudflare && (size > o.parts[0] || size < o.parts[0] && !last):
			return refuse(http.StatusBadRequest, "InvalidPart", "The parts differ in size.")
		}
	}
	o.blob = c.dialect.join(parts)
	if why := c.store(&o); why != nil {
		return why
	}
	crc := c.w.Header().Get("X-Amz-Checksum-Crc64nvme")
	for _, name := range []string{"ETag", "X-Amz-Checksum-Crc64nvme", "X-Amz-Checksum-Type"} { // a completion has them in its document
		c.w.Header().Del(name)
	}
	return c.reply(`<CompleteMultipartUploadResult><Bucket>%s</Bucket><ETag>"%s"</ETag><ChecksumCRC64NVME>%s</ChecksumCRC64NVME></CompleteMultipartUploadResult>`,
		c.bucket, o.etag, crc)
}
