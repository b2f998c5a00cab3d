package gate

import (
	"net/http"

	"github.com/ais/ais"
)

// CreateUpload starts a multipart upload. The front end encrypts the parts and must set a.Encryption if the bucket has
// default encryption.
func (c *Caller) CreateUpload(b *ais.Bucket, key string, a ais.Attributes) (*ais.Upload, error) {
	if err := c.asPartial(func() error { return c.AllowNew(b, key, &a) }); err != nil {
		return nil, err
	}
	probe := ais.PutRequest{Bucket: b, Body: http.NoBody}
	if err := c.Admit(&probe, &a); err != nil {
		return nil, err
	}
	if probe.Body != http.NoBody {
		return nil, ais.Errorf(ais.Internal, "bucket %q accepts only encrypted uploads", b.Name)
	}
	return c.gate.config.Parts.CreateUpload(c.ctx, b, key, a)
}

// Upload returns an open upload to a caller who may perform an action on it.
func (c *Caller) Upload(action string, on Resource) (*ais.Upload, error) {
	if err := c.allowPartial(action, on); err != nil {
		return nil, err
	}
	page, err := c.gate.config.Parts.ListParts(c.ctx, on.Bucket, on.Key, on.Upload, 0, 0)
	if err != nil {
		return nil, err
	}
	return &page.Upload, nil
}

func (c *Caller) allowPartial(action string, on Resource) error {
	return c.asPartial(func() error { return c.Allow(action, on) })
}

// PutPart stores a part.
func (c *Caller) PutPart(r *ais.PartRequest) (ais.PartInfo, error) {
	if err := c.allowPartial(PutObject, Resource{Bucket: r.Bucket, Key: r.Name, Upload: r.Upload}); err != nil {
		return ais.PartInfo{}, err
	}
	return c.gate.config.Parts.PutPart(c.ctx, r)
}

// Complete joins parts into an object.
func (c *Caller) Complete(r *ais.CompleteRequest) (*ais.Object, error) {
	on := Resource{Bucket: r.Bucket, Key: r.Name, Upload: r.Upload}
	if err := c.underCondition(&r.Condition, func() error { return c.Allow(PutObject, on) }); err != nil {
		return nil, err
	}
	if err := c.allowCompare(Resource{Bucket: r.Bucket, Key: r.Name}, &r.Condition); err != nil {
		return nil, err
	}
	o, err := c.gate.config.Parts.Complete(c.changeContext(r.Bucket), r)
	if ais.NounOf(err) == ais.NounObject {
		err = c.missing(r.Bucket, r.Name, err)
	}
	return o, err
}

// PartsToComplete returns all parts of an upload to a caller who may complete it, for a protocol whose clients do not
// keep the ETags of their parts.
func (c *Caller) PartsToComplete(on Resource) (*ais.PartPage, error) {
	if err := c.allowPartial(PutObject, on); err != nil {
		return nil, err
	}
	return c.gate.config.Parts.ListParts(c.ctx, on.Bucket, on.Key, on.Upload, 0, ais.PartsMax)
}

// CompleteByPut ends an upload whose content the caller has just stored with Put. Like Complete, it needs no permission to abort.
func (c *Caller) CompleteByPut(on Resource) error {
	if err := c.allowPartial(PutObject, on); err != nil {
		return err
	}
	return c.gate.config.Uploads.Abort(c.ctx, on.Bucket, on.Key, on.Upload)
}

// Abort discards an upload.
func (c *Caller) Abort(on Resource) error {
	if err := c.Allow(abortUpload, on); err != nil {
		return err
	}
	return c.gate.config.Uploads.Abort(c.ctx, on.Bucket, on.Key, on.Upload)
}

// ListParts returns a page of an upload's parts.
func (c *Caller) ListParts(on Resource, after, limit int) (*ais.PartPage, error) {
	if err := c.Allow("s3:ListMultipartUploadParts", on); err != nil {
		return nil, err
	}
	return c.gate.config.Parts.ListParts(c.ctx, on.Bucket, on.Key, on.Upload, after, limit)
}

// ListUploads returns a page of open uploads.
func (c *Caller) ListUploads(r *ais.UploadListRequest) (*ais.UploadPage, error) {
	if err := c.Allow("s3:ListBucketMultipartUploads", Resource{Bucket: r.Bucket}); err != nil {
		return nil, err
	}
	return c.listUploadPage(r)
}
