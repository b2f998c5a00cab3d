package cli

import (
	"regexp"
	"strings"
	"testing"

	api "github.com/ais/ais/api/client"
)

func TestStorageVerbs(t *testing.T) {
	const a = "1a2b000000000001"
	post := "POST /v1/nodes/" + a + "/mountpaths/"
	disks := []api.Mountpath{{ID: "00000000000000b1", Path: "/d1", State: "enabled"}, {ID: "00000000000000b2", Path: "/d2", State: "detaching", Leaving: 9, LeavingShards: 2},
		{ID: "00000000000000b4", Path: "/d4", State: "disabled", Missed: 7}}
	for _, test := range []struct {
		args, asks, says string
	}{
		{"storage mountpath attach 1a2b /d1", post + "attach", "mountpath /d1 of node " + a + " is enabled\n"},
		{"storage mountpath detach 1a2b /d2", post + "detach", "mountpath /d2 of node " + a + " is detaching: 7 slots and 2 shards are still to move ('ais wait resilver' waits)\n"},
		{"storage mountpath detach 1a2b /d3 --force", post + "detach", "mountpath /d3 of node " + a + " is detached\n"},
		{"storage mountpath detach 1a2b /d4 --force", post + "detach", "mountpath /d4 of node " + a + " is disabled: 7 slots have no complete copy on the node's other disks; other nodes may have one\n"},
		{"storage mountpath enable 1a2b 00000000000000b1 --at /new", post + "enable", "mountpath /d1 of node " + a + " is enabled\n"},
		{"advanced resilver 1a2b", "POST /v1/xactions", "Started resilver \"NGxmOthtE\", use 'ais show job xaction NGxmOthtE' to monitor the progress\n"},
		{"advanced resilver", "POST /v1/xactions", "Started resilver \"NGxmOthtE\", use 'ais show job xaction NGxmOthtE' to monitor the progress\n"},
		{"cluster forget 1a2b /d2", "POST /v1/cluster/nodes/" + a + "/forget?mountpath=%2Fd2", "mountpath /d2 of node " + a + " (10.0.0.1) is forgotten (map version 3)\n"},
		{"cluster forget 1a2b /d1 --force", "POST /v1/cluster/nodes/" + a + "/forget?force=true&mountpath=%2Fd1", "mountpath /d1 of node " + a + " (10.0.0.1) is forgotten (map version 3)\n"},
	} {
		c := &canned{t: t, replies: map[string]any{"GET /v1/cluster": three()}}
		switch {
		case strings.HasPrefix(test.asks, post):
			c.replies[test.asks] = api.Mountpaths{Mountpaths: disks}
		case strings.Contains(test.asks, "/forget"):
			c.replies[test.asks] = api.Changed{Map: api.MapSummary{Version: 3}}
		default:
			c.replies[test.asks] = api.Xaction{ID: "NGxmOthtE", Kind: "resilver"}
		}
		code, got, stderr := c.run("", strings.Fields(test.args)...)
		if code != 0 || got != test.says || c.asked[len(c.asked)-1] != test.asks {
			t.Errorf("%s: got %d %q %q, asked %q; want %q by %q", test.args, code, got, stderr, c.asked, test.says, test.asks)
		}
	}
}

func TestWhatIsNotReportedIsUnknown(t *testing.T) {
	target := []string{"target"}
	disks := []api.Mountpath{{Path: "/d1", State: api.StateEnabled}, {Path: "/d2", State: api.StateEnabled, Pool: api.PoolCapacity, Total: 1 << 30}}
	c := &canned{t: t, replies: map[string]any{"GET /v1/cluster": api.Cluster{Nodes: []api.Node{
		{ID: "aa", Roles: target, State: "down"},
		{ID: "bb", Roles: target, State: "alive", Mountpaths: disks},
		{ID: "cc", Roles: target, State: "alive"},
		{ID: "dd", Roles: []string{"proxy"}, State: "down"},
	}, Pools: []api.Pool{{Name: api.PoolMain, Mountpaths: 1}, {Name: api.PoolCapacity, Mountpaths: 1, Total: 1 << 30}}}}}
	if _, got, _ := c.run("", "show", "cluster"); !strings.Contains(got, "main: unknown") || strings.Contains(got, "capacity: unknown") {
		t.Errorf("only the main pool has a late disk, but the status is\n%s", got)
	}
	for command, want := range map[string]string{
		"storage": `^bb +/d1 +enabled +main( +unknown){4} .*\nbb +/d2 +enabled +capacity .*\naa +- +unknown( +-){7} +the node is down\ncc .* does not answer\n$`,
		"cluster": `\nbb .* unknown +unknown `,
	} {
		if _, got, stderr := c.run("", "show", command, "--no-headers"); !regexp.MustCompile(want).MatchString(got) {
			t.Errorf("show %s: got\n%s%s\nwant %s", command, got, stderr, want)
		}
	}
}
