package membership

import (
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

func TestUnjoined(t *testing.T) {
	expected := map[string]ais.NodeID{"a:1": 1, "b:1": 2, "c:1": 3, "no longer listed:1": 9}
	for want, joined := range map[string]map[ais.NodeID]string{
		"b:1, c:1": {1: "10.0.0.1:1"},
		"c:1":      {1: "a:1", 2: "b:1", 4: "not listed:1"},
		"":         {1: "a:1", 2: "10.0.0.2:1", 5: "c:1"},
	} {
		var nodes []cmap.Node
		for id, address := range joined {
			nodes = append(nodes, cmap.Node{ID: id, Addresses: cmap.Addresses{Public: address}})
		}
		if got := unjoined([]string{"a:1", "b:1", "c:1"}, expected, nodes); got != want {
			t.Errorf("with %v: got %q, want %q", joined, got, want)
		}
	}
}
