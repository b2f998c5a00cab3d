package offline

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/ais/node"
	"github.com/ais/ais/ais/nodedir"
	"github.com/ais/ais/ais/statecopy"
	"github.com/ais/ais/cmap/consensus"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/keyring"
	"github.com/ais/ais/cmap/kms"
	"github.com/ais/ais/cmap/kms/vault"
	"github.com/ais/ais/cmap/raftlog"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/machine"
	"github.com/ais/ais/internal/resources"
	"github.com/ais/ais/internal/seal"
	"github.com/ais/ais/internal/sockets"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/mountpath/shard"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/erasure"
)

// Options says what to read.
type Options struct {
	Dirs   []string    // of servers, of nodes, or mountpaths
	Export string      // a file with a control state; optional
	Node   node.Config // its secrets, Vault, memory budget and index directory count
	Log    *slog.Logger
	// Scratch is given the directories that will be read, and returns the one in which to make the scratch folder. Nil
	// stands for the system's temporary directory.
	Scratch func(sources []string) (string, error)
	// Rebuilding, unless it is nil, is called when an index has to be rebuilt.
	Rebuilding func(mountpath string)
}

// Sources is the disks of one cluster, with the newest control state that came with them.
type Sources struct {
	Dirs  []string // all that is read
	Disks []*Disk
	View  *control.View // nil if there is no intact copy

	opt      Options
	fs       disk.FS
	scratch  string
	nodeDirs []string
	sets     map[ais.TargetID]mountpath.Description // the newest list of each target's mountpaths
	unknown  []error                                // of mountpaths that cannot be identified
	memory   *volume.Memory
	folders  []*shard.Folder
	shards   *erasure.Folders
	keys     *keyring.Ring // nil without View
	stopKeys func()
}

// Open finds the disks and the control state. It opens no store yet.
func Open(ctx context.Context, o Options) (_ *Sources, err error) {
	s := &Sources{opt: o, fs: disk.OS(), sets: map[ais.TargetID]mountpath.Description{}, stopKeys: func() {}}
	if err := s.find(o.Dirs); err != nil {
		return nil, err
	}
	if len(s.Disks) == 0 {
		none := ais.Errorf(ais.NotFound, "no mountpath was found: name the directory of each disk too")
		return nil, errors.Join(append(s.unknown, none)...)
	}
	if err := s.makeScratch(); err != nil {
		return nil, err
	}
	s.fs = disk.NewOverlay(disk.OS(), s.scratch)
	shares := resources.Divide(s.MemoryBytes())
	s.memory = volume.NewMemory(shares.Index, shares.Uploads)
	for _, d := range s.Disks {
		s.folders = append(s.folders, shard.OpenUnlisted(shard.Options{FS: s.fs, Dir: d.Data(), Cluster: d.Cluster,
			OpenFiles: func() int { return max(8, resources.VolumeFiles()/2/len(s.Disks)) }}))
	}
	s.shards = erasure.NewFolders(s.folders)
	if err := s.readState(); err != nil {
		return nil, errors.Join(err, s.Close())
	}
	if s.View != nil {
		s.openKeys(ctx)
	}
	return s, nil
}

func (s *Sources) makeScratch() (err error) {
	parent := ""
	if s.opt.Scratch != nil {
		if parent, err = s.opt.Scratch(s.Dirs); err != nil {
			return err
		}
	}
	if parent, err = filepath.Abs(cmp.Or(parent, os.TempDir())); err == nil {
		s.scratch, err = os.MkdirTemp(parent, ".ais-scratch-")
	}
	if err != nil {
		return ais.Errorf(ais.Unavailable, "cannot make a scratch folder; set TMPDIR to a writable directory: %w", err)
	}
	return nil
}

// MemoryBytes is the budget of the process. The stores use the share that a node has for its indexes.
func (s *Sources) MemoryBytes() int64 { return resources.NodeMemory(s.opt.Node.Memory) }

// Close closes the stores and removes the scratch folder.
func (s *Sources) Close() error {
	s.stopKeys()
	for _, d := range s.Disks {
		d.close()
	}
	for _, f := range s.folders {
		f.Close()
	}
	return errors.Join(s.memory.Close(), os.RemoveAll(s.scratch))
}

func (s *Sources) nodeConfig(dir string) nodedir.Config {
	return nodedir.Config{Machine: &machine.Machine{FS: s.fs}, Path: dir, Log: s.opt.Log}
}

// readState takes the newest of all copies. Only an export has to be intact.
func (s *Sources) readState() error {
	if s.opt.Export != "" {
		view, err := readStateFile(s.opt.Export)
		if err != nil {
			return err
		}
		if got, want := view.Cluster().ID, s.Disks[0].Cluster; got != want {
			return ais.Errorf(ais.Invalid, "%s is an export of cluster %s, but the disks belong to %s", s.opt.Export, got, want)
		}
		s.View = view
	}
	for _, dir := range s.nodeDirs {
		s.offerState(nodedir.ReadState(s.nodeConfig(dir)))
		s.offerState(nodedir.ReadSpareState(s.nodeConfig(dir)))
	}
	for _, d := range s.Disks {
		s.offerState(readStateFile(filepath.Join(d.Data(), statecopy.Base)))
	}
	return nil
}

func readStateFile(name string) (*control.View, error) {
	snapshot, err := raftlog.ReadSnapshot(disk.OS(), name)
	if err != nil {
		return nil, err
	}
	return control.DecodeSnapshot(snapshot.Data)
}

func (s *Sources) offerState(view *control.View, err error) {
	if err != nil || view.Cluster().ID != s.Disks[0].Cluster {
		return
	}
	if s.View == nil || cmp.Or(cmp.Compare(view.Map().Generation(), s.View.Map().Generation()), cmp.Compare(view.Index(), s.View.Index())) > 0 {
		s.View = view
	}
}

// openKeys gives the key ring the configured secrets, and then those of every directory.
func (s *Sources) openKeys(ctx context.Context) {
	cfg, state := s.opt.Node, control.NewMemory(s.View)
	all := []string{cfg.Secret, cfg.FormerSecret}
	for _, dir := range s.nodeDirs {
		all = append(all, nodedir.ReadSecrets(s.nodeConfig(dir))...)
	}
	var secret keyring.Secret
	if all = slices.DeleteFunc(all, func(text string) bool { return text == "" }); len(all) > 0 {
		secret = keyring.Secret{Current: all[0], Former: all[1:]}
	}
	service := kms.Config{State: state, Now: consensus.LeaseClock(), Log: s.opt.Log}
	if cfg.Vault.Address != "" {
		service.Service = vault.New(cfg.Vault, sockets.OS(), s.opt.Log)
	}
	keys := kms.New(service)
	s.keys = keyring.New(keyring.Config{State: state, Secret: secret, KMS: keys, Log: s.opt.Log})
	ctx, cancel := context.WithCancel(ctx)
	var running sync.WaitGroup
	running.Go(func() { _ = keys.Run(ctx) }) // it never fails
	s.stopKeys = func() {
		cancel()
		running.Wait()
	}
}

// RootKey returns the key that encrypts the keys of objects.
func (s *Sources) RootKey(number uint32) (*seal.Key, error) {
	if s.keys == nil {
		return nil, ais.Errorf(ais.Unavailable, "it is encrypted, and the keys are in the control state: pass --export")
	}
	key, err := s.keys.Root(number)
	if err == nil {
		return key, nil
	}
	remedy := "set AIS_CLUSTER_SECRET or AIS_CLUSTER_SECRET_FILE"
	if number >= kms.FirstNumber {
		remedy = "pass the node's Vault settings"
	}
	return nil, ais.Errorf(ais.Denied, "it is encrypted; %s: %w", remedy, err)
}
