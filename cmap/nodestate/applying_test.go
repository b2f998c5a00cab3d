package nodestate

import (
	"testing"

	"github.com/ais/ais/cmap/control"
)

// A target that opens between the application of a view and its publication asks with the older one.
func TestApplyingReturnsTheNewestView(t *testing.T) {
	published := control.NewView()
	next, _, err := published.ApplyEntry(1, nil)
	if err != nil {
		t.Fatal(err)
	}
	s := New(1, nil, nil)
	s.Applying(next)
	if got := s.Applying(published); got != next {
		t.Errorf("got the view of index %d, want %d", got.Index(), next.Index())
	}
}
