package statecopy

import (
	"context"
	"errors"
	"io/fs"
	"log/slog"
	"maps"
	"path/filepath"
	"time"

	"go.etcd.io/raft/v3/raftpb"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/consensus"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/feature"
	"github.com/ais/ais/cmap/raftlog"
	"github.com/ais/ais/cmap/upgrade"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/mountpath/space"
)

// Base is the name of the copy in a mountpath's data folder.
const Base = "control"

// copyEvery is the least time between two copies on a mountpath. A copy is the newest state that a
// cluster without any control log has, so it should be young; it is also written whole, to a disk
// that has other things to do.
const copyEvery = 5 * time.Second

// copyBytesPerSecond bounds the copies of a large state while its map, buckets, users and keys stay the same. The progress
// of jobs changes the state all the time.
const copyBytesPerSecond = 256 << 10

// Keep has a copy of the control state on each mountpath, as long as it serves. Each has its own goroutine: a disk
// that hangs keeps no other from its copy, and nobody waits for one that is out of service.
func Keep(ctx context.Context, r *consensus.Replica, disks *mountpath.Set, disksChanged func() <-chan struct{}, secret string, log *slog.Logger) error {
	keepers := map[*mountpath.Path]chan struct{}{}
	encoder := &copyEncoder{secret: secret, snapshot: func(v *control.View) (raftlog.Snapshot, error) { return snapshotOf(r, v) }}
	for _, p := range disks.Paths() {
		if p.Err() != nil {
			go removePlainCopy(p, log) // not awaited: the disk may hang
		}
	}
	for {
		changed := disksChanged()
		maps.DeleteFunc(keepers, func(p *mountpath.Path, _ chan struct{}) bool { return p.Err() != nil })
		for _, p := range disks.Paths() {
			if p.Err() != nil || keepers[p] != nil {
				continue
			}
			k, ended := &copyKeeper{state: r, encoder: encoder, path: p, log: log}, make(chan struct{})
			keepers[p] = ended
			go func() {
				defer close(ended)
				k.run(ctx)
			}()
		}
		if !flow.Wait(ctx, changed) {
			for p, ended := range keepers {
				if p.Err() == nil {
					<-ended
				}
			}
			return nil
		}
	}
}

// removePlainCopy removes the unsealed copy that an older release left on a mountpath that is out of service, where no
// keeper replaces it.
func removePlainCopy(p *mountpath.Path, log *slog.Logger) {
	if p.Verify() != nil {
		return // the disk is gone, or is another one
	}
	name := filepath.Join(p.Data(), Base)
	if s, err := raftlog.ReadSnapshot(p.FS, name); err != nil || s.Sealed != nil {
		return
	}
	for _, name := range [...]string{name + ".tmp", name} {
		if err := p.FS.Remove(name); err != nil && !errors.Is(err, fs.ErrNotExist) {
			log.Warn("cannot remove an unsealed copy of the control state", "mountpath", p.Dir, "err", err)
		}
	}
}

// watched is the control state as a keeper sees it.
type watched interface {
	View() *control.View
	Watch(ctx context.Context, after ais.ControlIndex) (*control.View, error)
}

// copyKeeper keeps the copy on one mountpath.
type copyKeeper struct {
	state   watched
	encoder *copyEncoder
	path    *mountpath.Path
	log     *slog.Logger

	written ais.ControlIndex // of the copy; 0: none was written by this process
	granted ais.ControlIndex // its View.GrantIndex
	bytes   int              // its size
	told    bool             // the log has the failure of the last writes
}

// run writes each newer state, at most one in copyEvery, and the last one at the end. A mountpath that
// takes no copy is not the node's end: the others have theirs.
func (k *copyKeeper) run(ctx context.Context) {
	for k.path.Err() == nil {
		k.write()
		if err := k.rest(ctx); err != nil {
			break
		}
		if _, err := k.state.Watch(ctx, k.written); err != nil {
			break // ctx has ended, or the replica has
		}
	}
	if k.path.Err() == nil {
		<-ctx.Done()
		k.write()
	}
}

// rest waits until the next copy may be written.
func (k *copyKeeper) rest(ctx context.Context) error {
	for left := time.Duration(k.bytes/copyBytesPerSecond) * time.Second; ; {
		if err := flow.Sleep(ctx, copyEvery); err != nil {
			return err
		}
		left -= copyEvery
		if left <= 0 || k.state.View().GrantIndex() != k.granted {
			return nil
		}
	}
}

// write writes a copy if there is a newer state than that of the last one.
func (k *copyKeeper) write() {
	view := k.state.View()
	if k.path.Err() != nil || view.Index() == k.written {
		return
	}
	name := filepath.Join(k.path.Data(), Base)
	file, err := k.encoder.encode(view)
	var room space.Reservation
	if err == nil {
		room, err = k.path.Space.Reserve(space.Reclaim, int64(len(file)), "the copy of the control state")
	}
	if err == nil {
		err = k.path.FS.WriteFileSync(name, file)
	}
	room.Release()
	switch {
	case err == nil:
		k.written, k.told = view.Index(), false
		k.granted = view.GrantIndex()
		k.bytes = len(file)
	case !k.told:
		k.told = true
		k.log.Warn("no copy of the control state on a mountpath", "mountpath", k.path.Dir, "err", err)
	}
}

// snapshotOf is a state as a snapshot: the form of the copies, and of an export. Its term is at least
// that of the state's last entry, and its voters are those that this node knows of: whoever starts
// from it draws a seat of its own and needs a higher term, no more.
func snapshotOf(r *consensus.Replica, view *control.View) (raftlog.Snapshot, error) {
	data, err := control.EncodeSnapshot(view)
	if err != nil {
		return raftlog.Snapshot{}, err
	}
	status := r.Status()
	s := raftlog.Snapshot{Index: uint64(view.Index()), Term: uint64(status.Term), Conf: &raftpb.ConfState{}, Data: data}
	for _, seat := range status.VoterSeats {
		s.Conf.Voters = append(s.Conf.Voters, uint64(seat))
	}
	return s, nil
}

// Export returns the newest state as a snapshot file, sealed like a copy on a mountpath. Below feature.SealedLog the
// cluster's own keys are plain in it, as in an export of the previous release.
func Export(r *consensus.Replica, secret string) ([]byte, error) {
	view := r.View()
	var secrets []control.Command
	switch {
	case view.Level() >= feature.SealedLog:
		view, secrets = view.SplitSecrets()
	case upgrade.Supported(view): // below that, an older release may have to restore it
		view, secrets = control.SplitSecretSettings(view)
	}
	s, err := snapshotOf(r, view)
	if err == nil && len(secrets) > 0 {
		s.Sealed, err = (&copyEncoder{secret: secret}).seal(secrets)
	}
	if err != nil {
		return nil, err
	}
	return raftlog.EncodeFile(s)
}
