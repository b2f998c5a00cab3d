package diskset

import (
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath"
)

// A node answers operators as soon as its stores are open, which is before Start.
func TestNoDiskIsAdmittedBeforeTheStart(t *testing.T) {
	s := &Set{arranging: newLongLock(), stores: &storeRunner{}}
	if _, err := s.Attach(t.Context(), "/disk", mountpath.Main); !ais.IsKind(err, ais.Unavailable) {
		t.Errorf("attach: got %v, want Unavailable", err)
	}
	if err := s.Enable(t.Context(), 1, ""); !ais.IsKind(err, ais.Unavailable) {
		t.Errorf("enable: got %v, want Unavailable", err)
	}
}
