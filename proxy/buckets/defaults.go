package buckets

import (
	"maps"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/proxy/gate"
)

// withDefaults adds the properties that the configuration gives to a new bucket. Ownership controls that the bucket
// already has stay.
func withDefaults(b ais.Bucket, c *control.Config) ais.Bucket {
	if c.Get(control.BucketIgnoreACLs).Bool() && b.Properties[access.OwnershipProperty] == "" {
		access.SetACLMode(&b, access.ACLsIgnored)
	}
	if c.Get(control.BucketTrimSlashes).Bool() {
		properties := map[string]string{gate.TrimSlashesProperty: "true"}
		maps.Copy(properties, b.Properties)
		b.Properties = properties
	}
	return b
}
