package node

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/ais/mirror"
	"github.com/ais/ais/ais/nodedir"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/consensus"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/target/restorecheck"
)

// onDrives returns a node whose directory and mountpaths are side by side.
func onDrives(t *testing.T, drives int) Config {
	top := t.TempDir()
	cfg := testConfig(t, filepath.Join(top, "state"))
	cfg.Mountpaths = nil
	for i := range drives {
		cfg.Mountpaths = append(cfg.Mountpaths, filepath.Join(top, fmt.Sprint("drive", i)))
	}
	return cfg
}

// unmount moves directories away until mount is called.
func unmount(t *testing.T, dirs ...string) (mount func()) {
	for _, dir := range dirs {
		mustSucceed(t, os.Rename(dir, dir+".away"))
	}
	return func() {
		for _, dir := range dirs {
			mustSucceed(t, os.RemoveAll(dir))
			mustSucceed(t, os.Rename(dir+".away", dir))
		}
	}
}

func headerOn(mountpath string) string { return filepath.Join(mountpath, ".ais", mirror.HeaderBase) }

// startWithRemote runs a node that would show a restore, and has the users "kept" and "revoked".
func startWithRemote(t *testing.T, cfg Config) *running {
	n := start(t, cfg)
	n.remote("self", n)
	n.user("kept")
	n.user("revoked")
	return n
}

func (r *running) wantRevocation(restored bool) {
	r.t.Helper()
	r.wantUsers(map[string]bool{"kept": true, "revoked": false})
	if got := r.suspended(); got != restored {
		r.t.Errorf("the node counts as restored: got %t, want %t", got, restored)
	}
}

// launchWaiting returns when the node has logged that it waits for its drives.
func launchWaiting(t *testing.T, cfg Config) *running {
	waits, logged := context.WithCancel(t.Context())
	ready, served := context.WithCancel(t.Context())
	out := logWatchers{{"waiting for drives", logged}, {"msg=ready", served}}
	n := launch(t, cfg, Surroundings{Log: slog.New(slog.NewTextHandler(out, nil))})
	select {
	case <-waits.Done():
	case <-ready.Done():
		n.stop()
		t.Fatal("the node has started without its drives")
	case err := <-n.ended:
		t.Fatalf("the node has ended: %v", err)
	}
	return n
}

type logWatchers []logWatcher

func (all logWatchers) Write(line []byte) (int, error) {
	for _, w := range all {
		_, _ = w.Write(line) // it never fails
	}
	return len(line), nil
}

func TestAMirrorSucceedsALostOrOutdatedDirectory(t *testing.T) {
	t.Parallel()
	cfg := onDrives(t, 3)
	n := startWithRemote(t, cfg)
	n.bucket("photos")
	n.put("photos", "a", "some bytes")
	n.stop()

	mount := unmount(t, cfg.Dir, cfg.Mountpaths[0])
	n = start(t, cfg)
	if got := n.get("photos", "a"); got != "some bytes" {
		t.Errorf("without the first drive: got %q", got)
	}
	mustSucceed(t, n.client.DeleteUser(t.Context(), "revoked"))
	n.wantRevocation(false)
	n.stop()

	mount()
	n = start(t, cfg)
	n.wantRevocation(false)
	n.stop()

	mustSucceed(t, os.WriteFile(filepath.Join(cfg.Dir, "control/promise"), nil, 0o600))
	n = start(t, cfg)
	defer n.stop()
	n.wantRevocation(false)
	if got := n.get("photos", "a"); got != "some bytes" {
		t.Errorf("got %q", got)
	}
}

func TestEachMirrorHasAChangeWhenItIsAcknowledged(t *testing.T) {
	t.Parallel()
	cfg := onDrives(t, 2)
	n := startWithRemote(t, cfg)
	defer n.stop()
	mustSucceed(t, n.client.DeleteUser(t.Context(), "revoked"))
	for _, drive := range cfg.Mountpaths {
		m, err := mirror.Read(disk.OS(), filepath.Join(drive, ".ais"))
		mustSucceed(t, err)
		view, err := consensus.StateOf(m.Log, true)
		mustSucceed(t, err)
		_, kept := view.User("kept")
		if _, revoked := view.User("revoked"); revoked || !kept {
			t.Errorf("%s has the revoked user: %t, and the kept one: %t", drive, revoked, kept)
		}
	}
}

func TestCopiedMirrorsAreARestore(t *testing.T) {
	t.Parallel()
	cfg := onDrives(t, 2)
	n := startWithRemote(t, cfg)
	mustSucceed(t, n.client.DeleteUser(t.Context(), "revoked"))
	n.stop()
	unmount(t, cfg.Dir)
	for _, drive := range cfg.Mountpaths {
		unmount(t, drive)
		mustSucceed(t, os.Rename(readFiles(t, drive+".away").restore(t), drive))
	}
	n = start(t, cfg)
	defer n.stop()
	n.wantRevocation(true)
}

// The failed start counts as a restore, and so leaves a log with a higher index than any change that follows.
func TestAFailedSuccessionNeverWins(t *testing.T) {
	t.Parallel()
	cfg := onDrives(t, 2)
	n := startWithRemote(t, cfg)
	second := testConfig(t, t.TempDir())
	second.Mountpaths = cfg.Mountpaths
	mustSucceed(t, MarkRestored(second.Dir, discarded()))
	if err := Run(t.Context(), second, discarded()); !ais.IsKind(err, ais.Unavailable) {
		t.Fatalf("beside the running node: got %v, want its mountpaths to be locked", err)
	}
	mustSucceed(t, n.client.DeleteUser(t.Context(), "revoked"))
	n.stop()
	n = start(t, second)
	defer n.stop()
	n.wantRevocation(true)
}

func TestNoMirrorBringsBackALogThatWasGivenUp(t *testing.T) {
	t.Parallel()
	cfg := onDrives(t, 2)
	start(t, cfg).stop()
	onLine := cfg.dir(realMachine(), slog.New(slog.DiscardHandler))
	onLine.Bootstrap = []string{"node1:9000", "node2:9000"}
	onLine.AskLine = func(context.Context, ais.ClusterID, ais.NodeID) (nodedir.Line, error) { return nodedir.Line{}, nil }
	for name, giveUp := range map[string]func() error{
		"restored": func() error { return nodedir.RejoinRestored(onLine, restorecheck.Error{}) },
		"outdated": func() error { return nodedir.LeaveGeneration(onLine, 2) },
	} {
		mustSucceed(t, os.Remove(filepath.Join(cfg.Dir, "mirrored")))
		mustSucceed(t, giveUp())
		dir, err := nodedir.Lock(onLine)
		mustSucceed(t, err)
		mustSucceed(t, dir.AwaitDrives(t.Context(), func(string) {}))
		mustSucceed(t, dir.LoadToStart(t.Context()))
		if !dir.Joining() {
			t.Errorf("%s: the node has its old state again", name)
		}
		mustSucceed(t, dir.Close())
	}
}

func TestADriveThatHasMissedChangesDoesNotStartAlone(t *testing.T) {
	t.Parallel()
	cfg := onDrives(t, 4)
	startWithRemote(t, cfg).stop()
	mountLast := unmount(t, cfg.Mountpaths[3])
	n := start(t, cfg)
	mustSucceed(t, n.client.DeleteUser(t.Context(), "revoked"))
	n.cluster("expects the disk", func(c *api.Cluster) bool { return c.Nodes[0].Mountpaths[3].Returns })
	n.stop()

	mountLast()
	unmount(t, cfg.Dir)
	mount := unmount(t, cfg.Mountpaths[:3]...)
	n = launchWaiting(t, cfg)
	mount()
	n.awaitReady()
	n.wantRevocation(false)
	n.stop()

	unmount(t, cfg.Mountpaths[:3]...)
	launchWaiting(t, cfg).stop()
	mustSucceed(t, MarkRestored(cfg.Dir, discarded()))
	n = start(t, cfg)
	defer n.stop()
	n.wantRevocation(true)
}

func TestOnlyAGeneratedSecretIsMirroredAndADetachDeletesIt(t *testing.T) {
	t.Parallel()
	cfg := onDrives(t, 3)
	n := start(t, cfg)
	secret := strings.TrimSpace(readFiles(t, cfg.Dir)["secret"])
	hasSecret := func(mountpath string) bool {
		header, _ := os.ReadFile(headerOn(mountpath)) // no file, no secret
		return strings.Contains(string(header), secret)
	}
	if !hasSecret(cfg.Mountpaths[2]) {
		t.Error("a mirror lacks the generated secret")
	}
	_, err := n.client.ChangeMountpath(t.Context(), n.node().ID, api.DetachMountpath, api.MountpathChange{Path: cfg.Mountpaths[2], Force: true})
	mustSucceed(t, err)
	if hasSecret(cfg.Mountpaths[2]) {
		t.Error("a detached disk has the secret")
	}
	_, err = n.client.ChangeConfig(t.Context(), api.SettingsChange{"cluster.lease": new("2s")})
	mustSucceed(t, err)
	n.stop()

	unmount(t, cfg.Dir)
	mustSucceed(t, ForceNew(t.Context(), cfg, discarded(), copyOn(cfg.Mountpaths[0])))
	start(t, cfg).stop()
	if !hasSecret(cfg.Mountpaths[0]) {
		t.Error("the start after force-new has replaced the secret")
	}

	cfg.Secret = secret
	start(t, cfg).stop()
	if hasSecret(cfg.Mountpaths[0]) {
		t.Error("a mirror has a configured secret")
	}
}
