package client

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/ais/ais"
)

const (
	// copyWholeMax is the most that one request copies by choice. Load balancers end requests that stay silent for long.
	copyWholeMax = 1 << 30
	copyPartMin  = 256 << 20 // bytes of a part whose size the client chooses
	copyWorkers  = 4         // parts in flight
	abortWithin  = 10 * time.Second
)

// copyPartSize returns the part size with which to copy an object, or 0 for a single request. A multipart source keeps
// its part size, and with it its ETag.
func copyPartSize(d *Details) int64 {
	switch {
	case d.PartSize > 0 && divideUp(d.Size, d.PartSize) == int64(d.Parts):
		return d.PartSize
	case d.Size <= copyWholeMax:
		return 0
	}
	return max(copyPartMin, divideUp(d.Size, ais.PartsMax))
}

func divideUp(a, b int64) int64 { return (a + b - 1) / b }

// begin creates a multipart upload with the attributes of the source and returns its id.
func (p *copying) begin(ctx context.Context) (string, error) {
	k, err := p.client.s3Call(ctx, http.MethodPost, p.toBucket, p.toName, "")
	if err != nil {
		return "", err
	}
	if p.source.header.Get("X-Amz-Missing-Meta") != "" {
		return "", ais.Errorf(ais.Invalid, "the source has user metadata that an S3 header cannot carry")
	}
	k.query.Set("uploads", "")
	p.keepStorage(k.header)
	for name, value := range p.source.Headers {
		k.header.Set(name, value)
	}
	for name, values := range p.source.header {
		if strings.HasPrefix(name, s3MetadataPrefix) {
			k.header[name] = values
		}
	}
	if !p.NoTags { // TagCount is also 0 for a caller who may not see the tags
		tags, err := p.client.Tags(ctx, p.fromBucket, p.fromName, p.Version)
		if err != nil {
			return "", fmt.Errorf("read the tags of the source: %w", err)
		}
		encoded := url.Values{}
		for name, value := range tags {
			encoded.Set(name, value)
		}
		if len(tags) > 0 {
			k.header.Set("X-Amz-Tagging", encoded.Encode())
		}
	}
	var reply struct {
		ID string `xml:"UploadId"`
	}
	err = p.client.xml(ctx, k, &reply)
	return reply.ID, err
}

// inParts copies the source into an upload and completes it. After a failure it aborts the upload.
func (p *copying) inParts(ctx context.Context, upload string, partSize int64) (tag ais.ETag, err error) {
	parts, err := p.copyParts(ctx, upload, partSize)
	if err == nil {
		tag, err = p.complete(ctx, upload, parts)
	}
	if err != nil {
		if failed := p.abort(ctx, upload); failed != nil && !ais.IsKind(failed, ais.NotFound) {
			err = fmt.Errorf("%w (multipart upload %s remains, because aborting it failed: %w)", err, upload, failed)
		}
	}
	return tag, err
}

func (p *copying) copyParts(ctx context.Context, upload string, partSize int64) ([]ais.ETag, error) {
	parts := make([]ais.ETag, divideUp(p.source.Size, partSize))
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	var progress sync.Mutex
	var workers sync.WaitGroup
	for first := range copyWorkers {
		workers.Go(func() {
			for i := first; i < len(parts); i += copyWorkers {
				offset := int64(i) * partSize
				size := min(partSize, p.source.Size-offset)
				var err error
				if parts[i], err = p.copyPart(ctx, upload, i+1, offset, size); err != nil {
					cancel(err)
					return
				}
				progress.Lock()
				p.advance(size)
				progress.Unlock()
			}
		})
	}
	workers.Wait()
	return parts, context.Cause(ctx)
}

func (p *copying) copyPart(ctx context.Context, upload string, number int, offset, size int64) (ais.ETag, error) {
	k, err := p.copyCall(ctx)
	if err != nil {
		return ais.ETag{}, err
	}
	k.query = url.Values{"uploadId": {upload}, "partNumber": {strconv.Itoa(number)}}
	k.header.Set("X-Amz-Copy-Source-Range", byteRange(offset, size))
	return p.etagOf(ctx, k)
}

func (p *copying) complete(ctx context.Context, upload string, parts []ais.ETag) (ais.ETag, error) {
	k, err := p.client.s3Call(ctx, http.MethodPost, p.toBucket, p.toName, "")
	if err != nil {
		return ais.ETag{}, err
	}
	document := []byte("<CompleteMultipartUpload>")
	for i, tag := range parts {
		document = fmt.Appendf(document, `<Part><PartNumber>%d</PartNumber><ETag>"%s"</ETag></Part>`, i+1, tag)
	}
	document = append(document, "</CompleteMultipartUpload>"...)
	k.query.Set("uploadId", upload)
	k.body, k.size = bytes.NewReader(document), int64(len(document))
	return p.etagOf(ctx, k)
}

// abort also runs after ctx is canceled.
func (p *copying) abort(ctx context.Context, upload string) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), abortWithin)
	defer cancel()
	k, err := p.client.s3Call(ctx, http.MethodDelete, p.toBucket, p.toName, "")
	if err != nil {
		return err
	}
	k.query.Set("uploadId", upload)
	return p.client.xml(ctx, k, nil)
}
