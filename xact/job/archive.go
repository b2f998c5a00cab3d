package job

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/control"
)

// ArchivingBuckets returns the buckets with an archive. It searches each view once, so detectors may call it.
func (e *Env) ArchivingBuckets(v *control.View) []*ais.Bucket {
	if c := e.archiving.Load(); c != nil && c.view == v {
		return c.buckets
	}
	c := &codedBuckets{view: v}
	for _, b := range v.Buckets() {
		if b.Archive() != "" {
			c.buckets = append(c.buckets, b)
		}
	}
	e.archiving.Store(c)
	return c.buckets
}

// EachArchived visits the versions in an archive state, or with 0 in any, of the keys of which this target is the home.
// It reads only their index rows.
func EachArchived(ctx context.Context, env *Env, b *ais.Bucket, state ais.ArchiveState, visit func(*ais.ListEntry) error) error {
	list := ais.ListRequest{Bucket: b, Versions: true, Tags: ais.ArchiveFilter(state), Limit: ais.ListLimitMax}
	for more := true; more; {
		page, err := env.Home.List(ctx, env.State.View().Map().Version(), &list)
		if err != nil {
			return err
		}
		for i := range page.Entries {
			if err := visit(&page.Entries[i]); err != nil {
				return err
			}
		}
		more, list.After, list.AfterVersion = page.Truncated, page.Next, &page.NextVersion
	}
	return nil
}
