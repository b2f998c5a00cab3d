package neighbor

import (
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/target/internal/diskset"
	"github.com/ais/ais/target/replica"
)

// DropsAlone reports whether some disks can drop an item and keep the rest of its key. That holds for a numbered version,
// unless it has completed an upload: the closing record must not outlast it.
func DropsAlone(ctx context.Context, disks []*diskset.Disk, it *replica.Item) bool {
	if it.Version.IsNull() {
		return false
	}
	for _, d := range disks {
		store, err := d.Serving()
		if err != nil {
			return false
		}
		if records, err := store.ReadItem(ctx, VolumeItem(it), true); err != nil || len(records) > 1 {
			return false
		}
	}
	return true
}

// OfVersion returns the items with a numbered version id.
func OfVersion(items []replica.Item, v ais.VersionID) []replica.Item {
	return slices.DeleteFunc(slices.Clone(items), func(it replica.Item) bool { return it.Version != v })
}
