package cache

import (
	"context"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
)

const (
	dropMax     = 10 * time.Second // how long a listing waits for the copies of deleted objects to go
	dropWorkers = 32
)

// dropDeleted drops the copies that lie in the range of a page of the remote, and are not on it. The page is right without
// that, so what fails or takes too long is left to the next listing.
func (c *Cache) dropDeleted(ctx context.Context, r *ais.ListRequest, page *ais.ListPage) {
	ctx, cancel := context.WithTimeout(ctx, dropMax)
	defer cancel()
	listed := make(map[string]bool, len(page.Entries))
	for i := range page.Entries {
		listed[page.Entries[i].Name] = true
	}
	copies := ais.ListRequest{Bucket: r.Bucket, Prefix: r.Prefix, Delimiter: r.Delimiter, After: r.After, Limit: min(len(listed)+1, ais.ListLimitMax)}
	_ = c.refreshUnlisted(ctx, copies, page.Next, listed)
}

// refreshUnlisted refreshes the copies that a request selects, up to the name last unless that is empty. It skips the listed
// keys and directories. The homes ask the remote before they drop a copy, because a listing may be older than a write.
func (c *Cache) refreshUnlisted(ctx context.Context, r ais.ListRequest, last string, listed map[string]bool) error {
	r.CopiesOnly = true
	r.Partial = true
	for {
		page, err := c.config.ListCopies(ctx, &r)
		if err != nil {
			return err
		}
		var keys []string
		for _, e := range page.Entries {
			switch {
			case listed[e.Name], last != "" && e.Name > last:
			case e.IsPrefix:
				below := ais.ListRequest{Bucket: r.Bucket, Prefix: e.Name, After: r.After, Limit: ais.ListLimitMax}
				if err := c.refreshUnlisted(ctx, below, "", nil); err != nil {
					return err
				}
			default:
				keys = append(keys, e.Name)
			}
		}
		err = flow.Each(ctx, dropWorkers, keys, func(ctx context.Context, key string) error {
			if err := c.Refresh(ctx, r.Bucket, key); !refused(err) {
				return err
			}
			return nil
		})
		if err != nil || !page.Truncated || last != "" && page.Next >= last {
			return err
		}
		r.After = page.Next
		r.Limit = ais.ListLimitMax
	}
}
