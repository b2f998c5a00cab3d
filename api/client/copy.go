package client

import (
	"context"
	"net/http"
	"net/url"

	"github.com/ais/ais"
)

// CopyOptions adjusts a copy.
type CopyOptions struct {
	Version string // of the source; "" is the current one
	NoTags  bool   // leave the tags behind, so that no permission on tags is needed
	// Progress is called with the bytes copied so far and the size of the source. Calls do not overlap.
	Progress func(done, total int64)
}

// CopyResult describes a finished copy.
type CopyResult struct {
	ETag       string
	SourceETag string // pass it to DeleteIfMatch to complete a move
}

// Copy copies an object of any size within the cluster; no data passes through the client. The copy keeps the headers,
// user metadata, tags, storage class, encryption method and key id of the source. An unencrypted source gets the default
// encryption of the destination bucket. ACLs, retention, legal holds and the KMS context are not copied.
//
// If the source is overwritten during the copy, Copy fails with kind Precondition and writes nothing.
func (c *Client) Copy(ctx context.Context, fromBucket, fromName, toBucket, toName string, o *CopyOptions) (*CopyResult, error) {
	p := &copying{client: c, fromBucket: fromBucket, fromName: fromName, toBucket: toBucket, toName: toName}
	if o != nil {
		p.CopyOptions = *o
	}
	var err error
	if p.source, err = c.Describe(ctx, fromBucket, fromName, p.Version); err != nil {
		return nil, err
	}
	if p.source.Encryption == SSEC {
		return nil, ais.Errorf(ais.Denied, "the object is encrypted with a customer key (SSE-C)")
	}
	p.advance(0)
	tag, err := p.run(ctx)
	if err != nil {
		return nil, err
	}
	return &CopyResult{ETag: tag.String(), SourceETag: p.source.ETag}, nil
}

// DeleteIfMatch deletes an object if it still has an ETag. It fails with kind Precondition if the object has been
// replaced, and with kind NotFound if it is gone.
func (c *Client) DeleteIfMatch(ctx context.Context, bucket, name, etag string) error {
	if _, ok := ais.ParseETag(etag); !ok {
		return ais.Errorf(ais.Invalid, "%q is not an ETag", etag)
	}
	k := &call{method: http.MethodDelete, path: objectPath(bucket, name), header: http.Header{}}
	setCondition(k.header, etag, "")
	_, err := c.do(ctx, k)
	return err
}

// copying is one Copy in progress.
type copying struct {
	CopyOptions
	client               *Client
	fromBucket, fromName string
	toBucket, toName     string
	source               *Details
	done                 int64 // bytes
}

func (p *copying) run(ctx context.Context) (ais.ETag, error) {
	partSize := copyPartSize(p.source)
	if partSize == 0 {
		return p.whole(ctx)
	}
	upload, err := p.begin(ctx)
	switch {
	case err == nil:
		return p.inParts(ctx, upload, partSize)
	case p.source.Size <= ais.PartMax && (ais.IsKind(err, ais.Denied) || ais.IsKind(err, ais.Invalid)):
		// A single request carries the attributes over on the server, and needs no permission on tags if there are none.
		return p.whole(ctx)
	}
	return ais.ETag{}, err
}

// whole copies in one request.
func (p *copying) whole(ctx context.Context) (ais.ETag, error) {
	k, err := p.copyCall(ctx)
	if err != nil {
		return ais.ETag{}, err
	}
	p.keepStorage(k.header)
	if p.NoTags {
		k.header.Set("X-Amz-Tagging-Directive", "REPLACE")
	}
	if p.fromBucket == p.toBucket && p.fromName == p.toName { // S3 refuses a copy onto itself that asks for no change
		k.header.Set("X-Amz-Checksum-Algorithm", "CRC64NVME")
	}
	tag, err := p.etagOf(ctx, k)
	if err == nil {
		p.advance(p.source.Size)
	}
	return tag, err
}

// copyCall prepares a PUT to the destination that reads the source, provided that the source is unchanged.
func (p *copying) copyCall(ctx context.Context) (*call, error) {
	k, err := p.client.s3Call(ctx, http.MethodPut, p.toBucket, p.toName, "")
	if err != nil {
		return nil, err
	}
	source := s3Path(p.fromBucket, p.fromName)
	if p.Version != "" {
		source += "?versionId=" + url.QueryEscape(p.Version)
	}
	k.header.Set("X-Amz-Copy-Source", source)
	k.header.Set("X-Amz-Copy-Source-If-Match", `"`+p.source.ETag+`"`)
	return k, nil
}

// keepStorage requests the attributes that S3 never takes from the source of a copy.
func (p *copying) keepStorage(h http.Header) {
	for _, name := range [...]string{s3Encryption, s3KeyID, s3Encryption + "-Bucket-Key-Enabled", "X-Amz-Website-Redirect-Location"} {
		if v := p.source.header.Get(name); v != "" {
			h.Set(name, v)
		}
	}
	if class := p.source.StorageClass; class != "" && class != "STANDARD" && class != "GLACIER" && class != "DEEP_ARCHIVE" { // a copy is not archived
		h.Set(s3StorageClass, class)
	}
}

// etagOf sends a call that writes, and returns the ETag in its reply. A reply without one is not a success.
func (p *copying) etagOf(ctx context.Context, k *call) (ais.ETag, error) {
	var reply struct{ ETag string }
	if err := p.client.xml(ctx, k, &reply); err != nil {
		return ais.ETag{}, err
	}
	tag, ok := ais.ParseETag(reply.ETag)
	if !ok {
		return tag, ais.Errorf(ais.Unavailable, "the reply to the copy request has no ETag")
	}
	return tag, nil
}

func (p *copying) advance(n int64) {
	if p.done += n; p.Progress != nil {
		p.Progress(p.done, p.source.Size)
	}
}
