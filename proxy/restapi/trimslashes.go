package restapi

import (
	"maps"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/proxy/gate"
)

// setTrimSlashes applies the change to b, the new state of old, whose backend is already set.
func setTrimSlashes(c *api.BucketChange, caller *gate.Caller, old, b *ais.Bucket) error {
	if c.TrimSlashes != nil {
		properties := map[string]string{}
		maps.Copy(properties, b.Properties)
		delete(properties, gate.TrimSlashesProperty)
		if *c.TrimSlashes {
			properties[gate.TrimSlashesProperty] = "true"
		}
		b.Properties = properties
	}
	return checkTrimSlashes(caller, old, b)
}

// checkTrimSlashes refuses b, the new state of old, if it has the property and cannot have it.
func checkTrimSlashes(caller *gate.Caller, old, b *ais.Bucket) error {
	switch {
	case !gate.TrimsSlashes(b):
		return nil
	case b.Cached():
		return ais.Errorf(ais.Invalid, "bucket %q cannot have both a backend and trim_slashes: also set trim_slashes=false", b.Name)
	case gate.TrimsSlashes(old):
		return nil
	}
	return caller.CheckTrimmable(old)
}
