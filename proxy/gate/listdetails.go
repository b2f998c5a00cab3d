package gate

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
)

// Details is what a caller may see of a listed object besides its entry.
type Details struct {
	Archive *ais.Archive
	Tags    []ais.Pair
	// Headers has the content headers and the user metadata. It is nil unless the caller may read the object.
	Headers *ais.Attributes
}

// ListWithDetails is List, and also returns the details of each entry. An object that has been deleted meanwhile is left
// out, because it would look like one without tags.
func (c *Caller) ListWithDetails(r *ais.ListRequest) (*ais.ListPage, []Details, error) {
	page, err := c.List(r)
	if err != nil {
		return nil, nil, err
	}
	objects, err := c.statListed(r, page, isObject)
	if err != nil {
		return nil, nil, err
	}
	shown := *page
	shown.Entries = nil
	var details []Details
	for i, o := range objects {
		e := &page.Entries[i]
		var d Details
		if o != nil {
			d = c.detailsOf(listedResource(r, e), o)
		} else if isObject(e) {
			continue
		}
		shown.Entries = append(shown.Entries, *e)
		details = append(details, d)
	}
	return &shown, details, nil
}

func isObject(e *ais.ListEntry) bool { return !e.IsPrefix && !e.DeleteMarker }

// detailsOf leaves out what the caller may not read. Refusing the page instead would stop `mc mirror -a`, which then
// copies nothing and exits with 0.
func (c *Caller) detailsOf(on Resource, o *ais.Object) Details {
	a := &o.Attributes
	d := Details{Archive: a.Archive}
	if c.confirm(GetTagging, on, o) == nil {
		d.Tags = a.Tags
	}
	if c.confirm(GetObject, on, o) == nil {
		d.Headers = &ais.Attributes{ContentType: a.ContentType, CacheControl: a.CacheControl, ContentDisposition: a.ContentDisposition,
			ContentEncoding: a.ContentEncoding, ContentLanguage: a.ContentLanguage, Expires: a.Expires, User: a.User}
	}
	return d
}

// ListWithArchives is ListWithDetails for the archive states alone. It looks up only the objects that were released.
func (c *Caller) ListWithArchives(r *ais.ListRequest) (*ais.ListPage, []Details, error) {
	page, err := c.List(r)
	if err != nil {
		return nil, nil, err
	}
	objects, err := c.statListed(r, page, func(e *ais.ListEntry) bool { return e.StorageClass == "GLACIER" || e.StorageClass == "DEEP_ARCHIVE" })
	if err != nil {
		return nil, nil, err
	}
	details := make([]Details, len(objects))
	for i, o := range objects {
		if o != nil {
			details[i].Archive = o.Attributes.Archive
		}
	}
	return page, details, nil
}

// ListWithOwners is List with the owner of every object, which the index lacks. It looks each object up.
func (c *Caller) ListWithOwners(r *ais.ListRequest) (*ais.ListPage, error) {
	page, err := c.List(r)
	if err != nil {
		return nil, err
	}
	objects, err := c.statListed(r, page, isObject)
	if err != nil {
		return nil, err
	}
	for i, o := range objects {
		if o != nil {
			page.Entries[i].Owner = Owner(c.gate.config.Users, o.Attributes.Owner)
		}
	}
	return page, nil
}

// statWorkers is how many objects of one page are looked up at once.
const statWorkers = 16

// statListed returns the object of each entry, or nil if it is not wanted or has been deleted.
func (c *Caller) statListed(r *ais.ListRequest, page *ais.ListPage, wanted func(*ais.ListEntry) bool) ([]*ais.Object, error) {
	stat := c.stat
	if r.Bucket.Cached() && !r.CopiesOnly {
		// Opening the objects would download them.
		stat = func(on Resource) (*ais.Object, error) {
			return c.gate.config.Cache.StatListed(c.ctx, on.Bucket, on.Key)
		}
	}
	var positions []int
	for i := range page.Entries {
		if wanted(&page.Entries[i]) {
			positions = append(positions, i)
		}
	}
	objects := make([]*ais.Object, len(page.Entries))
	return objects, flow.Each(c.ctx, statWorkers, positions, func(_ context.Context, i int) error {
		o, err := stat(listedResource(r, &page.Entries[i]))
		if ais.IsKind(err, ais.NotFound) && ais.NounOf(err) != ais.NounBucket {
			return nil
		}
		objects[i] = o
		return err
	})
}

func listedResource(r *ais.ListRequest, e *ais.ListEntry) Resource {
	on := Resource{Bucket: r.Bucket, Key: e.Name, Remote: true}
	if r.Versions {
		on.Version = &e.Version
	}
	return on
}
