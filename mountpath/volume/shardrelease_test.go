package volume

import (
	"fmt"
	"strings"
	"testing"

	"github.com/ais/ais"
)

func TestReleaseOfAShardInUseViolatesAnInvariant(t *testing.T) {
	withCarrier(t, func(t *testing.T, c *carrier) {
		g := c.arrive()
		shard := g.coded.sets[0].Volume()
		c.must(c.commitAsHome(g))
		defer func() {
			if got := fmt.Sprint(recover()); !strings.Contains(got, "invariant violated") {
				t.Errorf("got the panic %s, want a violated invariant", got)
			}
		}()
		t.Errorf("got %v, want a panic", c.s.letGo([]ais.VolumeID{shard}))
	})
}
