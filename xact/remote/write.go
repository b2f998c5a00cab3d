package remote

import (
	"context"
	"encoding/xml"
	"maps"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/checksum"
)

// Receipt is the answer to an upload.
type Receipt struct {
	ETag string

	header http.Header
}

func (r *Receipt) accept(reply *http.Response) error {
	r.header = reply.Header
	return acknowledged(&r.ETag)(reply)
}

func (b Bucket) put(ctx context.Context, key string, h http.Header, c Content) (receipt Receipt, err error) {
	err = b.call(ctx, request{Method: http.MethodPut, Key: key, Header: h, Content: c}, receipt.accept)
	return receipt, err
}

// Delete deletes the current object of a key, if there is one.
func (b Bucket) Delete(ctx context.Context, key string) error { return b.delete(ctx, key, nil, nil) }

// DeleteVersion deletes one version or delete marker, or does what Delete does if version is "".
func (b Bucket) DeleteVersion(ctx context.Context, key, version string) error {
	return b.delete(ctx, key, ofVersion(version), nil)
}

// DeleteIf is Delete with the value of an If-Match header, or "". It fails with NounChanged if that does not hold. A store
// without conditional deletes deletes the object, so the caller has to compare the ETag first.
func (b Bucket) DeleteIf(ctx context.Context, key, match string) error {
	if match != "" {
		if err := b.delete(ctx, key, nil, http.Header{"If-Match": {match}}); ais.NounOf(err) != NounUnsupported {
			return err
		}
	}
	return b.Delete(ctx, key)
}

func (b Bucket) delete(ctx context.Context, key string, query url.Values, header http.Header) error {
	if key == "" { // the request would delete the bucket
		return b.client.errorOf(refusal(), &failure{Code: "InvalidArgument", Message: "The key is empty."})
	}
	var status int
	err := b.call(ctx, request{Method: http.MethodDelete, Key: key, Query: query, Header: header}, func(reply *http.Response) error {
		status = reply.StatusCode
		return acknowledged(new(string))(reply)
	})
	if err == nil && status != http.StatusNoContent && len(query) == 0 { // an empty 200 may be from a load balancer
		if _, err = b.Stat(ctx, key, Read{}); err == nil {
			err = b.client.errorOf(failing("still has the object after its deletion"), &failure{status: status})
		}
	}
	if VerdictOf(err) != Absent {
		return err
	}
	return nil
}

// CreateUpload starts a multipart upload, and returns its id.
func (b Bucket) CreateUpload(ctx context.Context, key string, h http.Header) (string, error) {
	var result struct {
		ID string `xml:"UploadId"`
	}
	err := b.call(ctx, request{Method: http.MethodPost, Key: key, Query: url.Values{"uploads": {""}}, Header: h}, decode("Result", &result))
	return result.ID, err
}

// PutPart stores a part as it is, and verifies nothing; see SendPart. Parts are numbered from 1.
func (b Bucket) PutPart(ctx context.Context, key, upload string, number int, c Content) (receipt Receipt, err error) {
	query := url.Values{"uploadId": {upload}, "partNumber": {strconv.Itoa(number)}}
	err = b.call(ctx, request{Method: http.MethodPut, Key: key, Query: query, Content: c}, receipt.accept)
	return receipt, err
}

// Part is a part of a multipart upload.
type Part struct {
	Number   int `xml:"PartNumber"`
	ETag     string
	Size     int64
	Modified time.Time `xml:"LastModified"`
}

// Join makes an object of parts, under the conditions in a header, and returns its ETag.
func (b Bucket) Join(ctx context.Context, key, upload string, chosen []Part, conditions http.Header) (string, error) {
	receipt, err := b.complete(ctx, key, upload, chosen, conditions)
	return receipt.ETag, err
}

func (b Bucket) complete(ctx context.Context, key, upload string, chosen []Part, conditions http.Header) (receipt Receipt, err error) {
	type part struct {
		PartNumber int
		ETag       string
	}
	var parts struct {
		XMLName xml.Name `xml:"http://s3.amazonaws.com/doc/2006-03-01/ CompleteMultipartUpload"`
		Part    []part
	}
	for _, p := range chosen {
		parts.Part = append(parts.Part, part{p.Number, `"` + p.ETag + `"`})
	}
	header := http.Header{"Content-Type": {"application/xml"}}
	maps.Copy(header, conditions)
	var result struct{ ETag, ChecksumCRC64NVME string }
	r := request{Method: http.MethodPost, Key: key, Query: url.Values{"uploadId": {upload}}, Content: document(parts), Header: header}
	err = b.call(ctx, r, func(reply *http.Response) error {
		receipt.header = reply.Header
		return decode("Result", &result)(reply)
	})
	if err != nil {
		return receipt, err
	}
	receipt.ETag = unquote(result.ETag)
	receipt.header.Set("ETag", result.ETag) // as the reply to a PUT has them
	receipt.header.Set(checksum.Header(ais.ChecksumCRC64NVME), result.ChecksumCRC64NVME)
	return receipt, nil
}

// Abort ends a multipart upload, if it exists.
func (b Bucket) Abort(ctx context.Context, key, upload string) error {
	return b.delete(ctx, key, url.Values{"uploadId": {upload}}, nil)
}
