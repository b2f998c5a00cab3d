package cli

import (
	"strings"
	"testing"

	api "github.com/ais/ais/api/client"
)

func TestWaitsIncludeShardsAndDisks(t *testing.T) {
	for name, test := range map[string]struct {
		kind, disk string
		repair     api.Repair
		says       string
	}{
		"a missing shard": {"rebalance", "lost", api.Repair{MissingShards: 1}, "has not ended"},
		"a silent target": {"rebalance", "enabled", api.Repair{Silent: []string{"1a2b"}}, "has not ended"},
		"a moving shard":  {"resilver", "enabled", api.Repair{MovingShards: 1}, "has not ended"},
		"a disk in use":   {"resilver", "disabling", api.Repair{}, "has not ended"},
		"a stopped job":   {"resilver", "disabling", api.Repair{ResilverSlots: 1}, "'ais start resilver' moves the rest"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			cluster := api.Cluster{Repair: &test.repair, Nodes: []api.Node{{Mountpaths: []api.Mountpath{{State: test.disk}}}}}
			jobs := api.Xactions{Xactions: []api.Xaction{{ID: "old", Kind: "resilver", State: "aborted"}}}
			c := &canned{t: t, replies: map[string]any{"GET /v1/cluster": cluster, "GET /v1/config": api.Settings{},
				"GET /v1/xactions": jobs, "GET /v1/xactions?kind=" + test.kind: jobs}}
			timeout := "--timeout=1m"
			if test.says == "has not ended" {
				timeout = "--timeout=2s"
			}
			if code, got, stderr := c.run("", "wait", test.kind, timeout); code != 1 || !strings.Contains(stderr, test.says) {
				t.Errorf("got %d %q %q, want %q", code, got, stderr, test.says)
			}
		})
	}
}

func TestOKToStopAnswersByExitStatus(t *testing.T) {
	const route = "GET /v1/cluster/ok-to-stop?"
	repair := &api.Repair{MissingShards: 2, Bytes: 3 << 20, BytesPerSecond: 1 << 10, RemainingSeconds: 3072}
	c := &canned{t: t, replies: map[string]any{"GET /v1/cluster": three(),
		route + "destroy=true&mountpath=%2Fd&node=1a2b000000000001": api.StopCheck{OK: true, Repair: repair},
		route + "node=1a2b000000000001%2Cffee000000000003":          api.StopCheck{Verdict: api.VerdictUnsafe, Reasons: []string{"why"}},
		route + "node=ffee000000000003":                             api.StopCheck{Verdict: api.VerdictUnsafe, Reasons: []string{"never"}, Permanent: true},
		route + "node=1a2b000000000001":                             api.StopCheck{Verdict: api.VerdictUnknown, Reasons: []string{"silence"}}}}
	for _, test := range []struct {
		args string
		code int
		says string
	}{
		{"1a2b --mountpath /d --destroy --wait", 0, "safe to destroy: no data would be lost\nrepair: 3MiB left in 0 slots and 2 shards, 1KiB/s, about 51m12s\n"},
		{"1a2b ffee", 1, "not safe to stop: why"},
		{"ffee --wait", 1, "not safe to stop: never"},
		{"1a2b ffee --json", 1, `"verdict": "unsafe"`},
		{"1a2b", 1, "unknown whether it is safe to stop: silence"},
		{"1a2b --mountpath=", 2, "takes one directory"},
		{"1a2b --mountpath /d --mountpath /e", 2, "takes one directory"},
	} {
		if code, got, stderr := c.run("", strings.Fields("cluster ok-to-stop "+test.args)...); code != test.code || !strings.Contains(got+stderr, test.says) {
			t.Errorf("%s: got %d %q %q, want %d %q", test.args, code, got, stderr, test.code, test.says)
		}
	}
}

func TestAddressNamesTheNodeThatRunsThere(t *testing.T) {
	at := api.Addresses{Public: "host:8080"}
	old, replacement := api.Node{ID: "old", State: "out", Addresses: at}, api.Node{ID: "new", State: "alive", Addresses: at}
	for _, nodes := range [][]api.Node{{old, replacement}, {replacement, old}} {
		if n, err := findNode(nodes, at.Public); err != nil || n.ID != "new" {
			t.Errorf("got %+v, %v", n, err)
		}
	}
}
