package control

import (
	"github.com/ais/ais"
	"github.com/ais/ais/lifecycle"
)

// CacheLevel is the command level from which every node knows cached buckets. An older node would answer 404 for what is
// not cached, and keep writes from the remote.
const CacheLevel = 11

// CheckBackend reports why a cached bucket cannot have the settings of b.
func CheckBackend(v *View, b *ais.Bucket) error {
	if !b.Cached() {
		return nil
	}
	if v.level < CacheLevel {
		return ais.Errorf(ais.Unavailable, "cached buckets are not available until every node is upgraded: they need command level %d, the cluster is at level %d",
			CacheLevel, v.level)
	}
	_, locks := b.ObjectLock()
	for _, feature := range [...]struct {
		on   bool
		name string
	}{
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
