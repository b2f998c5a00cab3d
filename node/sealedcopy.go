package node

import (
	"bytes"
	"crypto/rand"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"go.etcd.io/raft/v3/raftpb"

	"github.com/ais/ais"
	"github.com/ais/ais/consensus"
	"github.com/ais/ais/control"
	"github.com/ais/ais/control/raftlog"
	"github.com/ais/ais/disk"
	"github.com/ais/ais/seal"
)

// A mountpath's copy of the control state has its secrets in a sealed section. The rest stays readable, so that losing
// the cluster secret does not lose the unencrypted objects.

const (
	copyPurpose = "control state copy"
	// restoringBase is the copy that force-new started from, until the next start has restored its secrets.
	restoringBase = "restoring"
	// unopenedBase is that copy after a start without the cluster secret. The operator can restore from it again.
	unopenedBase = "restoring.unopened"
)

// sealedSection is the content of raftlog.Snapshot.Sealed, as JSON.
type sealedSection struct {
	Key      []byte `json:"key"`      // wrapped with the cluster secret
	Commands []byte `json:"commands"` // sealed with Key: the commands of control.View.SplitSecrets, one per line
}

// copyEncoder encodes each state once for all mountpaths.
type copyEncoder struct {
	secret   string
	snapshot func(*control.View) (raftlog.Snapshot, error)

	mu      sync.Mutex // guards what follows
	key     *seal.Key  // generated once, because wrapping it is slow
	wrapped []byte
	index   ais.ControlIndex // of file
	file    []byte
}

// encode returns the file for a state at least as new as view. The caller must not change it.
func (e *copyEncoder) encode(view *control.View) ([]byte, error) {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.file != nil && e.index >= view.Index() {
		return e.file, nil
	}
	e.index, e.file = view.Index(), nil
	public, secrets := view.SplitSecrets()
	s, err := e.snapshot(public)
	if err != nil {
		return nil, err
	}
	if s.Sealed, err = e.seal(secrets); err != nil {
		return nil, err
	}
	e.file, err = raftlog.EncodeFile(s)
	return e.file, err
}

func (e *copyEncoder) seal(secrets []control.Command) (_ []byte, err error) {
	if e.wrapped == nil {
		if e.key, err = seal.Generate(rand.Reader); err != nil {
			return nil, err
		}
		if e.wrapped, err = e.key.Wrap(rand.Reader, strings.TrimSpace(e.secret)); err != nil {
			return nil, err
		}
	}
	lines := make([][]byte, len(secrets))
	for i, c := range secrets {
		if lines[i], err = control.Encode(c); err != nil {
			return nil, err
		}
	}
	sealed, err := e.key.Seal(rand.Reader, copyPurpose, bytes.Join(lines, []byte("\n")))
	if err != nil {
		return nil, err
	}
	return json.Marshal(sealedSection{Key: e.wrapped, Commands: sealed})
}

// keepSealed saves a sealed copy for the next start, which has the cluster secret. That start also issues the node a
// new certificate, since it may have to generate a new CA.
func (n *node) keepSealed(s raftlog.Snapshot) error {
	if err := os.RemoveAll(n.identityDir()); err != nil {
		return ais.Errorf(ais.Unavailable, "remove the node's certificate: %w", err)
	}
	return raftlog.WriteSnapshotFile(disk.OS(), filepath.Join(n.cfg.Dir, restoringBase), s)
}

// restoreSecrets puts the secrets of the copy that keepSealed saved back into the state. If the cluster secret is lost,
// the start goes on and generates them as for a new cluster.
func (n *node) restoreSecrets(secretLost bool) error {
	name := filepath.Join(n.cfg.Dir, restoringBase)
	s, err := raftlog.ReadSnapshot(disk.OS(), name)
	if ais.IsKind(err, ais.NotFound) {
		return nil
	} else if err != nil {
		return err
	}
	view, err := consensus.StateOf(n.boot, true)
	if err != nil {
		return err
	}
	if n.emptyLog() || len(n.boot.Entries) > 0 || view.Secrets() != nil {
		return os.Remove(name) // they were restored before a crash, or force-new did not finish
	}
	commands, err := n.openSealed(s.Sealed)
	switch {
	case err != nil && secretLost:
		kept := filepath.Join(n.cfg.Dir, unopenedBase)
		n.log.Warn("restored without the cluster secret: the root key and the CA are replaced, and notify.webhooks is unset", "copy", kept)
		return os.Rename(name, kept)
	case err != nil:
		return ais.Errorf(ais.Denied, "the cluster secret does not open the restored control state: set AIS_CLUSTER_SECRET to the old secret, "+
			"or move %s away to continue with a new root key and CA: %w", name, err)
	}
	if err := n.commitAlone(commands); err != nil {
		return err
	}
	return os.Remove(name)
}

// openSealed returns the encoded commands in a sealed section.
func (n *node) openSealed(b []byte) ([][]byte, error) {
	var section sealedSection
	if err := json.Unmarshal(b, &section); err != nil {
		return nil, ais.Errorf(ais.Corrupt, "sealed section: %w", err)
	}
	key, _, err := n.clusterSecret().Unwrap(section.Key)
	if err != nil {
		return nil, err
	}
	lines, err := key.Open(copyPurpose, section.Commands)
	if err != nil {
		return nil, err
	}
	return bytes.Split(lines, []byte("\n")), nil
}

// commitAlone commits commands in one batch to the log that force-new has made, before Raft starts. This node is the
// only member of that log.
func (n *node) commitAlone(commands [][]byte) error {
	index, term := n.boot.Snapshot.Index, n.boot.Hard.GetTerm()
	var batch raftlog.Batch
	for _, c := range commands {
		index++
		batch.Entries = append(batch.Entries, &raftpb.Entry{Index: new(index), Term: new(term), Data: c})
	}
	batch.Hard = &raftpb.HardState{Term: new(term), Vote: new(n.boot.Hard.GetVote()), Commit: new(index)}
	if err := n.raftLog.Write(batch); err != nil {
		return err
	}
	n.boot.Entries, n.boot.Hard, n.committed = batch.Entries, batch.Hard, ais.ControlIndex(index)
	return nil
}
