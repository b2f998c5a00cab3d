package offline

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/ais/node"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/mountpath/shard"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/restorecheck"
)

// Disk is one mountpath. Read is safe for concurrent use.
type Disk struct {
	mountpath.Description
	sources   *Sources
	announced sync.Once

	mu      sync.RWMutex  // held alone while the store is replaced
	store   *volume.Store // nil before the first Read, and if err is set
	rebuilt bool
	err     error // why the store cannot be opened
}

// Read calls read with the disk's store, which does not run. If the index turns out to be damaged, Read rebuilds it in the
// scratch folder, and calls read again.
func (d *Disk) Read(ctx context.Context, read func(*volume.Store) error) error {
	for {
		d.mu.RLock()
		st, err, final := d.store, d.err, d.rebuilt
		if st != nil {
			err = read(st)
		}
		d.mu.RUnlock()
		if final || st != nil && (err == nil || !volume.IsIndexError(st.Err())) {
			return err
		}
		d.replace(ctx, st)
	}
}

// replace opens the store in the place of old, unless another reader has done that.
func (d *Disk) replace(ctx context.Context, old *volume.Store) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.store != old || d.rebuilt {
		return
	}
	d.close()
	if old == nil {
		d.store, d.err = d.open(ctx, false)
	}
	if d.store == nil {
		d.rebuilt = true
		d.store, d.err = d.open(ctx, true)
	}
}

func (d *Disk) close() {
	if d.store != nil {
		_ = d.store.Close() // it only saves the index, which is discarded
		d.store = nil
	}
}

func (d *Disk) open(ctx context.Context, rebuild bool) (*volume.Store, error) {
	s, view := d.sources, d.sources.View
	if view == nil {
		view = control.NewView()
	}
	seed := uint64(view.Cluster().HashSeed)
	config := volume.DefaultConfig()
	config.VacuumAsked = true
	config.CopyWait = view.Config().Get(control.VacuumCopyTime).Duration()
	if rebuild {
		d.announceRebuild()
	}
	st, err := volume.Open(ctx, volume.Options{
		FS: s.fs, Dir: d.Data(), Cluster: d.Cluster, Target: d.Target, Mountpath: d.ID, Witness: d.Identity,
		Clock:    volume.NewClock(d.Target, d.Epoch+1, uint16(view.Map().Generation()), uint64(view.Map().Version())),
		Slot:     func(b ais.BucketID, name string) ais.Slot { return cmap.SlotOf(seed, b, name) },
		Copies:   func(b ais.BucketID) uint8 { return uint8(view.CopiesAt(b, view.Map().Version())) },
		CopiesAt: func(b ais.BucketID, v ais.MapVersion) uint8 { return uint8(view.CopiesAt(b, v)) },
		Config:   config, Logger: s.opt.Log, Rebuild: rebuild, Shards: s.shards, HasSet: s.shards.HasSet, DeferShards: true,
		Disks: s.shardDisks, Memory: s.memory, Stores: func() int { return len(s.Disks) },
		Index: volume.IndexDevice{FS: s.fs, Dir: s.opt.Node.IndexDir, Stay: true},
		Now:   func() int64 { return time.Now().UnixMilli() },
		Events: func(e volume.Event) {
			if e.Kind == volume.EventIndexBroken {
				d.announceRebuild()
			}
		},
	})
	if err != nil || s.View != nil {
		return st, err
	}
	if err := st.FinishDrops(); err != nil { // without the seed, the slot of a key is not known
		return nil, errors.Join(err, st.Close())
	}
	return st, nil
}

func (s *Sources) shardDisks() (all []shard.Disk) {
	for _, d := range s.Disks {
		all = append(all, shard.Disk{FS: s.fs, Dir: d.Data()})
	}
	return all
}

func (d *Disk) announceRebuild() {
	if announce := d.sources.opt.Rebuilding; announce != nil {
		d.announced.Do(func() { announce(d.Dir) })
	}
}

// damage says why the disk may lack records that it once had, or returns nil. No Read may run meanwhile.
func (d *Disk) damage() error {
	st := d.store
	if st == nil {
		return d.err
	}
	if err := st.Err(); err != nil {
		return err
	}
	for _, v := range st.Volumes() {
		if v.State == volume.StateMissing.String() {
			return ais.Errorf(ais.Corrupt, "volume %s is missing", v.ID)
		}
		if v.State == volume.StateQuarantined.String() {
			return ais.Errorf(ais.Corrupt, "volume %s is damaged", v.ID)
		}
	}
	switch {
	case st.Shortfall() != nil:
		return ais.Errorf(ais.Corrupt, "it is a copy that lacks %s", st.Shortfall().Describe())
	case st.Doubts().Count() > 0:
		return ais.Errorf(ais.Corrupt, "damage has hidden some of its records")
	case st.Incomplete(func(ais.BucketID) bool { return true }):
		return ais.Errorf(ais.Unavailable, "some of its keys are in shards that cannot be read")
	case st.IsLiveCopy(): // its tick may have been read after its volumes, and Shortfall has what it really lacks
	case restorecheck.Mountpath{ID: d.ID, FS: d.sources.fs, Dir: d.Data(), Store: st}.LostEnds():
		return ais.Errorf(ais.Corrupt, "its volumes have lost their last records")
	}
	return nil
}

// EachStore runs the stores of a stopped node, one after the other, and hands each to use. A mountpath that cannot be opened
// does not keep the others from their turn.
func EachStore(ctx context.Context, cfg node.Config, log *slog.Logger, use func(context.Context, string, *volume.Store) error) (err error) {
	if !isNodeDir(cfg.Dir) {
		return ais.Errorf(ais.NotFound, "no node has run on %s", cfg.Dir)
	}
	unused := func(dir string) bool { return !exists(dir + "/.ais") } // a member is then reported as absent
	dirs := slices.DeleteFunc(slices.Concat(cfg.Mountpaths, cfg.CapacityMountpaths), unused)
	s, err := Open(ctx, Options{Dirs: append(dirs, cfg.Dir), Node: cfg, Log: log})
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, s.Close()) }()
	for _, d := range s.Disks {
		if pid := d.User(); pid != 0 {
			return ais.Errorf(ais.Unavailable, "another node is running on %s: it is held by process %d", d.Dir, pid)
		}
	}
	if s.View == nil {
		return ais.Errorf(ais.Corrupt, "neither %s nor its mountpaths have an intact control state; 'ais extract' works without one", cfg.Dir)
	}
	errs := s.unknown
	for _, m := range s.absent() {
		errs = append(errs, ais.Errorf(ais.NotFound, "mountpath %s (%s) was not found", m.Dir, m.State))
	}
	for _, d := range s.Disks {
		if err := d.run(ctx, use); err != nil {
			errs = append(errs, ais.Errorf(ais.KindOf(err), "mountpath %s: %w", d.Dir, err))
		}
	}
	return errors.Join(errs...)
}

func (d *Disk) run(ctx context.Context, use func(context.Context, string, *volume.Store) error) error {
	st, err := d.open(ctx, false)
	if err != nil {
		return err
	}
	running, stop := context.WithCancel(ctx)
	var ended sync.WaitGroup
	var runErr error
	ended.Go(func() { runErr = st.Run(running) })
	err = use(ctx, d.Dir, st)
	stop()
	ended.Wait()
	return errors.Join(err, runErr)
}
