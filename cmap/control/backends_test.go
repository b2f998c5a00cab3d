package control

import (
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/feature"
)

func TestABackendWaitsForEveryNode(t *testing.T) {
	t.Parallel()
	b := &ais.Bucket{Name: "cached", Properties: map[string]string{ais.PropertyBackend: "far/bucket"}}
	if err := CheckBackend(&View{level: feature.CachedBuckets - 1}, b); !ais.IsKind(err, ais.Unavailable) {
		t.Errorf("in a mixed cluster: got %v, want Unavailable", err)
	}
	if err := CheckBackend(&View{level: feature.CachedBuckets}, b); err != nil {
		t.Error(err)
	}
}
