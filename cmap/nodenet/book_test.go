package nodenet

import (
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

// What a node said of where it is counts until the map says something newer of it, not for ever.
func TestTheBookForgets(t *testing.T) {
	m := cmap.New(1)
	at := func(id ais.NodeID, epoch ais.Epoch, host string) {
		t.Helper()
		var err error
		if m, err = m.Join(cmap.Node{ID: id, Roles: ais.RoleProxy, Epoch: epoch, Seat: ais.SeatID(id), Versions: cmap.Versions{Format: 1, Wire: 1, Command: 1, Program: "test"},
			Addresses: cmap.Addresses{Public: "p:1", Cluster: host, Gossip: "g:1"}}); err != nil {
			t.Fatal(err)
		}
	}
	b := &Book{Map: func() *cmap.Map { return m }}
	find := func(id ais.NodeID, want string) {
		t.Helper()
		if got, _ := b.Find(id); got != want {
			t.Errorf("node %s is at %q, want %q", id, got, want)
		}
	}
	at(1, 1, "one:1")
	at(2, 1, "two:1")
	b.Hint(1, "one:2") // it has moved, and the map does not know it
	b.Hint(3, "three:1")
	b.Forget(m)
	find(1, "one:2")
	find(2, "two:1")
	find(3, "three:1")
	at(2, 2, "two:3")
	b.Forget(m)
	find(1, "one:2")
	find(2, "two:3")
	at(1, 2, "one:3") // it has moved again, and nobody says so but the map
	b.Forget(m)
	find(1, "one:3")
	find(3, "three:1")
}

func TestCallsAreUnavailableWithoutAddressOrEndpoint(t *testing.T) {
	n := New(&Book{})
	n.Hint(1, "one:1")
	for _, id := range []ais.NodeID{1, 2} {
		if _, err := n.ByID().Call(t.Context(), id, "/route", nil); !ais.IsKind(err, ais.Unavailable) {
			t.Errorf("node %s: got %v, want Unavailable", id, err)
		}
	}
}
