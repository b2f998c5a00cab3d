package integration

import (
	"fmt"
	"os"
	"path/filepath"
	"syscall"
	"testing"
)

// TestWritesGoOnWhileANodeOpensItsStores holds a restarted target in the opening of its index, as a long rebuild does.
func TestWritesGoOnWhileANodeOpensItsStores(t *testing.T) {
	t.Parallel() // it mostly waits
	f, n := startTargets(t, 3)
	values := f.smallBucket("plain", "copies=2")
	slow := f.nodes[2]
	id := f.id(slow)
	for round, end := range []func(){slow.stop, slow.kill} {
		end()
		restore := blockIndex(t, slow)
		slow.launch()
		f.set(map[string]string{"ec.idle": fmt.Sprint(2+round, "h")})
		index := n.counter("ais_control_index")
		eventually(t, hangMax, "the node follows the control state", func() error {
			if _, err := slow.askAdmin(t.Context(), "/metrics"); err != nil {
				return err
			}
			if got := slow.counter("ais_control_index"); got < index {
				return fmt.Errorf("control index %v, want %v", got, index)
			}
			return nil
		})
		for i := range values {
			values[i] = value{values[i].key, uint64(2 + round), 100}
			storeValue(t, n, "plain", values[i])
		}
		state, err := cluster(t.Context(), n)
		importOK(t, err)
		if got := shownNode(state, id).State; got != "down" || slow.ready() == nil {
			t.Fatalf("round %d: the node is %s (ready: %v), want down and not ready", round, got, slow.ready())
		}
		slow.kill()
		restore()
		slow.start()
		f.agree(hangMax)
		f.awaitSettled(hangMax)
		awaitValues(t, slow, "plain", values)
	}
	f.audited(hangMax, n, true)
}

// blockIndex replaces the manifests of a stopped node's index with pipes, which nobody can open for reading.
func blockIndex(t *testing.T, n *node) (restore func()) {
	t.Helper()
	names, err := filepath.Glob(filepath.Join(n.mountpath(), ".ais", "index", "MANIFEST-*"))
	if err != nil || len(names) == 0 {
		t.Fatalf("the index has the manifests %q: %v", names, err)
	}
	aside := n.dir // on the same file system
	for _, name := range names {
		importOK(t, os.Rename(name, filepath.Join(aside, filepath.Base(name))))
		importOK(t, syscall.Mkfifo(name, 0o600))
	}
	return func() {
		for _, name := range names {
			importOK(t, os.Rename(filepath.Join(aside, filepath.Base(name)), name))
		}
	}
}

// Of two nodes only the first votes, so it stays primary while it opens its index.
func TestWritesGoOnWhileThePrimaryOpensItsStores(t *testing.T) {
	t.Parallel() // it mostly waits
	f := startRealFleet(t, 2)
	slow, n := f.nodes[0], f.nodes[1]
	values := f.smallBucket("plain", "copies=2")
	wantCLI(t, n, "", "bucket", "props", "plain", "min_copies=1") // the cluster has only two disks
	f.awaitSettled(hangMax)
	slow.kill()
	restore := blockIndex(t, slow)
	slow.launch()
	f.awaitState(hangMax, n, f.id(slow), "down")
	for i := range values {
		values[i] = value{values[i].key, 2, 100}
		storeValue(t, n, "plain", values[i])
	}
	eventually(t, hangMax, "an unknown bucket is reported as such", func() error {
		if r, err := newRaw(n).do(t.Context(), call{method: "GET", path: "/unknown"}); err != nil || r.code != "NoSuchBucket" {
			return fmt.Errorf("got %v, %v", r, err)
		}
		return nil
	})
	slow.kill()
	restore()
	slow.start()
	f.agree(hangMax)
	awaitValues(t, slow, "plain", values)
}
