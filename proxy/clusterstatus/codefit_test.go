package clusterstatus

import (
	"strings"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/target/erasure/spread"
	"github.com/ais/ais/test/nodetest"
)

func TestAPolicyThatDoesNotFitNamesOneThatDoes(t *testing.T) {
	for _, c := range []struct {
		nodes, disks int
		want         string
	}{{3, 1, "ec=2+1"}, {3, 2, ""}, {6, 1, ""}, {5, 1, "ec=3+2"}, {1, 6, ""}, {1, 4, "ec=2+2"}, {2, 4, "ec=2+2"}, {2, 1, "copies=2"}, {1, 1, "copies=1"}} {
		d := shardDisks{m: nodetest.New(t, c.nodes).Nodes[0].State.Map()}
		for _, n := range d.m.Members() {
			d.nodes = append(d.nodes, spread.Empty(n.ID, c.disks))
		}
		note := strings.Join(lines(d.misfit(ais.Policy{Data: 4, Parity: 2, Copies: 3})), "\n")
		if _, got, _ := strings.Cut(note, "change the policy to "); got != c.want {
			t.Errorf("ec=4+2 on %d nodes with %d disks each: got %q, want the advice %q", c.nodes, c.disks, note, c.want)
		}
	}
}
