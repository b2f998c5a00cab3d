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
)

// Put stores an object, and returns its ETag.
func (b Bucket) Put(ctx context.Context, key string, h http.Header, c Content) (etag string, err error) {
	receipt, err := b.Send(ctx, key, h, c)
	return receipt.ETag, err
}

// Receipt is the answer to an upload.
type Receipt struct {
	ETag      string
	Encrypted bool // so the ETag need not be the MD5
}

func (r *Receipt) accept(reply *http.Response) error {
	r.Encrypted = Encrypted(reply.Header)
	return acknowledged(&r.ETag)(reply)
}

// Send is Put with the whole answer.
func (b Bucket) Send(ctx context.Context, key string, h http.Header, c Content) (receipt Receipt, err error) {
	err = b.call(ctx, request{Method: http.MethodPut, Key: key, Header: h, Content: c}, receipt.accept)
	return receipt, err
}

// Delete deletes the current object of a key, if there is one.
func (b Bucket) Delete(ctx context.Context, key string) error { return b.delete(ctx, key, nil, nil) }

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

// PutPart stores a part, and returns its ETag. Parts are numbered from 1.
func (b Bucket) PutPart(ctx context.Context, key, upload string, number int, c Content) (etag string, err error) {
	receipt, err := b.SendPart(ctx, key, upload, number, c)
	return receipt.ETag, err
}

// SendPart is PutPart with the whole answer.
func (b Bucket) SendPart(ctx context.Context, key, upload string, number int, c Content) (receipt Receipt, err error) {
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

// Complete makes an object of the parts with these ETags, and returns its ETag.
func (b Bucket) Complete(ctx context.Context, key, upload string, etags []string) (string, error) {
	parts := make([]Part, len(etags))
	for i, etag := range etags {
		parts[i] = Part{Number: i + 1, ETag: etag}
	}
	return b.Join(ctx, key, upload, parts, nil)
}

// Join is Complete for parts with any numbers, under the conditions in a header.
func (b Bucket) Join(ctx context.Context, key, upload string, chosen []Part, conditions http.Header) (string, error) {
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
	var result struct{ ETag string }
	err := b.call(ctx, request{Method: http.MethodPost, Key: key, Query: url.Values{"uploadId": {upload}}, Content: document(parts),
		Header: header}, decode("Result", &result))
	return unquote(result.ETag), err
}

// Abort ends a multipart upload, if it exists.
func (b Bucket) Abort(ctx context.Context, key, upload string) error {
	return b.delete(ctx, key, url.Values{"uploadId": {upload}}, nil)
}
