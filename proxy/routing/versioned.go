package routing

import (
	"github.com/ais/ais"
	"github.com/ais/ais/cmap/nodestate"
)

// Versioned implements proxy.Config.Deletes. It selects the buckets in which every delete adds a marker.
func Versioned(state *nodestate.State) func(bucket string) bool {
	return func(bucket string) bool {
		b, ok := state.View().Bucket(bucket)
		return ok && b.Versioning == ais.VersioningEnabled
	}
}
