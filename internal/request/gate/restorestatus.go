package gate

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/program/flow"
)

// statWorkers is how many objects of one page are looked up at once.
const statWorkers = 16

// ListWithArchives is List, and also returns the archive state of each entry; nil for those that were never released.
func (c *Caller) ListWithArchives(r *ais.ListRequest) (*ais.ListPage, []*ais.Archive, error) {
	page, err := c.List(r)
	if err != nil {
		return nil, nil, err
	}
	var archived []int
	for i := range page.Entries {
		if class := page.Entries[i].StorageClass; class == "GLACIER" || class == "DEEP_ARCHIVE" {
			archived = append(archived, i)
		}
	}
	states := make([]*ais.Archive, len(page.Entries))
	return page, states, flow.Each(c.ctx, statWorkers, archived, func(_ context.Context, i int) error {
		on := Resource{Bucket: r.Bucket, Key: page.Entries[i].Name, Remote: true}
		if r.Versions {
			on.Version = &page.Entries[i].Version
		}
		switch o, err := c.stat(on); {
		case err == nil:
			states[i] = o.Attributes.Archive
		case !ais.IsKind(err, ais.NotFound): // it may be deleted by now
			return err
		}
		return nil
	})
}
