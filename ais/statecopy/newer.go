package statecopy

import (
	"path/filepath"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/raftlog"
	"github.com/ais/ais/mountpath"
)

// CheckNewer refuses the start of a voter that wrote a copy of the control state with an index that neither its log nor
// any peer is known to have. Its log has then gone back in time, and the copy may be the only record of the newer
// buckets. The start would overwrite it, and the cluster could give their ids to other buckets.
// peers returns the last index that they have of a generation. It is called only if the log is behind.
func CheckNewer(paths []*mountpath.Path, seat ais.SeatID, known ais.ControlIndex, peers func(ais.Generation) ais.ControlIndex) error {
	for _, p := range paths {
		if p.Err() != nil {
			continue
		}
		name := filepath.Join(p.Data(), Base)
		s, err := Read(p)
		if err != nil || s.Index <= uint64(known) || !slices.Contains(s.Conf.GetVoters(), uint64(seat)) {
			continue // one that is unreadable restores nothing
		}
		if view, err := control.DecodeSnapshot(s.Data); err == nil {
			if known = max(known, peers(view.Map().Generation())); uint64(known) >= s.Index {
				continue
			}
		}
		return ais.Errorf(ais.Corrupt, "the node's directory is older than its disks: %s has index %d, and no node that answers has more than %d; "+
			"start the other nodes, or if all went back, move DIR/control away and restore that file with 'ais cluster force-new --snapshot'", name, s.Index, known)
	}
	return nil
}

// readMax outlasts the spin-up of a disk.
const readMax = time.Minute

// Read returns the copy on a mountpath. It gives up on a disk that hangs, so that the node starts without it.
func Read(p *mountpath.Path) (raftlog.Snapshot, error) {
	name := filepath.Join(p.Data(), Base)
	var s raftlog.Snapshot
	done := make(chan error, 1)
	go func() {
		var err error
		s, err = raftlog.ReadSnapshot(p.FS, name)
		done <- err
	}()
	select {
	case err := <-done:
		return s, err
	case <-time.After(readMax):
		return raftlog.Snapshot{}, ais.Errorf(ais.Unavailable, "%s: the disk hangs", name)
	}
}
