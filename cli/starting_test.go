package cli

import (
	"strings"
	"testing"

	api "github.com/ais/ais/api/client"
)

func TestWaitRebalanceAwaitsANodeThatRunsButIsMarkedOut(t *testing.T) {
	for name, test := range map[string]struct {
		runs  bool
		link  string
		waits bool
	}{
		"it is off":          {},
		"it is starting":     {runs: true, waits: true},
		"its link is slow":   {runs: true, link: "slow", waits: true},
		"its link is broken": {runs: true, link: "refused"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			cluster := three()
			absent := &cluster.Nodes[1]
			absent.State = "out"
			if test.link != "" {
				cluster.Links = []api.Link{{From: cluster.Nodes[0].ID, To: absent.ID, State: test.link}}
			}
			c := &canned{t: t, replies: map[string]any{"GET /v1/cluster": cluster,
				"GET /v1/xactions?kind=rebalance": api.Xactions{Map: api.MapSummary{Version: 5, Settled: 5}}}}
			if test.runs {
				c.replies["GET /v1/cluster/map?capacities=true&node="+absent.ID] = map[string]any{}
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
