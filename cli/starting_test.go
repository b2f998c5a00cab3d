package cli

import (
	"strings"
	"testing"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
)

func TestWaitRebalanceAwaitsANodeThatRunsButIsMarkedOut(t *testing.T) {
	for name, test := range map[string]struct {
		reply any
		link  string
		down  bool
		waits bool
	}{
		"it is off":                           {},
		"it reads its disks":                  {reply: ais.Errorf(ais.StaleMap, "the node is starting"), waits: true},
		"it is starting":                      {reply: map[string]any{}, waits: true},
		"it starts, and its link was broken":  {reply: ais.Errorf(ais.StaleMap, "the node is starting"), link: "refused", waits: true},
		"it is down, and its link was broken": {reply: map[string]any{}, link: "refused", down: true, waits: true},
		"its link is slow":                    {reply: map[string]any{}, link: "slow", waits: true},
		"its link is broken":                  {reply: map[string]any{}, link: "refused"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			cluster := three()
			absent := &cluster.Nodes[1]
			absent.State = "out"
			if test.down {
				absent.State = "down"
			}
			if test.link != "" {
				cluster.Links = []api.Link{{From: cluster.Nodes[0].ID, To: absent.ID, State: test.link}}
			}
			c := &canned{t: t, replies: map[string]any{"GET /v1/cluster": cluster,
				"GET /v1/xactions?kind=rebalance": api.Xactions{Map: api.MapSummary{Version: 5, Settled: 5}}}}
			if test.reply != nil {
				c.replies["GET /v1/cluster/map?capacities=true&node="+absent.ID] = test.reply
			}
			args := []string{"wait", "rebalance"}
			if test.waits {
				args = append(args, "--timeout=400ms")
			}
			code, got, stderr := c.run("", args...)
			if code != 0 != test.waits || strings.Contains(stderr, "has not ended") != test.waits {
				t.Errorf("got %d %q %q, want it to wait: %t", code, got, stderr, test.waits)
			}
		})
	}
}
