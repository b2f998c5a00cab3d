package policy

import "testing"

func TestActionLookupDoesNotAllocate(t *testing.T) {
	lookup := func() {
		if !actionKnown("s3:replicatetags") || actionKnown("s3:getobjekt") {
			t.Error("want only the first action to be known")
		}
	}
	if n := testing.AllocsPerRun(100, lookup); n > 0 {
		t.Errorf("got %v allocations, want none", n)
	}
}
