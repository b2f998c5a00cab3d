package integration

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	api "github.com/ais/ais/api/client"
)

// autoCluster has a bucket with the policy auto beside one with three copies.
type autoCluster struct {
	*fleet
	values []value
}

// newDisk returns a directory on a filesystem of its own.
func newDisk(t testing.TB) string {
	dir := t.TempDir()
	mountTmpfs(t, dir, 512<<20)
	return filepath.Join(dir, "m")
}

// settle waits until the policy auto means what is wanted, and its bucket survives what the copies do. It then stores an
// object that is coded as it arrives, which must not change that.
func (c *autoCluster) settle(want string) {
	c.t.Helper()
	n := c.nodes[0]
	equal := func() error {
		state, err := cluster(c.t.Context(), n)
		if err != nil {
			return err
		}
		if state.AutoPolicy != want || state.Repair == nil || !state.Repair.Done || state.Map.Settled != state.Map.Version {
			return fmt.Errorf("auto means %s, with the repair %+v: %v", state.AutoPolicy, state.Repair, state.Notes)
		}
		leaving := slices.ContainsFunc(state.Nodes, func(x api.Node) bool { return x.State != "alive" })
		if auto, copies := state.Buckets[0].Tolerance, state.Buckets[1].Tolerance; auto != copies || leaving {
			return fmt.Errorf("auto survives %+v, and three copies %+v: %v", auto, copies, state.Notes)
		}
		return nil
	}
	eventually(c.t, jobWait, "auto is "+want+", and as safe as three copies", equal)
	v := value{fmt.Sprint("k", len(c.values)), 1, 4 << 20}
	c.values = append(c.values, v)
	storeValue(c.t, n, "auto", v)
	if want != "copies=3" { // an upload falls back to copies if a holder is slow
		wantCLI(c.t, n, "completed", "start", "ec", "auto", "--progress")
	}
	eventually(c.t, jobWait, "a new object is as safe", equal)
	awaitValues(c.t, n, "auto", c.values)
}

func (c *autoCluster) wantShards(some bool) {
	c.t.Helper()
	eventually(c.t, jobWait, "the shards follow the policy", func() error {
		var shards int64
		for _, n := range clusterOf(c.t, c.nodes[0]).Nodes {
			if n.Shards != nil {
				shards += n.Shards.Shards
			}
		}
		if (shards > 0) != some {
			return fmt.Errorf("got %d shards", shards)
		}
		return nil
	})
}

// decommission removes the newest node.
func (c *autoCluster) decommission(flags ...string) {
	c.t.Helper()
	last := c.nodes[len(c.nodes)-1]
	wantCLI(c.t, c.nodes[0], "", append([]string{"cluster", "decommission", c.id(last)}, flags...)...)
	wantCLI(c.t, c.nodes[0], "", "wait", "rebalance")
	c.nodes = c.nodes[:len(c.nodes)-1]
}

// At the default size it leaves out some of the shapes.
func TestAutoFollowsAClusterThatGrowsAndShrinks(t *testing.T) {
	aloneIfFull(t)
	if os.Getuid() != 0 {
		inNamespace(t)
		return
	}
	c := &autoCluster{fleet: startFleet(t, 1, "--mountpath", newDisk(t))}
	n := c.nodes[0]
	c.set(map[string]string{"ec.rewrite_after": "0s"})
	wantCLI(t, n, "", "bucket", "create", "auto", "--policy", "auto")
	wantCLI(t, n, "", "bucket", "create", "copies", "--policy", "copies=3")
	c.settle("copies=3")

	var disks []string
	for range 5 {
		disks = append(disks, newDisk(t))
		wantCLI(t, n, "", "storage", "mountpath", "attach", c.id(n), disks[len(disks)-1])
	}
	c.settle("ec=4+2")
	c.wantShards(true)
	wantCLI(t, n, "is enabled", "storage", "mountpath", "detach", c.id(n), disks[4]) // until the set is narrowed
	wantCLI(t, n, "", "wait", "resilver")
	if left := clusterOf(t, n).Nodes[0].Mountpaths; len(left) != 5 {
		t.Fatalf("the wait has returned with the disks %+v", left)
	}
	c.settle("ec=3+2")

	// The first node is larger than the others, but not by so much that copies give more room.
	byNodes := sized([]string{"", "", "ec=2+2"}, []string{"ec=2+2", "copies=3", "ec=2+2", "ec=3+2", "ec=4+2"})
	for _, want := range byNodes {
		c.add("--mountpath", newDisk(t), "--mountpath", newDisk(t))
		if want != "" {
			c.settle(want)
		}
	}
	for len(c.nodes) > 4 {
		c.decommission()
		c.settle(byNodes[len(c.nodes)-2])
	}
	c.decommission()
	c.wantShards(false)
	c.settle("copies=3")
	if !full() {
		return
	}
	c.decommission()
	c.settle("ec=2+2")
	c.decommission("--force") // one node survives no node failure
	c.settle("ec=3+2")
	for _, disk := range disks[:2] {
		wantCLI(t, n, "", "storage", "mountpath", "detach", c.id(n), disk)
		wantCLI(t, n, "", "wait", "resilver")
	}
	c.settle("copies=3")
	c.wantShards(false)
}
