package control

import (
	"github.com/ais/ais"
	"github.com/ais/ais/internal/lifecycle"
)

// CheckBackend reports why a cached bucket cannot have the settings of b.
func CheckBackend(b *ais.Bucket) error {
	if !b.Cached() {
		return nil
	}
	_, locks := b.ObjectLock()
	for _, feature := range [...]struct {
		on   bool
		name string
	}{
		{b.Retains(), "undo or snapshots"},
		{locks, "object lock"},
		{b.ReplicatesTo() != "" || b.Paired(), "replication"},
		{b.Versioning != ais.VersioningOff, "versioning"},
		{b.Archive() != "", "an archive"},
		{b.Properties[ais.PropertyImport] != "", "an import"},
		{b.Properties[lifecycle.Property] != "", "lifecycle rules"},
		{b.HasFeed(), "a change feed"},
	} {
		if feature.on {
			return ais.Errorf(ais.Invalid, "bucket %q cannot have both a backend and %s: a cached bucket holds only disposable copies", b.Name, feature.name)
		}
	}
	return nil
}
