package replica

import (
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

// A scan clears the waiver of a node that loses a disk between two pages.
func TestClearedWaiverDoesNotCount(t *testing.T) {
	m, err := cmap.New(1).Join(cmap.Node{ID: 1, Roles: ais.RoleTarget, Weight: 1, Seat: 1})
	if err != nil {
		t.Fatal(err)
	}
	st := Stand(m, 0, 1)
	for _, waiver := range []bool{true, false} {
		words := Waive(make([]bool, len(st.Chain)))
		words[len(st.Chain)] = waiver
		if got := st.MayRegain(1, words); got == waiver {
			t.Errorf("words %v: got %t, want %t", words, got, !waiver)
		}
	}
}
