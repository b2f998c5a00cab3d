package membership

import (
	"testing"

	"github.com/ais/ais/cmap"
)

func TestUnjoined(t *testing.T) {
	for want, joined := range map[string][]string{
		"b:1, c:1":           {"a:1"},
		"2 of a:1, b:1, c:1": {"10.0.0.1:1"},
		"":                   {"a:1", "10.0.0.2:1", "c:1"},
	} {
		var nodes []cmap.Node
		for _, address := range joined {
			nodes = append(nodes, cmap.Node{Addresses: cmap.Addresses{Public: address}})
		}
		if got := unjoined([]string{"a:1", "b:1", "c:1"}, nodes); got != want {
			t.Errorf("with %v: got %q, want %q", joined, got, want)
		}
	}
}
