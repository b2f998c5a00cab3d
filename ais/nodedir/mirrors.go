package nodedir

import (
	"context"
	"errors"
	"io/fs"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/ais/mirror"
	"github.com/ais/ais/cmap/consensus"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/feature"
	"github.com/ais/ais/cmap/raftlog"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath"
)

// provisionedBase is the file of package provision. That writes a name there before it proposes the key or setting, so
// the mirrors get it with that proposal.
const provisionedBase = "provisioned.json"

// Mirrors keeps a sole node's directory mirrored on its mountpaths. succession.go has what a start does with that.
// The methods of a nil *Mirrors do nothing.
type Mirrors struct {
	dir    *Dir
	log    *raftlog.Log
	keeper *mirror.Keeper
	self   ais.NodeID
	epoch  ais.Epoch       // of this start
	begins <-chan struct{} // a write of the log does

	followed atomic.Uint64 // the index of the newest state; a start replays older ones
	alone    atomic.Bool   // in that state
	allowed  atomic.Bool   // by its level

	// The lock of the log guards what follows.
	stamped bool              // the directory has the epoch
	files   map[string]string // as they were last readable
}

// OpenMirrors follows BeginEpoch, and must precede the first write of Raft. A node that is no target has none.
func (d *Dir) OpenMirrors() error {
	if d.Disks == nil {
		return nil
	}
	view, err := consensus.StateOf(d.Boot, !d.knowsOthers())
	if err != nil {
		return err
	}
	m := &Mirrors{dir: d, log: d.RaftLog, keeper: mirror.NewKeeper(d.Disks.Paths, d.Log), self: d.Record.Node, epoch: d.Record.Epoch, files: map[string]string{}}
	if d.succession.stamp != 0 {
		if err := m.stamp(); err != nil {
			return err
		}
	}
	m.Follow(view)
	m.begins = d.RaftLog.Mirror(m.update)
	d.Mirrors = m
	return m.Sync()
}

// Follow notes whether a committed state calls for mirrors.
func (m *Mirrors) Follow(v *control.View) {
	if m == nil || uint64(v.Index()) < m.followed.Load() {
		return
	}
	m.followed.Store(uint64(v.Index()))
	nodes := v.Map().Nodes()
	m.alone.Store(len(nodes) == 1 && nodes[0].ID == m.self) // the first states of a node that joins have only the founder
	m.allowed.Store(v.Level() >= feature.MirroredDirectory)
}

// wanted is false if all mountpaths would be lost with the directory.
func (m *Mirrors) wanted() bool {
	isApart := func(p *mountpath.Path) bool {
		return !m.dir.isNestedWith(p.Dir) || p.Filesystem() != "" && p.Filesystem() != m.dir.filesystem
	}
	return m.alone.Load() && m.allowed.Load() && !m.dir.reliesOnOthers() && slices.ContainsFunc(m.dir.Disks.Paths(), isApart)
}

func (c *Config) isNestedWith(dir string) bool { return isWithin(dir, c.Path) || isWithin(c.Path, dir) }

// Sync brings all mirrors up to date.
func (m *Mirrors) Sync() error {
	if m == nil || !m.wanted() {
		return nil
	}
	return m.log.Remirror()
}

// Run gives new and returning mountpaths their mirror, and removes those that are no longer wanted. It must end before the log is closed.
func (m *Mirrors) Run(ctx context.Context) error {
	for {
		switch {
		case !m.wanted():
			m.keeper.Remove()
		case m.keeper.Behind():
			if err := m.Sync(); err != nil {
				return err
			}
		}
		if !flow.Poll(ctx, time.Second) {
			return nil
		}
	}
}

// WakeDisks calls wake whenever the log begins a write that the mirrors will get, until ctx ends. Sleeping mountpaths then
// spin up together with the directory's disk, and not after it.
func (m *Mirrors) WakeDisks(ctx context.Context, wake func(context.Context)) error {
	for flow.Wait(ctx, m.begins) {
		if m.wanted() {
			wake(ctx)
		}
	}
	return nil
}

func (m *Mirrors) update(c raftlog.Change) error {
	if !c.Sealed || !m.wanted() {
		return nil
	}
	if err := m.readFiles(); err != nil {
		return err
	}
	if err := m.stamp(); err != nil {
		return err
	}
	h := &mirror.Header{Epoch: m.epoch, Restored: m.dir.Origin() != Original, Files: maps.Clone(m.files)}
	if m.copiesSecret() {
		h.Files[secretBase] = m.dir.secret + "\n"
	}
	m.keeper.Update(h, c)
	return nil
}

// readFiles fails if the directory is gone. The log may still take writes then, but no start would find them.
func (m *Mirrors) readFiles() error {
	for _, base := range []string{recordBase, provisionedBase} {
		content, err := disk.RetryShortage(m.dir.Machine.FS, nil, nil).ReadFile(filepath.Join(m.dir.Path, base))
		if base == recordBase && errors.Is(err, fs.ErrNotExist) {
			return ais.Errorf(ais.Unavailable, "the node's directory is gone; the next start takes its mirror from a mountpath: %w", err)
		}
		if err == nil {
			m.files[base] = string(content)
		}
	}
	return nil
}

// stamp precedes the first mirror of a start, so that none is newer than its directory.
func (m *Mirrors) stamp() error {
	if m.stamped {
		return nil
	}
	m.stamped = true
	return m.dir.writeStamp(m.epoch)
}

// usesGeneratedSecret reports whether only the directory supplies the cluster secret.
func (d *Dir) usesGeneratedSecret() bool { return d.storesSecret && strings.TrimSpace(d.Secret) == "" }

// copiesSecret reports whether the mirrors get the cluster secret. A secret that is kept apart from the data must stay so,
// or a discarded disk would open all keys.
func (m *Mirrors) copiesSecret() bool {
	d := m.dir
	sharesFilesystem := func(p *mountpath.Path) bool { return p.Filesystem() == d.filesystem }
	hadIt := strings.TrimSpace(d.succession.secret) == d.secret
	return d.usesGeneratedSecret() && (slices.ContainsFunc(d.Disks.Paths(), sharesFilesystem) || hadIt)
}

// Unmirrored returns what a sole node would lose with its directory, although its objects are on several disks.
func (m *Mirrors) Unmirrored() (secret, state bool) {
	if m == nil || !m.alone.Load() {
		return false, false
	}
	filesystems := map[string]bool{}
	for _, p := range m.dir.Disks.Paths() {
		if p.Err() == nil {
			filesystems[p.Filesystem()] = true
		}
	}
	if len(filesystems) < 2 {
		return false, false
	}
	state = !m.wanted() || m.keeper.Count() == 0
	return m.dir.usesGeneratedSecret() && (state || !m.copiesSecret()), state
}
