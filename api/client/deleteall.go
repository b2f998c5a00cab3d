package client

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/binary"
	"encoding/xml"
	"hash/crc32"
	"net/http"
	"net/url"
	"strings"
	"unicode/utf8"

	"github.com/ais/ais"
)

// DeleteAllMax is the most deletions in one call of DeleteAll.
const DeleteAllMax = 1000

// Deletion names an object, or one version of it.
type Deletion struct {
	Name    string `xml:"Key"`
	Version string `xml:"VersionId,omitempty"` // "" is the current one
}

// DeleteAll deletes objects of one bucket with one request of the S3 API, in any order, and reports which it has deleted.
// Pass the others to Delete: it returns the reason for a refusal, and it takes the keys that this request cannot name.
//
// After an error of kind Unavailable or Internal, any of them may have been deleted. DeleteAll does not try again, because
// in a versioned bucket that would add second delete markers.
func (c *Client) DeleteAll(ctx context.Context, bucket string, all []Deletion) (deleted map[Deletion]bool, err error) {
	var request struct {
		XMLName xml.Name   `xml:"Delete"`
		Objects []Deletion `xml:"Object"`
		Quiet   bool
	}
	request.Quiet = true
	deleted = map[Deletion]bool{}
	for _, d := range all {
		if fitsDocument(d.Name) {
			request.Objects = append(request.Objects, d)
			deleted[d] = true
		}
	}
	if len(deleted) == 0 {
		return deleted, nil
	}
	k, err := c.deleteCall(ctx, bucket, request)
	if err != nil {
		return nil, err
	}
	var reply struct {
		XMLName xml.Name   `xml:"DeleteResult"`
		Refused []Deletion `xml:"Error"`
	}
	if err := c.xml(ctx, k, &reply); err != nil {
		return nil, err
	}
	asked := len(deleted)
	for _, d := range reply.Refused {
		delete(deleted, d)
	}
	if len(deleted)+len(reply.Refused) > asked {
		return nil, ais.Errorf(ais.Internal, "the reply to a deletion refuses a key that was not in the request")
	}
	return deleted, nil
}

// fitsDocument reports whether an S3 document can name a key. XML lacks most control characters, and in a bucket with
// trim_slashes the S3 API takes /a for a.
func fitsDocument(key string) bool {
	notXML := func(r rune) bool { return r < ' ' || r == 0xfffe || r == 0xffff }
	return !strings.HasPrefix(key, "/") && utf8.ValidString(key) && !strings.ContainsFunc(key, notXML)
}

func (c *Client) deleteCall(ctx context.Context, bucket string, request any) (*call, error) {
	if err := ais.CheckReadableName(bucket); err != nil {
		return nil, err
	}
	document, err := xml.Marshal(request)
	if err != nil {
		return nil, ais.Errorf(ais.Invalid, "encode the deletions: %w", err)
	}
	signer, err := c.s3Signer(ctx)
	if err != nil {
		return nil, err
	}
	sum := binary.BigEndian.AppendUint32(nil, crc32.ChecksumIEEE(document))
	return &call{method: http.MethodPost, path: "/" + url.PathEscape(bucket), query: url.Values{"delete": {""}}, s3: signer,
		header: http.Header{"X-Amz-Checksum-Crc32": {base64.StdEncoding.EncodeToString(sum)}},
		body:   bytes.NewBuffer(document), // which cannot be rewound, and so is sent once
		size:   int64(len(document))}, nil
}
