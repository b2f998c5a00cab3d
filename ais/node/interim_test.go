package node

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"go.etcd.io/raft/v3/raftpb"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/consensus"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/raftlog"
	"github.com/ais/ais/mountpath/volume"
)

// oldPair returns two stopped nodes with an object, whose logs say that release 0.5.0 ran last. The first is the voter.
func oldPair(t *testing.T) (voter, other Config, otherID string) {
	voter, other = testConfig(t, t.TempDir()), testConfig(t, t.TempDir())
	voter.Secret, other.Secret = "a secret of some length", "a secret of some length"
	other.Join = []string{voter.Listen}
	first, second := start(t, voter), start(t, other)
	first.bucket("photos")
	first.put("photos", "cat", "a picture")
	second.stop()
	first.stop()
	seat, _ := lowerLevel(t, voter, 0)
	_, id := lowerLevel(t, other, seat)
	return voter, other, id.String()
}

// lowerLevel replaces a node's log by a snapshot at level 14. A voter of 0 is the node itself.
func lowerLevel(t *testing.T, cfg Config, voter ais.SeatID) (ais.SeatID, ais.NodeID) {
	return lowerLevelTo(t, cfg, voter, 14)
}

func lowerLevelTo(t *testing.T, cfg Config, voter ais.SeatID, level int) (ais.SeatID, ais.NodeID) {
	s := discarded()
	log, boot, err := raftlog.Open(raftlog.Options{FS: s.machine().FS, Dir: filepath.Join(cfg.Dir, "control"), Logger: s.Log})
	mustSucceed(t, err)
	view, err := consensus.StateOf(boot, true)
	mustSucceed(t, err)
	data, err := control.EncodeSnapshot(view)
	mustSucceed(t, err)
	for _, field := range []string{"level", "command"} {
		data = bytes.ReplaceAll(data, fmt.Appendf(nil, "%q:%d", field, control.Level), fmt.Appendf(nil, "%q:%d", field, level))
	}
	if voter == 0 {
		voter = boot.Seat
	}
	conf := &raftpb.ConfState{Voters: []uint64{uint64(voter)}}
	for _, n := range view.Map().Nodes() {
		if n.Seat != voter {
			conf.Learners = append(conf.Learners, uint64(n.Seat))
		}
	}
	last := boot.Entries[len(boot.Entries)-1]
	mustSucceed(t, log.Write(raftlog.Batch{Compact: &raftlog.Snapshot{Index: last.GetIndex(), Term: last.GetTerm(), Conf: conf, Data: data}}))
	mustSucceed(t, log.Close())
	self, _ := view.Map().BySeat(boot.Seat)
	return boot.Seat, self.ID
}

// mountpathFiles returns the digest of each file on a node's mountpaths.
func mountpathFiles(t *testing.T, cfg Config) map[string][sha256.Size]byte {
	files := map[string][sha256.Size]byte{}
	for _, dir := range cfg.Mountpaths {
		mustSucceed(t, filepath.WalkDir(dir, func(name string, entry fs.DirEntry, err error) error {
			if err != nil || entry.IsDir() {
				return err
			}
			b, err := os.ReadFile(name)
			files[name] = sha256.Sum256(b)
			return err
		}))
	}
	return files
}

// startWaiting runs a node until its status names the node that it waits for, which is marked down.
func startWaiting(t *testing.T, cfg Config, missing string) *running {
	r := launch(t, cfg, discarded())
	r.cluster("waiting for the missing node", func(c *api.Cluster) bool {
		down := slices.ContainsFunc(c.Nodes, func(n api.Node) bool { return n.ID == missing && n.State == "down" })
		return down && len(c.Notes) > 0 && strings.Contains(c.Notes[0], "waits for these nodes: "+missing+".")
	})
	return r
}

func (r *running) wantThePicture() {
	r.t.Helper()
	r.awaitReady()
	if got := r.get("photos", "cat"); got != "a picture" {
		r.t.Errorf("got %q after the upgrade", got)
	}
}

func TestBelowTheSupportedLevelANodeOnlyWaits(t *testing.T) {
	t.Parallel()
	voter, other, missing := oldPair(t)
	before := mountpathFiles(t, voter)
	r := startWaiting(t, voter, missing)
	if _, _, err := r.client.Get(t.Context(), "photos", "cat", nil); err == nil || !strings.Contains(err.Error(), missing) {
		t.Errorf("a read: got %v, want a refusal that names node %s", err, missing)
	}
	if status, body := r.admin("/readyz"); status == 200 || !strings.Contains(body, missing) {
		t.Errorf("readiness: got %d and %q, want a refusal that names node %s", status, body, missing)
	}
	if status, _ := r.admin("/metrics"); status != 200 {
		t.Errorf("metrics: got %d", status)
	}
	_, err := r.client.Export(t.Context())
	mustSucceed(t, err)
	r.stop()
	err = Offline(t.Context(), voter, discarded(), true, func(context.Context, string, *volume.Store) error { return nil })
	if !ais.IsKind(err, ais.Precondition) {
		t.Errorf("an offline rebuild: got %v, want a refusal", err)
	}
	if !maps.Equal(before, mountpathFiles(t, voter)) {
		t.Error("the mountpaths have changed")
	}

	r = launch(t, voter, discarded())
	defer r.stop()
	second := launch(t, other, discarded())
	defer second.stop()
	r.wantThePicture()
	second.wantThePicture()
}

func TestTheUpgradeGoesOnWithoutAForgottenNode(t *testing.T) {
	t.Parallel()
	voter, _, missing := oldPair(t)
	r := startWaiting(t, voter, missing)
	defer r.stop()
	_, err := r.client.ForceForget(t.Context(), missing)
	mustSucceed(t, err)
	r.wantThePicture()
}

func TestForceNewWorksBelowTheSupportedLevel(t *testing.T) {
	t.Parallel()
	voter, other, _ := oldPair(t)
	r := launch(t, other, discarded())
	defer r.stop()
	c := r.cluster("without a primary", func(c *api.Cluster) bool {
		return len(c.Notes) > 0 && strings.Contains(c.Notes[0], "ais cluster force-new")
	})
	_, err := r.client.ForceNew(t.Context(), c.ID)
	mustSucceed(t, err)
	r.cluster("waiting for the former voter", func(c *api.Cluster) bool {
		return len(c.Notes) > 0 && strings.Contains(c.Notes[0], "waits for these nodes")
	})
	former := launch(t, voter, discarded())
	defer former.stop()
	r.wantThePicture()
	former.wantThePicture()
}

func TestAnExportFromBelowTheSupportedLevelRestores(t *testing.T) {
	t.Parallel()
	voter, other, missing := oldPair(t)
	r := startWaiting(t, voter, missing)
	exported, err := r.client.Export(t.Context())
	mustSucceed(t, err)
	r.stop()
	file := filepath.Join(t.TempDir(), "export")
	mustSucceed(t, os.WriteFile(file, exported, 0o600))
	for _, lost := range []string{"control", "tls"} {
		mustSucceed(t, os.RemoveAll(filepath.Join(voter.Dir, lost)))
	}
	mustSucceed(t, ForceNew(t.Context(), voter, discarded(), file))

	r = startWaiting(t, voter, missing)
	defer r.stop()
	second := launch(t, other, discarded())
	defer second.stop()
	r.wantThePicture()
	second.wantThePicture()
}
