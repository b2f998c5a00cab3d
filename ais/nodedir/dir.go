package nodedir

import (
	"context"
	"crypto/rand"
	"encoding/binary"
	"errors"
	"io"
	"log/slog"
	"path/filepath"
	"slices"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/ais/mirror"
	"github.com/ais/ais/ais/statecopy"
	"github.com/ais/ais/cmap/consensus"
	"github.com/ais/ais/cmap/raftlog"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/machine"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/mountpath/space"
	"github.com/ais/ais/target/restorecheck"
)

// Config is what a node is told about its directory. The fields are those of node.Config.
type Config struct {
	Machine               *machine.Machine
	Path                  string
	Roles                 ais.Roles
	Join, Bootstrap       []string
	AskLine               AskLine // nil unless Bootstrap is from an 'ais server', whose line may name hosts long before they join
	Secret, FormerSecret  string
	Mountpaths            []string // of both pools
	Capacity              []string // those of them that are listed for the capacity pool
	AllowSharedFilesystem bool
	Log                   *slog.Logger
}

// Contacts returns the public addresses of the nodes that the configuration names.
func (c *Config) Contacts() []string { return slices.Concat(c.Join, c.Bootstrap) }

// Dir is a directory that this process has locked.
type Dir struct {
	Config
	FS       disk.FS // for what the node must be able to write; see Guard
	Record   Record
	Stored   Record       // as Load found it
	RaftLog  *raftlog.Log // Close closes it, unless the caller has taken it and set this to nil
	Boot     *raftlog.Boot
	Seal     *LogSeal       // nil before OpenState
	Disks    *mountpath.Set // nil on a node that is no target
	Mirrors  *Mirrors       // nil before OpenMirrors, and on a node that is no target
	Restored bool           // an earlier start found that the node was restored
	Isolated bool           // at this start, the addresses in the map and in Record.Peers may be those of an original
	Alone    bool           // LoadToStart has found that this node is the whole of an existing cluster

	origin   atomic.Uint32 // an Origin
	marked   bool          // by MarkRestored
	unproven bool          // the last stop was not orderly, and no birth says that this is no copy
	claimed  atomic.Bool   // ClaimOrigin has run
	ahead    aheadFile     // as Load found it
	lock     io.Closer
	openedSecret
	recordDamage error          // why the stored record counts as lost; nil if it is intact or absent
	life         atomic.Uint32  // the epoch that began while the process ran; 0: none
	accounts     space.Accounts // of the directory and of the mountpaths
	account      *space.Account
	filesystem   string     // disk.Filesystem.ID of the directory, after Guard
	succession   succession // as AwaitDrives found it
}

// Lock makes a node's directory and takes it for this process.
func Lock(c Config) (*Dir, error) {
	if err := create(c.Machine.FS, c.Path); err != nil {
		return nil, createError(c.Path, err)
	}
	name := filepath.Join(c.Path, "lock")
	lock, err := c.Machine.Lock(name)
	if err != nil {
		return nil, lockError(c.Path, name, err)
	}
	return &Dir{Config: c, FS: c.Machine.FS, lock: lock}, nil
}

// WasLocked reports whether some process has taken dir for a node.
func WasLocked(fsys disk.FS, dir string) bool {
	_, err := fsys.Stat(filepath.Join(dir, "lock"))
	return err == nil
}

// create makes a node's directory and those above it, so that they survive a power cut.
func create(fsys disk.FS, dir string) error {
	if _, err := fsys.Stat(filepath.Join(dir, recordBase)); err == nil {
		return nil
	}
	if err := fsys.MkdirAll(dir); err != nil {
		return err
	}
	for ; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		// Other errors come from directories that ais cannot have changed, such as those of a read-only image.
		if err := fsys.SyncDir(filepath.Dir(dir)); errors.Is(err, syscall.EIO) {
			return err
		}
	}
	return nil
}

// Close closes the mountpaths and the control log, and releases the lock.
func (d *Dir) Close() (err error) {
	if d.claimed.Load() {
		d.claimOrigin(true)
	}
	if d.Disks != nil {
		err = d.Disks.Close()
	}
	if d.RaftLog != nil {
		err = errors.Join(err, d.RaftLog.Close())
	}
	return errors.Join(err, d.lock.Close())
}

// Guard keeps the directory writable when its filesystem fills up: writes to FS wait for space until ctx ends.
// Offline commands do without it.
func (d *Dir) Guard(ctx context.Context) error {
	filesystem, err := disk.FilesystemOf(d.Machine.FS, d.Path)
	if err != nil {
		return ais.Errorf(ais.Unavailable, "dir: %w", err)
	}
	d.filesystem = filesystem.ID
	d.account = d.accounts.Open(d.Machine.FS, d.Path, filesystem.ID)
	d.FS = d.account.Guard(d.Machine.FS, "the control state", d.Log, ctx.Done())
	if err := d.account.Salvage(ctx, filepath.Join(logDir(d.Path), "db"), 50); err != nil {
		d.Log.Warn("cannot free the preallocated space of the control log", "err", err)
	}
	return nil
}

// Tend maintains the ballast of a guarded directory until ctx ends.
func (d *Dir) Tend(ctx context.Context) error {
	for failed := false; ; {
		err := d.account.Tend(0)
		if err != nil && !failed {
			d.Log.Warn("cannot set space aside in the node's directory", "err", err)
		}
		if failed = err != nil; !flow.Poll(ctx, time.Second) {
			return nil
		}
	}
}

// Load reads the record and opens the control log. A damaged log is set aside if others can give this node the state
// again: it costs the node its vote, and nobody any data. A node alone has nobody to ask; see LoadToStart.
func (d *Dir) Load() (err error) {
	if err := d.loadRecord(); err != nil {
		return err
	}
	d.Stored = d.Record
	if err := d.refuseUnpacked(); err != nil {
		return err
	}
	if err := d.loadOrigin(); err != nil {
		return err
	}
	if err := d.loadIsolation(); err != nil {
		return err
	}
	d.ahead, err = d.readAhead()
	if err != nil {
		return err
	}
	d.RaftLog, d.Boot, err = raftlog.Open(d.logOptions())
	if !ais.IsKind(err, ais.Corrupt) {
		return err
	}
	if !d.knowsOthers() {
		return ais.Errorf(ais.Corrupt, "%w; pass --join to get the control state from another node, or %s", err, d.restoreAdvice())
	}
	aside, asideErr := raftlog.SetAside(d.FS, logDir(d.Path))
	if asideErr != nil {
		return asideErr
	}
	d.Log.Error("the control log is damaged: setting it aside and rejoining as a non-voter", "aside", aside, "err", err)
	d.RaftLog, d.Boot, err = raftlog.Open(d.logOptions())
	return err
}

// restoreAdvice names the mountpaths too, because force-new takes a lost directory without them for an empty installation.
func (c *Config) restoreAdvice() string {
	command := "ais cluster force-new --dir " + c.Path + " --snapshot FILE"
	for _, dir := range c.Mountpaths {
		if !slices.Contains(c.Capacity, dir) {
			command += " --mountpath " + dir
		}
	}
	return "restore it with '" + command + "'; each mountpath has a copy in .ais/control"
}

// knowsOthers reports whether the configuration or the record names a node other than this one. A mirror that has
// succeeded the directory shows that none of those has joined.
func (d *Dir) knowsOthers() bool {
	return d.namesOthers() && d.succession.heir == nil || len(d.Record.Peers) > 0
}

// namesOthers reports whether the configuration does.
func (c *Config) namesOthers() bool { return len(c.Join) > 0 || len(c.Bootstrap) > 1 }

// reliesOnOthers reports whether the configuration rules out that this node is the whole of a cluster in use.
func (c *Config) reliesOnOthers() bool { return c.namesOthers() && c.AskLine == nil }

func logDir(dir string) string { return filepath.Join(dir, "control") }

func (d *Dir) logOptions() raftlog.Options {
	return raftlog.Options{FS: d.FS, Dir: logDir(d.Path), Logger: d.Log}
}

// IdentityDir is the directory of the node's key and certificates.
func (d *Dir) IdentityDir() string { return filepath.Join(d.Path, "tls") }

// Joining reports whether this node has no state yet, and is to get it from others.
func (d *Dir) Joining() bool { return d.EmptyLog() && !d.Record.Forming }

// EmptyLog reports whether the control log holds nothing: it was made just now, or by a start that did
// not come far.
func (d *Dir) EmptyLog() bool { return d.Boot.Snapshot.Index == 0 && len(d.Boot.Entries) == 0 }

// Identify finds out who this node is: by its record, by its control log, by its mountpaths, in this
// order; or it becomes somebody new. See identifyAfterDamage for a record that is damaged.
func (d *Dir) Identify(ctx context.Context) error {
	if err := d.IdentifyByState(ctx); err != nil {
		return err
	}
	if d.Record.Node == 0 {
		d.Record.Node, d.Record.Forming = ais.NodeID(randomID()), len(d.Contacts()) == 0
	}
	if d.Record.Forming && d.EmptyLog() && len(d.Join) > 0 {
		d.Record.Forming, d.Record.Cluster = false, 0 // an earlier start was to form a cluster, and did not come so far
	}
	if !d.EmptyLog() || len(d.Contacts()) > 0 {
		return nil
	}
	// The log is new, and nobody is named to join: either this is a new cluster, or the state is lost.
	if !d.Record.Forming && len(d.Record.Peers) == 0 {
		return ais.Errorf(ais.Corrupt, "node %s of cluster %s has lost its control state (%s): pass --join to get it from the other nodes, "+
			"or %s", d.Record.Node, d.Record.Cluster, logDir(d.Path), d.restoreAdvice())
	}
	if d.Record.Forming && d.Record.Cluster == 0 {
		d.Record.Cluster = ais.ClusterID(randomID())
		// Before the mountpaths are marked: a node that finds its id there, and no record, has lost its state.
		return d.Save()
	}
	return nil
}

// IdentifyByState fills the record from the log and the mountpaths where there was none.
func (d *Dir) IdentifyByState(ctx context.Context) error {
	if err := d.identifyByLogAndDisks(ctx); err != nil || d.recordDamage == nil {
		return err
	}
	return d.identifyAfterDamage()
}

func (d *Dir) identifyByLogAndDisks(ctx context.Context) error {
	if d.Record.Node != 0 && d.Record.Cluster != 0 {
		return nil
	}
	if !d.EmptyLog() {
		view, err := consensus.StateOf(d.Boot, false)
		if err != nil {
			return err
		}
		d.Record.Cluster = view.Cluster().ID
		d.Record.Forming = d.Record.Cluster == 0
	}
	if !d.Roles.Has(ais.RoleTarget) || d.Record.Node != 0 {
		return nil
	}
	owner, found, err := mountpath.OwnerOf(ctx, d.mountpaths())
	if err != nil || !found {
		return err
	}
	d.Record.Node = ais.NodeID(owner.Target)
	if d.Record.Cluster == 0 {
		d.Record.Cluster = owner.Cluster
	}
	return nil
}

// mountpaths is how the mountpaths are opened.
func (d *Dir) mountpaths() mountpath.Options {
	return mountpath.Options{FS: d.Machine.FS, Paths: d.Mountpaths, Capacity: d.Capacity, Record: filepath.Join(d.Path, "target.json"),
		Cluster: d.Record.Cluster, Target: d.Record.Node.Target(), Logger: d.Log,
		AllowSharedFilesystem: d.AllowSharedFilesystem, Lock: d.Machine.Lock, Space: &d.accounts, Expendable: statecopy.Base, Private: mirror.HeaderBase}
}

// OpenDisks makes the mountpaths' directories, and opens them.
func (d *Dir) OpenDisks(ctx context.Context) (err error) {
	if d.Disks, err = mountpath.Open(ctx, d.mountpaths()); err != nil {
		return err
	}
	return d.prepareCopiedStores()
}

// ReadablePaths returns the mountpaths of a target for reading their files. Until they are open, it knows only the
// configured ones.
func (d *Dir) ReadablePaths() (paths []*mountpath.Path) {
	if d.Disks != nil {
		return d.Disks.Paths()
	}
	if d.Roles.Has(ais.RoleTarget) {
		for _, dir := range d.Mountpaths {
			paths = append(paths, &mountpath.Path{Dir: dir, FS: d.Machine.FS})
		}
	}
	return paths
}

// BeginEpoch makes the number of this start durable, on the mountpaths of a target or in the record.
func (d *Dir) BeginEpoch(ctx context.Context) error {
	used, restored, err := restorecheck.Saved(d.Machine.FS, d.Path)
	if err != nil {
		return err
	}
	d.Restored = restored
	if d.Alone { // no peer is there to say that the mountpaths are older than the record or the map
		used = max(used, d.Record.Epoch)
	}
	if d.Roles.Has(ais.RoleTarget) {
		if err := d.OpenDisks(ctx); err != nil {
			return err
		}
		if err := d.Disks.SkipEpochs(ctx, used); err != nil {
			return err
		}
		d.Record.Epoch = d.Disks.Epoch()
	} else {
		d.Record.Epoch = max(d.Record.Epoch, used) + 1
	}
	return d.Save()
}

// Epoch is that of this node's incarnation: of its process, or a later one if a target has lost a mountpath since.
func (d *Dir) Epoch() ais.Epoch { return max(d.Record.Epoch, ais.Epoch(d.life.Load())) }

// RaiseEpoch records an incarnation that the mountpaths have begun while the process runs.
func (d *Dir) RaiseEpoch(e ais.Epoch) { d.life.Store(uint32(e)) }

// randomID draws an id that is not 0.
func randomID() (id uint64) {
	for id == 0 {
		var b [8]byte
		_, _ = rand.Read(b[:]) // never fails
		id = binary.LittleEndian.Uint64(b[:])
	}
	return id
}
