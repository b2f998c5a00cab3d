package gate

import (
	"context"
	"slices"

	"github.com/ais/ais"
)

// Cache is the part of the store for cached buckets. Its methods reach keys on any node.
type Cache interface {
	// Refresh drops the copy of a key unless the backend still has that object.
	Refresh(ctx context.Context, b *ais.Bucket, key string) error
	// Review is Refresh that keeps the copy while the backend is down.
	Review(ctx context.Context, b *ais.Bucket, key string) error
	Present(ctx context.Context, b *ais.Bucket, key string) (bool, error)
	// StatListed describes an object of the backend without storing a copy.
	StatListed(ctx context.Context, b *ais.Bucket, key string) (*ais.Object, error)
}

// Present reports whether the cluster itself stores an object. It never asks the backend of a cached bucket, unless a
// policy depends on the object's tags.
func (c *Caller) Present(on Resource) (present bool, err error) {
	if err := c.Allow(GetObject, on); err != nil {
		return false, err
	}
	if on.Bucket.Cached() {
		present, err = c.gate.config.Cache.Present(c.ctx, on.Bucket, on.Key)
	} else if _, err = c.stat(on); err == nil {
		present = true
	} else if ais.IsKind(err, ais.NotFound) && ais.NounOf(err) != ais.NounBucket {
		err = nil
	}
	if err == nil && !present {
		err = c.conceal(on.Bucket, on.Key, nil)
	}
	return present, err
}

// listCopies leaves out the placeholders of release 0.3.0. Only the last page is empty.
func (c *Caller) listCopies(r ais.ListRequest) (*ais.ListPage, error) {
	for {
		page, err := c.listPage(&r)
		if err != nil {
			return nil, err
		}
		page.Entries = slices.DeleteFunc(page.Entries, func(e ais.ListEntry) bool { return ais.IsCachePlaceholder(e.StorageClass) })
		if len(page.Entries) > 0 || !page.Truncated || page.Next <= r.After {
			return page, nil
		}
		r.After = page.Next
		r.AfterVersion = nil // a key has one version
	}
}

// refresh prepares an authorized read with Resource.Latest.
func (c *Caller) refresh(on Resource) error {
	if !on.Latest || !on.Bucket.Cached() {
		return nil
	}
	return c.gate.config.Cache.Refresh(c.ctx, on.Bucket, on.Key)
}

// BeforeHead prepares the read of a HEAD. In a cached bucket it asks the backend if the caller may change the key, or if
// that cannot be decided now. While the backend is down, a fresh copy stays.
func (c *Caller) BeforeHead(on Resource) error {
	if !on.Bucket.Cached() || on.Latest {
		return nil
	}
	denied := func(action string) bool {
		err := c.decide(action, Resource{Bucket: on.Bucket, Key: on.Key})
		return ais.IsKind(err, ais.Denied) && !c.usedContent // a write with other tags may be allowed
	}
	if denied(DeleteObject) && denied(PutObject) {
		return nil
	}
	err := c.gate.config.Cache.Review(c.ctx, on.Bucket, on.Key)
	c.object = lookup{} // the policies may have seen the outdated copy
	return err
}

// checkChain refuses the requests of a cache to a cached bucket. Backends could otherwise form a loop.
func (c *Caller) checkChain(b *ais.Bucket) error {
	if b != nil && b.Cached() && c.fact("aws:useragent") == ais.CacheAgent {
		return ais.Errorf(ais.Invalid, "bucket %q is cached, so it cannot be the backend of a cached bucket", b.Name)
	}
	return nil
}

// backendChanges reports whether two states of a bucket differ in what only an administrator may set for a cache.
func backendChanges(old, b *ais.Bucket) bool {
	for _, name := range [...]string{ais.PropertyBackend, ais.PropertyBackendSize, ais.PropertyBackendMaxAge} {
		if old.Properties[name] != b.Properties[name] {
			return true
		}
	}
	return false
}

// HoldsNothing tells an administrator whether the cluster stores no version and no upload of a bucket.
func (c *Caller) HoldsNothing(b *ais.Bucket) (bool, error) {
	if err := c.AllowAsRoot(b); err != nil {
		return false, err
	}
	page, err := c.gate.config.Objects.List(c.ctx, &ais.ListRequest{Bucket: b, Versions: true, CopiesOnly: true, Limit: 1})
	if err != nil || len(page.Entries) > 0 {
		return false, err
	}
	uploads, err := c.gate.config.Uploads.ListUploads(c.ctx, &ais.UploadListRequest{Bucket: b, Limit: 1})
	return err == nil && len(uploads.Uploads) == 0, err
}
