package adapter

import (
	"testing"

	"github.com/ais/ais"
)

func TestOnlyRemovedBucketsAreDropped(t *testing.T) {
	const generation = 1 << 32
	for _, c := range []struct {
		id    ais.BucketID
		index ais.ControlIndex
		want  bool
	}{
		{7, 7, true},
		{8, 7, false},
		{7, generation + 9, false},
		{generation + 7, generation + 9, true},
	} {
		if got := createdBefore(c.id, c.index); got != c.want {
			t.Errorf("bucket %d at index %d: got %v, want %v", c.id, c.index, got, c.want)
		}
	}
}
