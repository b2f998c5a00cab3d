package nodedir

import (
	"context"
	"errors"
	"path/filepath"

	"go.etcd.io/raft/v3/raftpb"

	"github.com/ais/ais"
	"github.com/ais/ais/ais/statecopy"
	"github.com/ais/ais/cmap/consensus"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/raftlog"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/target/restorecheck"
)

const (
	// restoringBase is the copy that force-new started from, until the next start has restored its secrets.
	restoringBase = "restoring"
	// unopenedBase is that copy after a start without the cluster secret. The operator can restore from it again.
	unopenedBase = "restoring.unopened"
)

// ForceNew implements node.ForceNewAfter. check may refuse it before the state is replaced, and may be nil.
func ForceNew(ctx context.Context, c Config, snapshot string, after ais.Generation, asOwner bool,
	check func(context.Context, *Dir, *control.View) error) (err error) {
	if !c.Roles.Has(ais.RoleProxy) {
		return ais.Errorf(ais.Precondition, "only a proxy can be primary: add the role proxy to this node (it has %s)", c.Roles)
	}
	var saved *raftlog.Snapshot
	if snapshot != "" {
		file, err := raftlog.ReadSnapshot(c.Machine.FS, snapshot)
		if err != nil {
			return err
		}
		saved = &file
	}
	if asOwner { // only now, because the owner may be unable to read the snapshot
		if err := BecomeOwner(c.Path, c.Mountpaths); err != nil {
			return err
		}
	}
	d, err := Lock(c)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, d.Close()) }()
	if err := d.loadRecord(); err != nil {
		return err
	}
	d.Stored = d.Record
	if err := d.loadOrigin(); err != nil { // a mark must outlast declareRestored
		return err
	}
	view, term, err := d.lastState(ctx, saved)
	if err != nil {
		return err
	}
	d.ahead, err = d.readAhead()
	if err != nil {
		return err
	}
	used := d.usedPosition(view.Cluster().ID).Max(control.Position{Generation: after})
	if saved != nil {
		used = used.Max(d.loggedPosition(view.Cluster().ID))
	}
	_, member := view.Map().Node(d.Record.Node)
	neverRan := d.Stored.Epoch == 0 && d.Stored.Node == d.Record.Node // and no mountpath has named the node
	switch {
	case member:
		err = d.fence(ctx, view, check)
	case saved != nil && neverRan:
		view, err = d.replaceAllNodes(view)
	case saved != nil:
		err = ais.Errorf(ais.NotFound, "node %s is not in the map of %s: restore on a node that was a member, or with an empty directory and empty mountpaths",
			d.Record.Node, snapshot)
	}
	if err != nil {
		return err
	}
	next, err := view.NextGenerationAfter(d.Record.Node, used)
	if err != nil {
		return err
	}
	if saved != nil {
		if err := d.declareRestored(); err != nil {
			return err
		}
	}
	if err := d.resetLog(next, term, saved); err != nil {
		return err
	}
	return d.writeStamp(chosenStamp)
}

// loggedPosition returns that of the log which a snapshot is about to replace. A log that is lost or damaged shows nothing.
func (d *Dir) loggedPosition(cluster ais.ClusterID) control.Position {
	if _, err := d.Machine.FS.Stat(logDir(d.Path)); err != nil {
		return control.Position{}
	}
	log, boot, err := raftlog.Open(d.logOptions())
	if err != nil {
		return control.Position{}
	}
	view, err := consensus.StateOf(boot, true)
	if errors.Join(err, log.Close()) != nil || view.Cluster().ID != cluster {
		return control.Position{}
	}
	return view.Position()
}

// fence returns when no target of the old generation serves any more.
func (d *Dir) fence(ctx context.Context, view *control.View, check func(context.Context, *Dir, *control.View) error) error {
	if check != nil {
		if err := check(ctx, d, view); err != nil {
			return err
		}
	}
	lease := view.LeaseMost() // the life may have been shortened just now, and leases of the longer one are in force
	d.Log.Warn("starting a new generation after one lease period", "lease", lease)
	return flow.Sleep(ctx, lease)
}

// resetLog replaces the closed log by one that begins with next. saved is the file that the state is from, or nil.
func (d *Dir) resetLog(next *control.View, term uint64, saved *raftlog.Snapshot) error {
	data, err := control.EncodeSnapshot(next)
	if err != nil {
		return err
	}
	if saved != nil && saved.Sealed != nil {
		if err := d.keepSealed(*saved); err != nil {
			return err
		}
	}
	seat := randomID()
	return d.resetTo(raftlog.Snapshot{Index: uint64(next.Index()), Term: term + 1,
		Conf: &raftpb.ConfState{Voters: []uint64{seat}}, Data: data}, ais.SeatID(seat))
}

// lastState is the newest state that this node has, and the newest term.
func (d *Dir) lastState(ctx context.Context, s *raftlog.Snapshot) (view *control.View, term uint64, err error) {
	if s != nil {
		if view, err = control.DecodeSnapshot(s.Data); err != nil {
			return nil, 0, err
		}
		d.Boot = &raftlog.Boot{Fresh: true}
		d.Record.Cluster = view.Cluster().ID
		if err := d.IdentifyByState(ctx); err != nil {
			return nil, 0, err
		}
		return view, s.Term, nil
	}
	log, boot, err := raftlog.Open(d.logOptions())
	if err != nil {
		return nil, 0, err
	}
	defer func() { err = errors.Join(err, log.Close()) }()
	d.Boot = boot
	if d.EmptyLog() {
		return nil, 0, ais.Errorf(ais.NotFound, "%s holds no control state: pass a snapshot with --snapshot; each mountpath has a copy in .ais/control", logDir(d.Path))
	}
	if view, err = consensus.StateOf(boot, true); err != nil {
		return nil, 0, err
	}
	return view, boot.Hard.GetTerm(), d.IdentifyByState(ctx)
}

// keepSealed saves a sealed copy for the next start, which has the cluster secret. That start also issues the node a
// new certificate, since it may have to generate a new CA.
func (d *Dir) keepSealed(s raftlog.Snapshot) error {
	if err := disk.PebbleFS(d.Machine.FS).RemoveAll(d.IdentityDir()); err != nil {
		return ais.Errorf(ais.Unavailable, "remove the node's certificate: %w", err)
	}
	return raftlog.WriteSnapshotFile(d.Machine.FS, filepath.Join(d.Path, restoringBase), s)
}

// restoreSecrets puts the secrets of the copy that keepSealed saved back into the state. If the cluster secret is lost,
// the start goes on and generates them as for a new cluster.
func (d *Dir) restoreSecrets(secretLost bool) error {
	name := filepath.Join(d.Path, restoringBase)
	s, err := raftlog.ReadSnapshot(d.Machine.FS, name)
	if ais.IsKind(err, ais.NotFound) {
		return nil
	} else if damaged(err) {
		return ais.Errorf(ais.Corrupt, "%w; run 'ais cluster force-new' with the same snapshot again", err)
	} else if err != nil {
		return err
	}
	view, err := consensus.StateOf(d.Boot, true)
	if err != nil {
		return err
	}
	saved, err := control.DecodeSnapshot(s.Data)
	if err != nil {
		return err
	}
	begun := view.Map().Generation() > saved.Map().Generation() && d.Boot.Snapshot.Term == s.Term+1
	if d.EmptyLog() || len(d.Boot.Entries) > 0 || !begun {
		return d.Machine.FS.Remove(name) // they were restored before a crash, or force-new did not finish
	}
	commands, err := statecopy.Unseal(d.ClusterSecret(), s.Sealed)
	kept := filepath.Join(d.Path, unopenedBase)
	switch {
	case err != nil && saved.Secrets() != nil: // an export from below feature.SealedLog, which seals only settings
		d.Log.Warn("restored without the cluster secret of the export: the notify.* settings are unset", "copy", kept)
		return d.Machine.FS.Rename(name, kept)
	case err != nil && secretLost:
		d.Log.Warn("restored without the cluster secret: the root key and the CA are replaced, and the notify.* settings are unset", "copy", kept)
		return d.Machine.FS.Rename(name, kept)
	case err != nil:
		return ais.Errorf(ais.Denied, "the cluster secret does not open the restored control state: set AIS_CLUSTER_SECRET to the old secret, "+
			"or rename %s to %s to continue with a new root key and CA: %w", name, unopenedBase, err)
	}
	if err := d.commitAlone(commands); err != nil {
		return err
	}
	return d.Machine.FS.Remove(name)
}

// commitAlone commits commands in one batch to the log that force-new has made, before Raft starts. This node is the
// only member of that log.
func (d *Dir) commitAlone(commands [][]byte) error {
	index, term := d.Boot.Snapshot.Index, d.Boot.Hard.GetTerm()
	var batch raftlog.Batch
	for _, c := range commands {
		index++
		batch.Entries = append(batch.Entries, &raftpb.Entry{Index: new(index), Term: new(term), Data: c})
	}
	batch.Hard = &raftpb.HardState{Term: new(term), Vote: new(d.Boot.Hard.GetVote()), Commit: new(index)}
	if err := d.RaftLog.Write(batch); err != nil {
		return err
	}
	d.Boot.Entries, d.Boot.Hard = batch.Entries, batch.Hard
	return nil
}

// LeaveGeneration sets the control state of a stopped node aside, so that its next start joins a newer generation. It
// records that generation first.
func LeaveGeneration(c Config, newer ais.Generation) error {
	r, err := ReadRecord(c.Machine.FS, c.Path)
	if err != nil {
		return err
	}
	r.Generation = max(r.Generation, newer)
	if err := r.write(c.Machine.FS, c.Path); err != nil {
		return err
	}
	aside, err := c.giveUpLog()
	if err != nil {
		return err
	}
	c.Log.Warn("the cluster has moved to a newer generation: this node sets its old control state aside and joins again", "aside", aside)
	return nil
}

// RejoinRestored prepares the next start of a stopped node that was restored.
func RejoinRestored(c Config, found restorecheck.Error) error {
	if err := found.Save(c.Machine.FS, c.Path); err != nil || found.DisksOnly {
		return err
	}
	aside, err := c.giveUpLog()
	if err == nil {
		c.Log.Warn("this node was restored to an earlier state and joins again; if it was the only voter, run 'ais cluster force-new' on another node", "aside", aside)
	}
	return err
}

// giveUpLog sets aside a log that other nodes have shown to be outdated. Its mirrors are outdated with it.
func (c *Config) giveUpLog() (aside string, _ error) {
	d := Dir{Config: *c, FS: c.Machine.FS}
	if err := d.writeStamp(chosenStamp); err != nil {
		return "", err
	}
	return raftlog.SetAside(c.Machine.FS, logDir(c.Path))
}
