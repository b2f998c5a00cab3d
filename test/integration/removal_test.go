package integration

import (
	"cmp"
	"fmt"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	api "github.com/ais/ais/api/client"
)

// storeCoded fills a bucket with objects that are erasure-coded as they arrive.
func (f *fleet) storeCoded(bucket string, count int) (values []value) {
	n := f.nodes[0]
	wantCLI(f.t, n, "", "bucket", "create", bucket, "--policy", "ec=2+1")
	wantCLI(f.t, n, "", "wait", "rebalance")
	for i := range count {
		values = append(values, value{fmt.Sprint("k", i), 1, 4 << 20})
		storeValue(f.t, n, bucket, values[i])
	}
	wantCLI(f.t, n, "completed", "start", "ec", bucket, "--progress") // an upload falls back to copies if a holder is slow
	return values
}

func clusterOf(t testing.TB, n *node) (c api.Cluster) {
	t.Helper()
	if err := newRaw(n).rest(t.Context(), http.MethodGet, "/v1/cluster", nil, &c); err != nil {
		t.Fatal(err)
	}
	return c
}

func TestDiskIsDrainedWhenTheWaitReturns(t *testing.T) {
	t.Parallel()
	f := startFleet(t, 3, "--allow-shared-filesystem")
	n := f.nodes[0]
	values := f.storeCoded("coded", 4)
	wantCLI(t, n, "", "config", "cluster", "rebalance.bandwidth=1MiB")
	id, old := f.id(f.nodes[1]), f.nodes[1].mountpath()
	wantCLI(t, n, "", "storage", "mountpath", "attach", id, t.TempDir())
	wantCLI(t, n, "", "storage", "mountpath", "disable", id, old)
	wantCLI(t, n, "", "wait", "resilver")
	if left, err := filepath.Glob(filepath.Join(old, ".ais", "shards", "*.shard")); err != nil || len(left) > 0 {
		t.Fatalf("the disk still has the shards %v (%v)", left, err)
	}
	wantCLI(t, n, "safe to destroy", "cluster", "ok-to-stop", id, "--mountpath", old, "--destroy", "--wait")
	if err := os.RemoveAll(filepath.Join(old, ".ais")); err != nil {
		t.Fatal(err)
	}
	wantCLI(t, n, "", "config", "cluster", "rebalance.bandwidth=0")
	wantCLI(t, n, "is enabled", "storage", "mountpath", "replace", id, old)
	f.awaitVoters(hangMax, n, 3)
	wantRefusal(t, n, "no majority of the voters", "cluster", "ok-to-stop", id, f.id(f.nodes[2]))
	wantCLI(t, n, "safe to stop", "cluster", "ok-to-stop", f.id(f.nodes[2]), "--wait")
	f.nodes[2].stop()
	awaitValues(t, n, "coded", values)
	wantRefusal(t, n, "unknown whether it is safe", "cluster", "ok-to-stop", id)
}

// Shards also move between the remaining nodes. The replicas are few and of very different sizes.
func TestDecommissionMovesWhatItsPlanSays(t *testing.T) {
	t.Parallel()
	f, n := startTargets(t, 4)
	wantCLI(t, n, "", "bucket", "create", "plain", "--policy", "copies=2")
	wantCLI(t, n, "", "wait", "rebalance")
	for i := range 11 { // a takeover may copy the newest writes, which the job does not count, so they are less than a fifth
		storeValue(t, n, "plain", value{fmt.Sprint("k", i), 1, 1 << (20 - i)})
	}
	f.storeCoded("coded", 8)
	others := slices.DeleteFunc(clusterOf(t, n).Nodes, func(x api.Node) bool { return x.ID == f.id(n) })
	leaving := slices.MaxFunc(others, func(a, b api.Node) int { return cmp.Compare(a.Shards.Bytes, b.Shards.Bytes) })
	var plan api.MovePlan
	importOK(t, newRaw(n).rest(t.Context(), http.MethodGet, "/v1/cluster/nodes/"+leaving.ID+"/moves", nil, &plan))
	planned := plan.ShardBytes
	for _, m := range plan.Moves {
		planned += m.BytesIn
	}
	began := time.Now()
	wantCLI(t, n, "", "cluster", "decommission", leaving.ID)
	wantCLI(t, n, "", "wait", "rebalance")
	var jobs api.Xactions
	importOK(t, newRaw(n).rest(t.Context(), http.MethodGet, "/v1/xactions?kind=rebalance", nil, &jobs))
	var moved int64
	for _, x := range jobs.Xactions {
		if !x.Created.Before(began.Truncate(time.Millisecond)) {
			moved += x.Bytes
		}
	}
	if plan.ShardBytes == 0 || 5*max(planned-moved, moved-planned) > moved {
		t.Errorf("the plan has %d bytes, of which %d in shards, and the rebalance moved %d", planned, plan.ShardBytes, moved)
	}
	t.Logf("planned %d bytes and moved %d; the node held %d in shards", planned, moved, leaving.Shards.Bytes)
}

// The slots of both nodes move at once, and their shards hardly at all.
func TestStoppedNodesKeepTheirShardsDuringADecommission(t *testing.T) {
	t.Parallel()
	f, n := startTargets(t, 3)
	values := f.storeCoded("coded", 4)
	leaving := slices.Clone(f.nodes[1:])
	for _, x := range leaving {
		wantCLI(t, n, "", "config", "node", f.id(x), "rebalance.bandwidth=1KiB")
	}
	f.add("--roles", "target")
	f.add("--roles", "target")
	f.agree(hangMax)
	for _, x := range leaving {
		wantCLI(t, n, "", "cluster", "decommission", f.id(x))
	}
	eventually(t, hangMax, "the status counts the shards", func() error {
		r := clusterOf(t, n).Repair
		if r.BackfillSlots > 0 || len(r.Silent) > 0 || r.MovingShards == 0 || r.Bytes < r.MovingShards<<20 || !strings.Contains(n.metrics(), "ais_repair_remaining_bytes ") {
			return fmt.Errorf("got %+v", r)
		}
		return nil
	})
	wantRefusal(t, n, "has not ended", "wait", "rebalance", "--timeout=1s")
	for _, x := range leaving {
		x.kill()
	}
	eventually(t, hangMax, "the map settles", func() error {
		if m := clusterOf(t, n).Map; m.Settled != m.Version {
			return fmt.Errorf("got %+v", m)
		}
		return nil
	})
	for _, x := range leaving {
		wantRefusal(t, n, "coded set", "cluster", "forget", f.id(x))
		wantCLI(t, n, "", "config", "node", f.id(x), "rebalance.bandwidth=0")
	}
	leaving[0].launch()
	eventually(t, hangMax, "both have left the map", func() error {
		if c := clusterOf(t, n); len(c.Nodes) != 3 {
			return fmt.Errorf("%d nodes, repair %+v, notes %q", len(c.Nodes), c.Repair, c.Notes)
		}
		return nil
	})
	awaitValues(t, n, "coded", values)
	awaitTolerance(t, n, "coded", 1)
}

// shardNames returns the names of a mountpath's shard files that begin with a prefix.
func shardNames(t *testing.T, mountpath, prefix string) []string {
	t.Helper()
	names, err := fs.Glob(os.DirFS(filepath.Join(mountpath, ".ais", "shards")), prefix+"*.shard")
	importOK(t, err)
	return names
}

func TestDecommissionWaitsForAFailedDiskWithLastShards(t *testing.T) {
	t.Parallel()
	f := startFleet(t, 1)
	n := f.nodes[0]
	leaving, other := f.add("--roles", "target", "--allow-shared-filesystem"), f.add("--roles", "target")
	f.agree(hangMax)
	values := f.storeCoded("coded", 2)
	id, failed := f.id(leaving), leaving.mountpath()
	wantCLI(t, n, "", "config", "node", id, "rebalance.bandwidth=1KiB")
	wantCLI(t, n, "", "storage", "mountpath", "attach", id, t.TempDir())
	wantCLI(t, n, "", "cluster", "decommission", id, "--force")
	eventually(t, hangMax, "the slots have moved, and the shards have not", func() error {
		if r := clusterOf(t, n).Repair; r.BackfillSlots > 0 || len(r.Silent) > 0 || r.MovingShards == 0 {
			return fmt.Errorf("got %+v", r)
		}
		return nil
	})
	wantCLI(t, n, "", "config", "node", f.id(n), "rebalance.bandwidth=1KiB") // so that it rebuilds no shard of the stopped node
	other.stop()
	for _, needed := range shardNames(t, failed, "") {
		set := needed[:len(needed)-len("0.shard")]
		// The first node may have moved its shard to the stopped one, so the survivor can be on either.
		survivor := append(shardNames(t, n.mountpath(), set), shardNames(t, other.mountpath(), set)...)[0]
		for _, name := range shardNames(t, other.mountpath(), set) {
			if name != survivor {
				importOK(t, os.Remove(filepath.Join(other.mountpath(), ".ais", "shards", name)))
			}
		}
	}
	wantCLI(t, n, "", "storage", "mountpath", "disable", id, failed, "--force")
	other.start()
	wantCLI(t, n, "", "config", "node", id, "rebalance.bandwidth=0")
	stays := func() {
		if c := clusterOf(t, n); len(c.Nodes) != 3 {
			t.Fatal("the node has left with the last shards")
		}
	}
	eventually(t, hangMax, "it warns", func() error {
		stays()
		if r := clusterOf(t, n).Repair; r.BackfillSlots > 0 || !strings.Contains(leaving.logText(), "the decommission waits for data") {
			return fmt.Errorf("got %+v, and no warning", r)
		}
		return nil
	})
	wantRefusal(t, n, "", "wait", "rebalance", "--timeout=3s")
	stays()
	wantCLI(t, n, "", "storage", "mountpath", "enable", id, failed)
	wantCLI(t, n, "", "config", "node", f.id(n), "rebalance.bandwidth=0")
	eventually(t, hangMax, "it has left the map", func() error {
		if c := clusterOf(t, n); len(c.Nodes) != 2 {
			return fmt.Errorf("%d nodes, repair %+v, notes %q", len(c.Nodes), c.Repair, c.Notes)
		}
		return nil
	})
	awaitValues(t, n, "coded", values)
}
