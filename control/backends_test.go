package control

import (
	"testing"

	"github.com/ais/ais"
)

func TestABackendWaitsForEveryNode(t *testing.T) {
	t.Parallel()
	b := &ais.Bucket{Name: "cached", Properties: map[string]string{ais.PropertyBackend: "far/bucket"}}
	if err := CheckBackend(&View{level: CacheLevel - 1}, b); !ais.IsKind(err, ais.Unavailable) {
		t.Errorf("in a mixed cluster: got %v, want Unavailable", err)
	}
	if err := CheckBackend(&View{level: CacheLevel}, b); err != nil {
		t.Error(err)
	}
}
