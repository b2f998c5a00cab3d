package nodedir

import (
	"errors"

	"github.com/ais/ais/cmap/consensus"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/raftlog"
)

// These functions read a directory without its lock. They repair what they read, so c.Machine.FS must be a disk.Overlay.

// ReadState returns the state to which a directory's control log leads.
func ReadState(c Config) (*control.View, error) {
	d := &Dir{Config: c, FS: c.Machine.FS}
	log, boot, err := raftlog.Open(d.logOptions())
	if err != nil {
		return nil, err
	}
	view, err := consensus.StateOf(boot, true)
	return view, errors.Join(err, log.Close())
}

// ReadSpareState is ReadState for the spare of the log, which a copy of a running node has intact.
func ReadSpareState(c Config) (*control.View, error) {
	d := &Dir{Config: c}
	boot, err := raftlog.ReadSpare(c.Machine.FS, d.spareName())
	if err != nil {
		return nil, err
	}
	return consensus.StateOf(boot, true)
}

// ReadSecrets returns the cluster secrets that a directory holds, the newest first.
func ReadSecrets(c Config) []string {
	d := &Dir{Config: c, FS: c.Machine.FS}
	_ = d.restoreFromSpares() // the files are then tried as they are
	return d.formerSecrets()
}
