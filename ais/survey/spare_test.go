package survey

import (
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/target/tolerance"
)

func TestSpared(t *testing.T) {
	unreadable := map[ais.BucketID]tolerance.Bucket{1: {Sets: 1}}
	silent := func(id ais.NodeID) tolerance.Repair { return tolerance.Repair{Silent: []ais.NodeID{id}} }
	for _, c := range []struct {
		name          string
		impact        tolerance.Impact
		want, unknown bool
	}{
		{name: "no survey", unknown: true},
		{name: "harmless", impact: tolerance.Impact{Assessed: true, Repair: silent(2)}, want: true},
		{name: "no writes", impact: tolerance.Impact{Assessed: true, ReadOnly: []ais.BucketID{1}}},
		{name: "no writes while the node is down", impact: tolerance.Impact{Assessed: true, Paused: []ais.BucketID{1}}},
		{name: "the node is silent", impact: tolerance.Impact{Assessed: true, Buckets: unreadable, Repair: silent(1)}},
		{name: "another is silent", impact: tolerance.Impact{Assessed: true, Buckets: unreadable, Repair: silent(2)}, unknown: true},
	} {
		if got, err := spared(c.impact, []ais.NodeID{1}); got != c.want || (err != nil) != c.unknown {
			t.Errorf("%s: got %t, %v", c.name, got, err)
		}
	}
}
