package integration

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// A voter whose control log has gone back starts only beside a node that has the newer state.
func TestRestoredVotersKeepTheNewerControlState(t *testing.T) {
	t.Parallel()
	f := startFleet(t, 3)
	f.awaitVoters(hangMax, f.nodes[0], 3)
	restored := f.nodes[2]
	log := filepath.Join(restored.dir, "data", "control")
	restored.stop()
	if err := os.CopyFS(log+".backup", os.DirFS(log)); err != nil {
		t.Fatal(err)
	}
	restored.start()
	f.awaitVoters(hangMax, restored, 3)
	wantCLI(t, restored, "", "bucket", "create", "newer")
	restored.stop()
	f.nodes[0].kill()
	f.nodes[1].kill()
	if err := errors.Join(os.RemoveAll(log), os.Rename(log+".backup", log)); err != nil {
		t.Fatal(err)
	}

	restored.launch()
	eventually(t, hangMax, "the node refuses to start", func() error {
		if restored.running() || !strings.Contains(restored.logText(), "older than its disks") {
			return errors.New(restored.logTail(3))
		}
		return nil
	})
	f.begin(f.nodes[:2]...)
	f.nodes[0].awaitReady()
	restored.start()
	wantCLI(t, restored, "", "ls", "newer")
}

// The first node goes back to the time before the others got their votes. It must not lead them by its old log.
func TestRestoredSoleVoterJoinsTheLaterVoters(t *testing.T) {
	t.Parallel()
	f := startFleet(t, 2)
	restored := f.nodes[0]
	f.awaitSettled(hangMax)
	log := filepath.Join(restored.dir, "data", "control")
	if err := os.CopyFS(log+".backup", os.DirFS(log)); err != nil {
		t.Fatal(err)
	}
	f.add()
	f.awaitVoters(hangMax, f.nodes[1], 3)
	wantCLI(t, restored, "", "bucket", "create", "newer")
	restored.kill()
	if err := errors.Join(os.RemoveAll(log), os.Rename(log+".backup", log)); err != nil {
		t.Fatal(err)
	}

	restored.start()
	wantCLI(t, restored, "", "ls", "newer")
	if got := strings.Count(restored.logText(), "this node was restored"); got != 1 {
		t.Errorf("the log reports %d restores, want 1", got)
	}
}
