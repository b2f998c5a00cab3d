package gate

import "github.com/ais/ais"

// Open opens an object for an action that reads it. The caller closes the reader.
func (c *Caller) Open(action string, on Resource) (r ais.ObjectReader, err error) {
	if action == getAttributes { // the ETag and the checksums disclose the content
		if err := c.Allow(GetObject, on); err != nil {
			return nil, err
		}
	}
	if err := c.Allow(action, on); err != nil {
		return nil, err
	}
	if err := c.refresh(on); err != nil {
		return nil, err
	}
	r, err = c.open(on)
	if err != nil {
		return nil, c.missing(on.Bucket, on.Key, err)
	}
	if c.usedObject {
		if err := c.confirm(action, on, r.Object()); err != nil {
			_ = r.Close() // nothing was read
			return nil, err
		}
	}
	return r, nil
}

// Stat is Open without the content.
func (c *Caller) Stat(action string, on Resource) (*ais.Object, error) {
	if err := c.Allow(action, on); err != nil {
		return nil, err
	}
	if on.Latest && on.Bucket.Cached() {
		if err := c.refresh(on); err != nil {
			return nil, err
		}
		c.object = lookup{}
		if err := c.Allow(action, on); err != nil { // for the object as it is now
			return nil, err
		}
	}
	if seen := c.object; c.usedObject {
		return seen.found, c.missing(on.Bucket, on.Key, seen.err)
	}
	o, err := c.stat(on)
	return o, c.missing(on.Bucket, on.Key, err)
}

// AllowDetail authorizes passing on the tags, retention or legal hold of an object that Open or Stat returned. Each needs
// its own permission besides the one to read the object.
func (c *Caller) AllowDetail(action string, on Resource, o *ais.Object) error {
	return c.confirm(action, on, o)
}

func (c *Caller) open(on Resource) (r ais.ObjectReader, err error) {
	if on.Remote {
		r, err = c.gate.config.Source(c.ctx, on.Bucket, on.Key, on.stored())
	} else {
		r, err = c.gate.config.Objects.Open(c.ctx, on.Bucket, on.Key, on.stored())
	}
	if err != nil {
		return nil, err
	}
	if err := on.checkFound(r.Object()); err != nil {
		_ = r.Close() // nothing was read
		return nil, err
	}
	return r, nil
}

func (c *Caller) stat(on Resource) (*ais.Object, error) {
	if !on.Remote {
		o, err := c.gate.config.Objects.Stat(c.ctx, on.Bucket, on.Key, on.stored())
		if err == nil {
			err = on.checkFound(o)
		}
		if err != nil {
			return nil, err
		}
		return o, nil
	}
	r, err := c.open(on)
	if err != nil {
		return nil, err
	}
	o := *r.Object()
	return &o, r.Close()
}

// List returns a page of objects or versions.
func (c *Caller) List(r *ais.ListRequest) (*ais.ListPage, error) {
	action := ListBucket
	if r.Versions {
		action = "s3:ListBucketVersions"
	}
	if err := c.Allow(action, Resource{Bucket: r.Bucket}); err != nil {
		return nil, err
	}
	if r.Bucket.At != nil {
		return c.listSnapshot(*r)
	}
	r.Partial = r.CopiesOnly && r.Bucket.Cached() // the others cannot be served
	if r.Tags != nil && !r.Tags.OfArchive() {
		return c.listTagged(r)
	}
	if r.Partial {
		return c.listCopies(*r)
	}
	return c.listPage(r)
}
