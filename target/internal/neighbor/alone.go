package neighbor

import (
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/internal/diskset"
)

// DropsAlone reports whether some disks can drop an item and keep the rest of its key. That holds for a numbered version,
// unless it has completed an upload: the closing record must not outlast it.
func DropsAlone(ctx context.Context, disks []*diskset.Disk, it *volume.Item) bool {
	if it.Version.IsNull() {
		return false
	}
	for _, d := range disks {
		store, err := d.Serving()
		if err != nil {
			return false
		}
		if records, err := store.ReadItem(ctx, *it, true); err != nil || len(records) > 1 {
			return false
		}
	}
	return true
}

// OfVersion returns the items with a numbered version id.
func OfVersion(items []volume.Item, v ais.VersionID) []volume.Item {
	return slices.DeleteFunc(slices.Clone(items), func(it volume.Item) bool { return it.Version != v })
}
