package nodedir

import (
	"context"
	"errors"
	"io/fs"
	"path/filepath"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/ais/statecopy"
	"github.com/ais/ais/cmap/consensus"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/raftlog"
	"github.com/ais/ais/mountpath"
)

// A node that is its whole cluster cannot get the control state from others. It has it three times: in the log, in the
// log's spare, and in a copy on each mountpath. If the log is damaged or behind, the directory is a copy, or the stores are
// ahead of all three, the node takes the newest of them and begins a new generation with it. A mirror counts as a spare here;
// succession.go has the cases in which it replaces the log or the whole directory.
//
// The files of a copy have different ages. Say tar reads the control state at 02:00, the server creates a bucket and
// restarts at 03:00, and tar reads the last volume at 04:00. That volume has records with a bucket id, a map version and an
// epoch that no other file knows. The new generation leaves a gap in the first two, and epochGap in the third. So nothing
// is numbered twice, and every new write is newer than those records.

// epochGap is more than the number of starts during one copy.
const epochGap = 1 << 12

func (d *Dir) spareName() string { return logDir(d.Path) + spareSuffix }

// savedState is a control state, and where it was found.
type savedState struct {
	source string
	view   *control.View
	term   uint64
	seats  []uint64          // the voters of the log that it is from
	file   *raftlog.Snapshot // nil unless it is a copy on a mountpath
}

// LoadToStart is Load for a node that is about to run. A node alone recovers its control state here.
func (d *Dir) LoadToStart(ctx context.Context) error {
	err := d.Load()
	if d.succession.heir != nil {
		d.Record.Peers = nil // the record trails the map
	}
	d.Record.Peers = append(d.Record.Peers, d.succession.peers...)
	lostLog := ais.IsKind(err, ais.Corrupt) || err == nil && d.EmptyLog()
	if d.succession.heir == nil && lostLog {
		d.succession.heir = d.heirOfLog()
	}
	if d.knowsOthers() && err == nil {
		if err := d.Machine.FS.Remove(d.spareName()); err != nil && !errors.Is(err, fs.ErrNotExist) {
			d.Log.Warn("cannot remove the spare of the control log", "err", err)
		}
		return nil
	}
	if d.knowsOthers() || err != nil && !ais.IsKind(err, ais.Corrupt) {
		return err
	}
	hasRun := d.Record.Node != 0 || d.recordDamage != nil // an empty directory may be a disk that is not mounted
	if d.succession.heir != nil {
		err = d.inherit(ctx)
	} else if hasRun {
		err = d.recoverAlone(ctx, err)
	}
	if err == nil && !d.knowsOthers() && (!d.EmptyLog() || !hasRun || d.Record.Forming) {
		d.RaftLog.KeepSpare(d.Machine.FS, d.spareName())
	}
	return err
}

// recoverAlone replaces the log if that is needed and possible. damage is why the log did not open, or nil.
func (d *Dir) recoverAlone(ctx context.Context, damage error) error {
	var logged *savedState
	if damage == nil && !d.EmptyLog() {
		var err error
		if logged, err = stateOfLog(logDir(d.Path), d.Boot); err != nil {
			return err
		}
	}
	justReset := logged != nil && d.Boot.Hard.GetVote() == 0 // that state was chosen on purpose
	newest := logged
	if !justReset {
		newest = d.newestState(logged)
	}
	if newest == nil || !d.isAloneIn(newest.view) {
		return damage
	}
	d.Alone = true
	d.Record.Epoch = max(d.Record.Epoch, newest.view.Map().Nodes()[0].Epoch)
	intact := justReset || newest == logged && d.Origin() == Original
	restored := !intact || d.MustPass(newest.view.Map().Generation())
	if !restored && (justReset || !d.unproven) {
		return nil
	}
	if !restored {
		d.Log.Info("the last stop was not orderly, and this filesystem cannot tell that from a copy: skipping ids")
		return d.restartFrom(ctx, newest, false)
	}
	log := d.Log.With("from", newest.source, "index", newest.view.Index())
	if damage != nil {
		log = log.With("err", damage)
	}
	log.Warn("this node was copied or restored, or its control log is damaged: starting from the newest intact control state")
	if newest.file != nil {
		d.Log.Error("the control state on a mountpath may lack the changes of its last seconds: check that no revoked key is back, with 'ais key ls'")
	}
	return d.restartFrom(ctx, newest, true)
}

func stateOfLog(source string, boot *raftlog.Boot) (*savedState, error) {
	view, err := consensus.StateOf(boot, true)
	if err != nil {
		return nil, err
	}
	return &savedState{source: source, view: view, term: boot.Hard.GetTerm(), seats: []uint64{uint64(boot.Seat)}}, nil
}

// newestState returns the newest of logged, which may be nil, and the other states of this cluster. It ignores those
// that force-new has replaced. It returns nil if a newer one shows that the node has had company.
func (d *Dir) newestState(logged *savedState) *savedState {
	newest := logged
	for _, s := range d.otherStates(logged) {
		switch {
		case d.Record.Cluster != 0 && s.view.Cluster().ID != d.Record.Cluster:
		case newest == nil:
			newest = s
		case s.view.Index() <= newest.view.Index():
		case !d.isAloneIn(s.view):
			return nil
		case slices.Equal(s.seats, newest.seats) || s.view.Map().Generation() > newest.view.Map().Generation():
			newest = s
		}
	}
	return newest
}

// otherStates reads the spare, the newest mirror, and then the copies on the configured mountpaths. It skips those that are not intact, and
// does not decode what logged has too.
func (d *Dir) otherStates(logged *savedState) (states []*savedState) {
	isNews := func(index uint64) bool { return logged == nil || index > uint64(logged.view.Index()) }
	if boot, err := raftlog.ReadSpare(d.Machine.FS, d.spareName()); err == nil && isNews(boot.Last()) {
		if s, err := stateOfLog(d.spareName(), boot); err == nil {
			states = append(states, s)
		}
	}
	if m := d.succession.newest(); m != nil && isNews(m.Log.Last()) {
		if s, err := stateOfLog(m.Spare, m.Log); err == nil {
			states = append(states, s)
		}
	}
	for _, p := range d.ReadablePaths() {
		file, err := statecopy.Read(p)
		if err != nil || !isNews(file.Index) {
			continue
		}
		if view, err := control.DecodeSnapshot(file.Data); err == nil {
			source := filepath.Join(p.Data(), statecopy.Base)
			states = append(states, &savedState{source: source, view: view, term: file.Term, seats: file.Conf.GetVoters(), file: &file})
		}
	}
	return states
}

func (d *Dir) isAloneIn(v *control.View) bool {
	nodes := v.Map().Nodes()
	return len(nodes) == 1 && (nodes[0].ID == d.Record.Node || d.Record.Node == 0)
}

// restartFrom replaces the log by one of the next generation. After a crash before the end, the next start repeats it.
// Unless the node counts as restored, that suspends nothing.
func (d *Dir) restartFrom(ctx context.Context, s *savedState, restored bool) (err error) {
	d.Record.Node = s.view.Map().Nodes()[0].ID
	d.Record.Cluster = s.view.Cluster().ID
	known := s.view.Map().Nodes()[0].Epoch
	if d.Roles.Has(ais.RoleTarget) {
		owner, _, err := mountpath.OwnerOf(ctx, d.mountpaths())
		if err != nil {
			return err
		}
		known = max(known, owner.Epoch)
	}
	d.Record.Epoch = max(d.Record.Epoch, min(known+epochGap, ais.EpochMax-1))
	begin := s.view.SkipIDs
	if restored {
		begin = s.view.NextGenerationAfter
	}
	next, err := begin(d.Record.Node, d.usedPosition(d.Record.Cluster))
	if err == nil && restored {
		err = d.declareRestored()
	}
	if err != nil {
		return err
	}
	return d.replaceLog(func() error { return d.resetLog(next, s.term, s.file) })
}

// replaceLog saves the record, and calls reset while the log is closed.
func (d *Dir) replaceLog(reset func() error) (err error) {
	if err := d.Save(); err != nil {
		return err
	}
	d.recordDamage = nil
	if d.RaftLog != nil {
		if err := d.RaftLog.Close(); err != nil {
			return err
		}
	}
	if err := reset(); err != nil {
		return err
	}
	d.RaftLog, d.Boot, err = raftlog.Open(d.logOptions())
	return err
}

// UncomparedPaths returns the ReadablePaths whose copies of the control state LoadToStart has not compared with the log.
func (d *Dir) UncomparedPaths() []*mountpath.Path {
	return slices.DeleteFunc(slices.Clone(d.ReadablePaths()), func(p *mountpath.Path) bool {
		return d.Alone && slices.Contains(d.Mountpaths, p.Dir)
	})
}
