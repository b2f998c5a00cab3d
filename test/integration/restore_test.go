package integration

import (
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
	"time"

	"github.com/ais/ais/internal/flow"
)

// restorePoll is how long a writer waits after its node has refused a connection.
const restorePoll = 20 * time.Millisecond

// restoreRig is three nodes with a bucket of two copies. The last node has two disks, and is the one to be restored.
type restoreRig struct {
	*fleet
	first, victim *node
	disks         []string
	values        []value
	deleted       []string
	round         uint64
}

func startRestoreRig(t *testing.T) *restoreRig {
	f := startFleet(t, 2)
	r := &restoreRig{fleet: f, first: f.nodes[0], disks: []string{filepath.Join(t.TempDir(), "disk"), filepath.Join(t.TempDir(), "disk")}}
	r.victim = f.add("--allow-shared-filesystem", "--mountpath", r.disks[0], "--mountpath", r.disks[1])
	f.awaitVoters(hangMax, r.first, 3)
	wantCLI(t, r.first, "", "config", "cluster", "cluster.lease="+testLease)
	r.values = f.smallBucket("plain", "copies=2")
	r.settle()
	return r
}

func (r *restoreRig) settle() {
	r.agree(hangMax)
	r.awaitSettled(hangMax)
}

// snapshotOf copies directories of a node, and returns the function that puts the copies back.
func snapshotOf(t testing.TB, n *node, dirs ...string) (restore func()) {
	t.Helper()
	if n.running() {
		n.pauseProcess()
		defer n.resume()
	}
	for _, dir := range dirs {
		eventually(t, hangMax, "a snapshot is taken", func() error {
			return errors.Join(os.RemoveAll(dir+".snapshot"), exec.CommandContext(t.Context(), "cp", "-a", dir, dir+".snapshot").Run())
		})
	}
	return func() {
		for _, dir := range dirs {
			if err := errors.Join(os.RemoveAll(dir), os.Rename(dir+".snapshot", dir)); err != nil {
				t.Fatal(err)
			}
		}
	}
}

// change overwrites all objects, deletes two and adds ten.
func (r *restoreRig) change() {
	r.round++
	for _, v := range r.values[:2] {
		if reply, _, err := compatCall("DELETE /plain/"+v.key, "").send(r.t.Context(), newRaw(r.first)); err != nil || reply.status != http.StatusNoContent {
			r.t.Fatalf("delete %s: %v, %v", v.key, reply, err)
		}
		r.deleted = append(r.deleted, v.key)
	}
	r.values = r.values[2:]
	for i := range 10 {
		r.values = append(r.values, value{key: fmt.Sprint("round", r.round, "-", i)})
	}
	for i := range r.values {
		r.values[i] = value{r.values[i].key, r.round + 1, 100}
		storeValue(r.t, r.first, "plain", r.values[i])
	}
}

// wantCurrent fails at the first outdated answer of a node. It repeats only requests that the node refuses.
func (r *restoreRig) wantCurrent(n *node) {
	r.t.Helper()
	want := map[string]string{}
	for _, v := range r.values {
		want[v.key] = string(v.bytes())
	}
	for _, key := range r.deleted {
		want[key] = ""
	}
	for key, content := range want {
		eventually(r.t, hangMax, "the node answers for "+key, func() error {
			reply, _, err := compatCall("GET /plain/"+key, "").send(r.t.Context(), newRaw(n))
			switch {
			case err != nil:
				return err
			case reply.status >= http.StatusInternalServerError:
				return fmt.Errorf("status %d", reply.status)
			case content == "" && reply.status != http.StatusNotFound, content != "" && string(reply.body) != content:
				r.t.Fatalf("the node answers with an outdated state of %s: status %d", key, reply.status)
			}
			return nil
		})
	}
}

func restoresNoticed(n *node) int {
	return strings.Count(n.logText(), "the disks may lack acknowledged writes")
}

// wantNoticed expects the victim to have noticed one restore for each change, and the other nodes none.
func (r *restoreRig) wantNoticed() {
	r.t.Helper()
	for _, n := range r.nodes {
		want := 0
		if n == r.victim {
			want = int(r.round)
		}
		if got := restoresNoticed(n); got != want {
			r.t.Fatalf("the node at %s has noticed %d restores, want %d", n.address(), got, want)
		}
	}
}

func TestRestoredDiskIsNoticed(t *testing.T) {
	t.Parallel()
	r := startRestoreRig(t)
	f, victim := r.fleet, r.victim
	verify := func() {
		r.wantCurrent(victim)
		r.wantNoticed()
		r.settle()
	}
	f.run(t, "one disk of a running node, with a settled map since", func(t *testing.T) {
		restore := snapshotOf(t, victim, r.disks[1])
		r.change()
		wantCLI(t, r.first, "", "start", "rebalance")
		wantCLI(t, r.first, "", "wait", "rebalance")
		r.settle()
		victim.kill()
		restore()
		victim.start()
		verify()
	})
	f.run(t, "the disks of a stopped node, marked down while its peers restart", func(t *testing.T) {
		victim.stop()
		restore := snapshotOf(t, victim, r.disks...)
		victim.start()
		r.settle()
		r.change()
		victim.stop()
		f.awaitState(hangMax, r.first, f.id(victim), "down")
		restore()
		for _, n := range f.others(victim) {
			n.stop()
		}
		f.begin(f.others(victim)...)
		victim.start()
		verify()
	})
	f.run(t, "the whole machine, with all nodes starting at once", func(t *testing.T) {
		restore := snapshotOf(t, victim, append([]string{filepath.Join(victim.dir, "data")}, r.disks...)...)
		r.change()
		victim.kill()
		for _, n := range f.others(victim) {
			n.stop()
		}
		restore()
		f.begin(f.nodes...)
		verify()
	})
	f.run(t, "one disk, with peers that start later", func(t *testing.T) {
		restore := snapshotOf(t, victim, r.disks[0])
		r.change()
		victim.kill()
		for _, n := range f.others(victim) {
			n.stop()
		}
		restore()
		progress := func() int { return strings.Count(victim.logText(), "msg=ready") + restoresNoticed(victim) }
		before := progress()
		victim.launch() // without a quorum it does not become ready
		eventually(t, hangMax, "the node has started, or its disk's tick has revealed the restore", func() error {
			if progress() == before {
				return errors.New("it is starting")
			}
			return nil
		})
		f.begin(f.others(victim)...)
		verify()
	})
	f.audited(hangMax, r.first, true)
}

func TestRestoredDiskIsNoticedWithoutAnotherReplica(t *testing.T) {
	t.Parallel()
	disk := filepath.Join(t.TempDir(), "disk")
	f := startFleet(t, 1, "--mountpath", disk)
	n := f.nodes[0]
	values := f.smallBucket("single", "copies=1")
	restore := snapshotOf(t, n, disk)
	storeValue(t, n, "single", value{"later", 1, 100})
	n.stop()
	restore()
	for range 2 {
		n.start()
		wantCLI(t, n, string(values[0].bytes()), "get", "single/"+values[0].key, "-")
		n.stop()
		if got := restoresNoticed(n); got != 1 {
			t.Fatalf("the node has noticed %d restores, want 1", got)
		}
	}
}

// TestCrashIsNoRestore kills nodes while writes are in flight. Some of those are then committed without the node, under
// the version that they got while it was a replica.
func TestCrashIsNoRestore(t *testing.T) {
	t.Parallel()
	r := startRestoreRig(t)
	var writers sync.WaitGroup
	done := make(chan struct{})
	for w := range 8 {
		client := newRaw(r.nodes[w%len(r.nodes)])
		writers.Go(func() {
			for i := 0; pace(t.Context()); i++ {
				select {
				case <-done:
					return
				default:
				}
				method := []string{"PUT", "PUT", "DELETE"}[i%3]
				if _, _, err := compatCall(fmt.Sprintf("%s /plain/w%d-%d", method, w, i%50), "").send(t.Context(), client); err != nil {
					_ = flow.Sleep(t.Context(), restorePoll) // its node is down
				}
			}
		})
	}
	defer writers.Wait()
	defer close(done)
	for _, step := range []struct {
		killed []*node
		down   bool
	}{{r.nodes[2:], false}, {r.nodes[2:], true}, {r.nodes, false}, {r.nodes[:2], false}} {
		r.wantCurrent(r.first)
		for _, n := range slices.Backward(step.killed) {
			n.kill()
		}
		if step.down {
			r.awaitState(hangMax, r.first, r.id(r.victim), "down")
			r.wantCurrent(r.first)
		}
		r.begin(step.killed...)
		r.settle()
	}
	r.wantCurrent(r.victim)
	r.wantNoticed()
}

// TestCompatRestoreInAMixedCluster restarts and restores a node whose peers run another version.
func TestCompatRestoreInAMixedCluster(t *testing.T) {
	t.Parallel()
	released := buildSource(t, extractRelease(t, previousRelease(t)))
	mixes := map[string][]int{"the node is upgraded": {2}, "its peers are upgraded": {0, 1}}
	if !full() {
		delete(mixes, "its peers are upgraded")
	}
	for name, upgraded := range mixes {
		t.Run(name, func(t *testing.T) {
			f := startFleetOf(t, released, 3)
			r := &restoreRig{fleet: f, first: f.nodes[0], victim: f.nodes[2]}
			r.values = f.smallBucket("plain", "copies=2")
			for _, i := range upgraded {
				f.nodes[i].kill()
				f.nodes[i].bin = realProgram
				f.nodes[i].start()
			}
			r.wantCurrent(r.victim)
			r.wantNoticed()

			r.settle()
			restore := snapshotOf(t, r.victim, r.victim.mountpath())
			r.change()
			r.victim.kill()
			restore()
			r.victim.start()
			r.wantCurrent(r.victim)
			r.wantNoticed()
		})
	}
}
