package target

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/target/precopy"
)

// LocateLogs tells a backfilling node which disks hold some slots.
func (t *Target) LocateLogs(ctx context.Context, from ais.NodeID, q precopy.Locate) (precopy.Located, error) {
	if err := t.awaitSameMap(ctx, q.Map); err != nil {
		return precopy.Located{}, err
	}
	return t.disks.Source().LocateLogs(ctx, from, q)
}

// ReadPage returns the next records of one disk, in the order in which they are stored.
func (t *Target) ReadPage(ctx context.Context, from ais.NodeID, q precopy.Read) (precopy.Page, error) {
	if err := t.awaitSameMap(ctx, q.Map); err != nil {
		return precopy.Page{}, err
	}
	t.walkedAt.Store(uint64(q.Map))
	page, err := t.disks.Source().ReadPage(ctx, from, q)
	now := t.opt.Now()
	for i := range page.Items {
		if it := &page.Items[i]; it.Object {
			t.backfill.Sent(q.Map, it.Size, now)
		}
	}
	return page, err
}

func (t *Target) awaitSameMap(ctx context.Context, v ais.MapVersion) error {
	if t.Map().Version() > v {
		return ais.Errorf(ais.StaleMap, "a newer cluster map exists")
	}
	return t.awaitMap(ctx, v)
}

// beingCopied reports whether a pre-copy of this target's disks may not be verified yet. Vacuum then keeps purged
// tombstones: they count in the digests, which would no longer match those of the copy.
func (t *Target) beingCopied() bool {
	return ais.MapVersion(t.walkedAt.Load()) > t.Map().Cut() || t.disks.Precopied()
}
