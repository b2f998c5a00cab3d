package cache

import (
	"context"
	"strings"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/xact/remote"
)

// List returns a page of the backend's keys. Each has one version, the null version.
func (c *Cache) List(ctx context.Context, r *ais.ListRequest) (*ais.ListPage, error) {
	if r.Tags != nil {
		return nil, ais.Errorf(ais.Invalid, "bucket %q is cached, and only its copies can be searched by tags: add cached=true", r.Bucket.Name)
	}
	at, err := c.connect(ctx, r.Bucket, "")
	if err != nil {
		return nil, err
	}
	page := &ais.ListPage{}
	if remote.Ambiguous(r.Prefix + "x") { // no key that can be read starts so
		return page, nil
	}
	listing, cancel := context.WithTimeout(ctx, answerMax)
	defer cancel()
	q := remote.PageQuery{Prefix: at.prefix + r.Prefix, Delimiter: r.Delimiter, Limit: r.Limit}
	if strings.HasPrefix(r.After, r.Prefix) && r.After != "" {
		q.After = at.prefix + r.After
	} else if r.After > r.Prefix { // MinIO refuses a start outside the prefix
		return page, nil
	}
	for {
		entries, more, err := at.remote.Page(listing, q)
		if err != nil {
			return nil, at.explain(err)
		}
		for _, e := range entries {
			if name, inside := strings.CutPrefix(e.Key, at.prefix); inside && name != "" { // "" is the directory marker of the prefix
				page.Entries = append(page.Entries, ais.ListEntry{Name: name, IsPrefix: e.IsPrefix, Latest: true, Size: e.Size,
					ModifiedUnix: e.Modified.UnixMilli(), ETag: etagOf(e.ETag), StorageClass: classOf(e.StorageClass)})
			}
		}
		if n := len(page.Entries); n > 0 && more {
			page.Truncated, page.Next = true, page.Entries[n-1].Name
		}
		if len(page.Entries) > 0 || !more {
			c.dropDeleted(ctx, r, page)
			return page, c.reviewPage(ctx, r.Bucket, page.Entries)
		}
		q.After = entries[len(entries)-1].Key
	}
}

// StatListed describes a key that List has returned, without storing a copy. A key that the bucket can neither read nor
// delete has no attributes.
func (c *Cache) StatListed(ctx context.Context, b *ais.Bucket, key string) (*ais.Object, error) {
	if remote.Ambiguous(key) {
		return &ais.Object{Bucket: b.ID, Name: key}, nil
	}
	at, err := c.connect(ctx, b, key)
	if err != nil {
		return nil, err
	}
	o, _, err := at.stat(ctx, key)
	return o, err
}

// BackendTime returns the time on the clock of a bucket's backend, which dates its objects.
func (c *Cache) BackendTime(ctx context.Context, b *ais.Bucket) (time.Time, error) {
	at, err := c.connect(ctx, b, "")
	if err != nil {
		return time.Time{}, err
	}
	ctx, cancel := context.WithTimeout(ctx, answerMax)
	defer cancel()
	date, err := at.remote.Date(ctx, at.prefix)
	if err != nil {
		return time.Time{}, at.explain(err)
	}
	return date, nil
}
