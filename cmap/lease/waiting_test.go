package lease

import (
	"slices"
	"testing"
	"time"
)

func TestGrantIsListedWhileItWaits(t *testing.T) {
	h := NewHolder(1, 1, 1, 1)
	r := h.Renew(1, 1, 1)
	g := Grant{Node: 1, Epoch: 1, Generation: 1, Term: 1, Sent: r.Sent, Life: time.Second, Map: 2, Control: 2}
	h.Receive(2, g)
	if got := h.Waiting(); !slices.Equal(got, []Grant{g}) {
		t.Errorf("got %v, want %v", got, g)
	}
	h.Applied(3, g.Map, g.Control)
	if got := h.Waiting(); len(got) > 0 {
		t.Errorf("got %v after its map was applied, want none", got)
	}
}
