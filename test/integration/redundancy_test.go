package integration

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	api "github.com/ais/ais/api/client"
)

// tryCLI runs the command line against a node and returns all its output.
func tryCLI(t testing.TB, n *node, args ...string) (string, error) {
	ctx, cancel := context.WithTimeout(t.Context(), hangMax)
	defer cancel()
	c := newRaw(n)
	cmd := exec.CommandContext(ctx, n.cli(), withDefaults(args, "--endpoint", n.url())...)
	cmd.Env = append(environment(), "AIS_ACCESS_KEY="+c.key, "AIS_SECRET_KEY="+c.secret)
	out, err := cmd.CombinedOutput()
	return string(out), err
}

// wantCLI expects a command to succeed and to print a text.
func wantCLI(t testing.TB, n *node, text string, args ...string) {
	t.Helper()
	if out, err := tryCLI(t, n, args...); err != nil || !strings.Contains(out, text) {
		t.Fatalf("ais %s: %v\n%s\nwant success and %q", strings.Join(args, " "), err, out, text)
	}
}

func wantRefusal(t testing.TB, n *node, text string, args ...string) {
	t.Helper()
	if out, err := tryCLI(t, n, args...); err == nil || !strings.Contains(out, text) {
		t.Fatalf("ais %s: %v\n%s\nwant a failure and %q", strings.Join(args, " "), err, out, text)
	}
}

// awaitTolerance waits until a bucket follows its policy and survives so many node failures.
func awaitTolerance(t testing.TB, n *node, bucket string, nodes int) (b api.Bucket) {
	t.Helper()
	eventually(t, hangMax, fmt.Sprintf("%s survives the loss of %d nodes", bucket, nodes), func() error {
		b = api.Bucket{}
		if err := newRaw(n).rest(t.Context(), http.MethodGet, "/v1/buckets/"+bucket, nil, &b); err != nil {
			return err
		}
		if b.Converting || b.Tolerance == nil || b.Tolerance.Nodes != nodes {
			return fmt.Errorf("converting %v, tolerance %+v", b.Converting, b.Tolerance)
		}
		return nil
	})
	return b
}

// startTargets starts one voter and further targets, so that any of those can be lost.
func startTargets(t *testing.T, count int) (*fleet, *node) {
	f := startFleet(t, 1)
	for range count - 1 {
		f.layOut("--roles", "target")
	}
	f.begin(f.nodes[1:]...)
	f.know()
	f.agree(hangMax)
	return f, f.nodes[0]
}

// smallBucket creates a bucket with a few small objects.
func (f *fleet) smallBucket(bucket, policy string) (all []value) {
	f.t.Helper()
	wantCLI(f.t, f.nodes[0], "", "bucket", "create", bucket, "--policy", policy)
	wantCLI(f.t, f.nodes[0], "", "wait", "rebalance")
	for i := range 30 {
		all = append(all, value{fmt.Sprint("k", i), 1, 20_000})
		storeValue(f.t, f.nodes[0], bucket, all[i])
	}
	return all
}

func storeValue(t testing.TB, n *node, bucket string, v value) {
	t.Helper()
	if r, _, err := compatCall("PUT /"+bucket+"/"+v.key, string(v.bytes())).send(t.Context(), newRaw(n)); err != nil || r.status != http.StatusOK {
		t.Fatalf("put %s: %v, %v", v.key, r, err)
	}
}

func awaitValues(t testing.TB, n *node, bucket string, all []value) {
	t.Helper()
	for _, v := range all {
		awaitValue(t, newRaw(n), bucket, v)
	}
}

// TestPolicyChangesKeepObjects takes versions, locks, encrypted objects and open uploads through every kind of change.
func TestPolicyChangesKeepObjects(t *testing.T) {
	t.Parallel()
	d := storeDataset(t, program, levelOfRelease1)
	f, n := d.fleet, d.fleet.nodes[0]
	var page api.BucketPage
	if err := d.client.rest(t.Context(), http.MethodGet, "/v1/buckets", nil, &page); err != nil {
		t.Fatal(err)
	}
	buckets := slices.DeleteFunc(page.Buckets, func(b api.Bucket) bool { return b.Name == "packed" })
	wantRefusal(t, n, "--force", "bucket", "props", "objects", "policy=copies=1")
	for i, step := range []struct {
		policy, warning string
		nodes           int
	}{{"copies=3", "", 2}, {"ec=2+1", "drops from 2 failures to 1", 1}, {"ec=1+2", "", 2}, {"copies=2", "drops", 1}} {
		var changes sync.WaitGroup
		for _, b := range buckets {
			changes.Go(func() {
				if out, err := tryCLI(t, n, "bucket", "props", b.Name, "policy="+step.policy); err != nil || !strings.Contains(out, step.warning) {
					t.Errorf("%s to %s: %v\n%s", b.Name, step.policy, err, out)
				}
			})
		}
		changes.Wait()
		if i == 0 { // the jobs resume, and finish while a node is away
			f.nodes[2].kill()
			awaitTolerance(t, n, "objects", 1)
			f.nodes[2].start()
		}
		for _, b := range buckets {
			if step.policy == "ec=2+1" {
				wantCLI(t, n, "completed", "start", "ec", b.Name, "--progress")
			}
			awaitTolerance(t, n, b.Name, step.nodes)
		}
		if step.policy == "copies=2" {
			d.finishOpenUploads()
		}
		d.verify(step.policy)
	}
}

// upgradeConvertedBucket upgrades a bucket that a release changed to erasure coding without adding entry replicas.
func upgradeConvertedBucket(t *testing.T) {
	t.Parallel()
	forEachRelease(t, func(t *testing.T, source string) {
		f := startFleetOf(t, buildSource(t, source), 3)
		n := f.nodes[0]
		values := f.smallBucket("converted", "copies=2")
		wantCLI(t, n, "ec=1+2", "bucket", "props", "converted", "policy=ec=1+2")
		wantCLI(t, n, "completed", "start", "ec", "converted", "--progress")
		f.upgradeTogether()
		if b := awaitTolerance(t, n, "converted", 2); b.Policy != "ec=1+2" {
			t.Errorf("got policy %s, want ec=1+2", b.Policy)
		}
		awaitValues(t, n, "converted", values)
		f.audited(hangMax, n, true)
	})
}

func TestWorkGoesOnWithANodeAway(t *testing.T) {
	t.Parallel()
	f, n := startTargets(t, 4)
	old := f.smallBucket("old", "copies=2")
	wantCLI(t, n, "only voter: losing it stops all service", "show", "cluster")
	wantCLI(t, n, "bucket old survives the loss of 0 more nodes", "cluster", "maintenance", "start", f.id(f.nodes[3]))
	wantCLI(t, n, "", "wait", "rebalance")
	f.nodes[3].stop()
	wantCLI(t, n, "", "start", "rebalance")
	wantCLI(t, n, "", "wait", "rebalance")
	awaitTolerance(t, n, "old", 0)
	if want := `ais_bucket_tolerance{bucket="old",unit="nodes"} 0`; !strings.Contains(n.metrics(), want) {
		t.Errorf("the metrics lack %s", want)
	}

	wantCLI(t, n, "", "config", "cluster", "vacuum.min_age=1s")
	values := f.smallBucket("coded", "ec=2+1")
	wantCLI(t, n, "completed", "start", "ec", "coded", "--progress")
	if len(shardsOf(t, n)) == 0 {
		t.Fatal("nothing was erasure-coded")
	}
	wantCLI(t, n, "", "bucket", "props", "coded", "policy=copies=2")
	f.everywhere(hangMax, "the coded sets are freed", func(n *node) error {
		if left := shardsOf(t, n); len(left) > 0 {
			return fmt.Errorf("%d shards are left", len(left))
		}
		return nil
	})
	awaitValues(t, n, "coded", values)
	awaitValues(t, n, "old", old)
}

// TestUnreadableCodedSets restarts a node without its index while the other shards of its sets are unreachable.
func TestUnreadableCodedSets(t *testing.T) {
	t.Parallel()
	f, n := startTargets(t, 3)
	plain, coded := f.smallBucket("plain", "copies=3"), f.smallBucket("coded", "ec=2+1")
	for i := range 6 {
		coded = append(coded, value{fmt.Sprint("large", i), 1, 3 << 20})
		storeValue(t, n, "coded", coded[len(coded)-1])
	}
	wantCLI(t, n, "completed", "start", "ec", "coded", "--progress")
	awaitTolerance(t, n, "plain", 2)
	for _, each := range slices.Backward(f.nodes) {
		each.stop()
	}
	if err := os.RemoveAll(filepath.Join(n.mountpath(), ".ais", "index")); err != nil {
		t.Fatal(err)
	}
	n.start()
	awaitValues(t, n, "plain", plain)
	wantCLI(t, n, "bucket coded is partly unreadable", "show", "cluster")

	f.begin(f.nodes[1:]...)
	awaitTolerance(t, n, "coded", 1)
	f.audited(hangMax, n, true)
	awaitValues(t, n, "coded", coded)

	wantCLI(t, n, "", "bucket", "rm", "plain", "--force")
	wantRefusal(t, n, "would lose data when any one node fails", "cluster", "decommission", f.id(f.nodes[2]))
	wantCLI(t, n, "drops from 1 node to 0", "cluster", "decommission", f.id(f.nodes[2]), "--force")
	awaitTolerance(t, n, "coded", 0)
	wantRefusal(t, n, "tolerance: bucket coded survives the loss of 0 nodes", "audit")
}

func TestRestoredNodeRejoins(t *testing.T) {
	t.Parallel()
	f := startFleet(t, 3)
	f.awaitVoters(hangMax, f.nodes[0], 3)
	values := f.smallBucket("plain", "copies=2")
	n, restored := f.nodes[0], f.nodes[2]
	data := filepath.Join(restored.dir, "data")
	wantCLI(t, n, "", "bucket", "create", "single", "--policy", "copies=1")
	f.awaitSettled(hangMax)
	replicated, single := followFeed(t, newRaw(n), "plain"), followFeed(t, newRaw(n), "single")
	// Only the first snapshot is from an earlier incarnation. Nothing but the objects tells the second one apart.
	for round, restarted := range []bool{true, false} {
		restored.pauseProcess()
		eventually(t, hangMax, "a snapshot is taken", func() error {
			return errors.Join(os.RemoveAll(data+".snapshot"), exec.CommandContext(t.Context(), "cp", "-a", data, data+".snapshot").Run())
		})
		if restored.resume(); restarted {
			restored.stop()
			restored.start()
		}
		f.agree(hangMax)
		f.awaitSettled(hangMax)
		for i := range values {
			values[i] = value{values[i].key, uint64(2 + round), 100}
			storeValue(t, n, "plain", values[i])
		}
		restored.kill()
		if err := errors.Join(os.RemoveAll(data), os.Rename(data+".snapshot", data)); err != nil {
			t.Fatal(err)
		}
		restored.start()
		for _, v := range values {
			if r := compatCall("GET /plain/"+v.key, "").must(t, newRaw(restored)); !bytes.Equal(r.body, v.bytes()) {
				t.Fatalf("round %d: the restored node serves an old value of %s", round, v.key)
			}
		}
		f.agree(hangMax)
		f.audited(hangMax, n, true)
		replicated.wantEqualToListing()
		single.wantExpired()
	}
}

// TestOfflineRebuildKeepsCopyCounts fails if the rebuilt index files records under another copy count than the peers'.
func TestOfflineRebuildKeepsCopyCounts(t *testing.T) {
	t.Parallel()
	f, n := startTargets(t, 2)
	f.smallBucket("plain", "copies=2")
	other := f.nodes[1]
	other.stop()
	wantCLI(t, n, "", "volume", "rebuild", "--dir", filepath.Join(other.dir, "data"))
	other.start()
	f.agree(hangMax)
	f.audited(hangMax, n, false)
}
