package target

import (
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/replica"
	"github.com/ais/ais/volume"
)

// merged holds the digests of a slot on a source before it was copied, and on the destination afterwards.
type merged struct {
	from, to volume.Digest
	newest   ais.Stamp // of the source: a digest does not change if an upload is opened and closed
}

// merge copies a slot's records of one copy count from one mountpath to another, and keeps the newer record of each key.
// A repeated call copies only what the destination lacks. It cannot resume at the last stamp that it copied, because
// backfill and get-from-neighbor store records with old stamps at any time.
func (t *Target) merge(ctx context.Context, x *shift, way brought) error {
	to, err := way.to.serving()
	if err != nil {
		return err
	}
	class, have := uint8(way.class), map[itemKey]*replica.Item{}
	before := way.from.SlotDigest(x.slot, class)
	newest, err := way.from.Newest(x.slot, class)
	if err != nil {
		return err
	}
	if last, again := x.merged[way]; again {
		if sameRecords(last.from, before) && last.newest == newest && sameRecords(last.to, to.SlotDigest(x.slot, class)) {
			return nil
		}
		if err := logAfter(to, x.slot, way.class, ais.Stamp{}, have); err != nil {
			return err
		}
	}
	for after, more := (ais.Stamp{}), true; more; {
		var items []volume.Item
		if items, more, err = way.from.Log(x.slot, class, after, copyItems); err != nil {
			return err
		}
		if len(items) == 0 {
			break
		}
		after = items[len(items)-1].Modified
		items = slices.DeleteFunc(items, func(v volume.Item) bool {
			it := itemOf(&v)
			old := have[keyOf(&it)]
			return old != nil && !old.Modified.Less(it.Modified)
		})
		if err := t.copyItemsTo(ctx, way.from, to, items, false); err != nil {
			return err
		}
	}
	x.merged[way] = merged{before, to.SlotDigest(x.slot, class), newest}
	return nil
}

// sameRecords is false for empty digests, which a store that has failed returns too.
func sameRecords(a, b volume.Digest) bool { return a.Count > 0 && a.Count == b.Count && a.Sum == b.Sum }
