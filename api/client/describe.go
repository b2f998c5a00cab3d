package client

import (
	"context"
	"mime"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/ais/ais"
)

// Encryption is how an object is encrypted at rest. The empty string means not at all.
type Encryption string

// The encryption methods, by their S3 names.
const (
	SSES3  Encryption = "SSE-S3"  // by a key of the cluster
	SSEKMS Encryption = "SSE-KMS" // by a named key of the cluster
	SSEC   Encryption = "SSE-C"   // by a key that the writer supplied; this client cannot read or copy such objects
)

// Details describes an object more fully than Stat does. Of an SSE-C object only Object and Encryption are known.
// TagCount and the lock are zero unless the caller has the permissions to read them.
type Details struct {
	Object
	StorageClass string
	Encryption   Encryption
	KeyID        string // with SSE-KMS
	Checksum     string // of the whole content, as "CRC64NVME:base64"; empty if none is stored
	Parts        int    // 0 unless a multipart upload wrote the object
	PartSize     int64  // bytes of the first part
	TagCount     int
	LockMode     string // "GOVERNANCE" or "COMPLIANCE"
	RetainUntil  time.Time
	LegalHold    bool

	header http.Header // of the S3 reply
}

const (
	s3MetadataPrefix = "X-Amz-Meta-"
	s3Encryption     = "X-Amz-Server-Side-Encryption"
	s3KeyID          = s3Encryption + "-Aws-Kms-Key-Id"
	s3StorageClass   = "X-Amz-Storage-Class"
	s3Version        = "X-Amz-Version-Id"
)

// Describe returns the details of an object; version "" is the current one.
func (c *Client) Describe(ctx context.Context, bucket, name, version string) (*Details, error) {
	k, err := c.s3Call(ctx, http.MethodHead, bucket, name, version)
	if err != nil {
		return nil, err
	}
	k.header.Set("X-Amz-Checksum-Mode", "ENABLED")
	resp, err := c.do(ctx, k)
	if ais.IsKind(err, ais.Invalid) { // of a stored object, S3 refuses only the SSE-C one without its key
		if o, err := c.Stat(ctx, bucket, name, version); err == nil {
			return &Details{Object: *o, Encryption: SSEC}, nil
		}
	}
	if err != nil {
		return nil, headFailure(ctx, c, k, err)
	}
	d := detailsOf(name, resp)
	if d.Parts > 0 {
		k.query.Set("partNumber", "1")
		setCondition(k.header, d.ETag, "")
		if resp, err = c.do(ctx, k); ais.IsKind(err, ais.Invalid) { // part numbers need not start at 1
			return d, nil
		} else if err != nil {
			return nil, err
		}
		d.PartSize = resp.ContentLength
	}
	return d, nil
}

// headFailure finds out why a HEAD was refused. Its reply has no body, so the request is repeated as a GET.
func headFailure(ctx context.Context, c *Client, head *call, err error) error {
	kind := ais.KindOf(err)
	if kind != ais.NotFound && kind != ais.Denied && kind != ais.Invalid {
		return err
	}
	get := *head
	get.method, get.header = http.MethodGet, http.Header{"Range": {"bytes=0-0"}}
	if _, cause := c.do(ctx, &get); cause != nil {
		return cause
	}
	return err
}

func detailsOf(name string, resp *http.Response) *Details {
	h := resp.Header
	d := &Details{Object: *objectOf(name, resp), StorageClass: h.Get(s3StorageClass), KeyID: h.Get(s3KeyID),
		LockMode: h.Get("X-Amz-Object-Lock-Mode"), LegalHold: h.Get("X-Amz-Object-Lock-Legal-Hold") == "ON", header: h}
	d.Version = h.Get(s3Version)
	d.TagCount, _ = strconv.Atoi(h.Get("X-Amz-Tagging-Count"))
	d.RetainUntil, _ = time.Parse(time.RFC3339, h.Get("X-Amz-Object-Lock-Retain-Until-Date"))
	if tag, ok := ais.ParseETag(d.ETag); ok {
		d.Parts = int(tag.Parts)
	}
	switch h.Get(s3Encryption) {
	case "AES256":
		d.Encryption = SSES3
	case "aws:kms":
		d.Encryption = SSEKMS
	}
	for field, values := range h {
		if key, ok := strings.CutPrefix(field, s3MetadataPrefix); ok {
			value, err := new(mime.WordDecoder).DecodeHeader(values[0])
			if err != nil {
				value = values[0]
			}
			d.Metadata[strings.ToLower(key)] = value
		}
		algorithm, ok := strings.CutPrefix(field, "X-Amz-Checksum-")
		if ok && algorithm != "Type" && h.Get("X-Amz-Checksum-Type") == "FULL_OBJECT" {
			d.Checksum = strings.ToUpper(algorithm) + ":" + values[0]
		}
	}
	return d
}

// Tags returns the tags of an object; version "" is the current one.
func (c *Client) Tags(ctx context.Context, bucket, name, version string) (map[string]string, error) {
	k, err := c.s3Call(ctx, http.MethodGet, bucket, name, version)
	if err != nil {
		return nil, err
	}
	k.query.Set("tagging", "")
	var reply struct {
		Tags []struct{ Key, Value string } `xml:"TagSet>Tag"`
	}
	if err := c.xml(ctx, k, &reply); err != nil {
		return nil, err
	}
	tags := make(map[string]string, len(reply.Tags))
	for _, t := range reply.Tags {
		tags[t.Key] = t.Value
	}
	return tags, nil
}
