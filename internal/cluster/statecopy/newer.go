package statecopy

import (
	"fmt"
	"log/slog"
	"path/filepath"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/control/raftlog"
	"github.com/ais/ais/mountpath"
)

// KeepNewer protects the copies of the control state that this Raft member wrote after the last entry of its log.
// The log has then gone back in time, and they may be the only record of the newer buckets. The only voter must not
// start: it would give their ids to other buckets. Any other voter probably catches up, and only moves them aside.
func KeepNewer(paths []*mountpath.Path, seat ais.SeatID, logged ais.ControlIndex, log *slog.Logger) error {
	for _, p := range paths {
		if p.Err() != nil {
			continue
		}
		name := filepath.Join(p.Data(), Base)
		s, err := raftlog.ReadSnapshot(p.FS, name)
		if err != nil || s.Index <= uint64(logged) || !slices.Contains(s.Conf.GetVoters(), uint64(seat)) {
			continue // one that is unreadable restores nothing
		}
		if len(s.Conf.GetVoters()) == 1 {
			return ais.Errorf(ais.Corrupt, "the node's directory is older than its disks: the control log ends at index %d, and %s has index %d; "+
				"move DIR/control away and restore that file with 'ais cluster force-new --snapshot'", logged, name, s.Index)
		}
		aside := fmt.Sprintf("%s.newer-%d", name, s.Index)
		if err := p.FS.Rename(name, aside); err != nil {
			return ais.Errorf(ais.Unavailable, "keep a newer copy of the control state: %w", err)
		}
		log.Warn("a mountpath has a newer control state than the node's directory; if buckets are missing, restore it", "file", aside)
	}
	return nil
}
