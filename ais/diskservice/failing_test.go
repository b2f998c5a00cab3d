package diskservice

import (
	"fmt"
	"strings"
	"testing"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
)

func TestFailingDiskIsDrainedOnlyWhereThatCostsNothing(t *testing.T) {
	coded := ais.Policy{Copies: 3, Data: 4, Parity: 2}
	for _, c := range []struct {
		name   string
		change func(*drain)
		want   string
	}{
		{"room on another disk", func(*drain) {}, "<nil>"},
		{"the last disk", func(d *drain) { d.receivers = nil }, "too few"},
		{"both copies on this node", func(d *drain) { d.targets = 1 }, "too few"},
		{"two shards on this node", func(d *drain) { d.policies = append(d.policies, coded) }, "too few"},
		{"shards in the other pool", func(d *drain) { d.policies, d.holdsShard = append(d.policies, coded), false }, "<nil>"},
		{"no room left for clients", func(d *drain) { d.disk.Used++ }, "does not fit"},
		{"another disk is moving", func(d *drain) { d.moving = true }, "another disk"},
	} {
		d := drain{disk: api.Mountpath{Used: 450}, receivers: []api.Mountpath{{Total: 1000, Free: 600, Reserved: 50}},
			targets: 3, policies: []ais.Policy{{Copies: 2}}, holdsCopy: true, holdsShard: true}
		c.change(&d)
		if got := fmt.Sprint(d.obstacle()); !strings.Contains(got, c.want) {
			t.Errorf("%s: got %s, want %s", c.name, got, c.want)
		}
	}
}
