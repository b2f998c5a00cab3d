package node

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/ais/nodedir"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/consensus"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/upgrade"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/restorecheck"
)

// Offline opens the stores of a node that does not run, one mountpath after the other, and hands each
// to use while it runs. With rebuild the index of each is thrown away first and made anew from the
// volumes. What the last life left behind is replayed, as at any start, and the tick of a
// mountpath that has lost records is voided; nothing else is changed. A mountpath that cannot be
// opened does not keep the others from their turn.
func Offline(ctx context.Context, cfg Config, s Surroundings, rebuild bool, use func(ctx context.Context, mountpath string, st *volume.Store) error) (err error) {
	n := &node{cfg: cfg, surroundings: s, machine: s.machine(), log: s.Log}
	defer func() { err = errors.Join(err, n.close()) }()
	state := filepath.Join(cfg.Dir, "control")
	if _, err := n.machine.FS.Stat(state); err != nil {
		return ais.Errorf(ais.NotFound, "no node has run on %s: %w", cfg.Dir, err)
	}
	if s.AsOwner {
		if err := nodedir.BecomeOwner(cfg.Dir, cfg.allMountpaths()); err != nil {
			return err
		}
	}
	if err := cfg.checkIndexDir(n.machine.FS); err != nil {
		return err
	}
	if err := n.lock(); err != nil {
		return err
	}
	if err := n.dir.Load(); err != nil {
		return err
	}
	if err := n.dir.IdentifyByState(ctx); err != nil {
		return err
	}
	view, err := consensus.StateOf(n.dir.Boot, false)
	if err != nil {
		return err
	}
	if len(view.Map().Nodes()) > 0 && !upgrade.Supported(view) {
		return ais.Errorf(ais.Precondition, "the cluster is at command level %d, where this release opens no mountpath: "+
			"first start all nodes with it, or run this command with the release that the node ran last", view.Level())
	}
	if err := n.dir.OpenDisks(ctx); err != nil {
		return err
	}
	n.fitHeap()
	var errs []error
	memory := n.openStoreMemory()
	clock := volume.NewClock(n.dir.Disks.Target(), n.dir.Disks.Epoch(), uint16(view.Map().Generation()), uint64(view.Map().Version()))
	for i, p := range n.dir.Disks.Paths() {
		err := p.Err()
		if err == nil {
			err = n.useStore(ctx, i, view, clock, memory, rebuild, use)
		}
		if err != nil {
			errs = append(errs, ais.Errorf(ais.KindOf(err), "mountpath %s: %w", p.Dir, err))
		}
	}
	return errors.Join(errs...)
}

// useStore opens and runs the store of one mountpath for as long as use takes.
func (n *node) useStore(ctx context.Context, i int, view *control.View, clock *volume.Clock, memory *volume.Memory, rebuild bool, use func(context.Context, string, *volume.Store) error) error {
	p, seed := n.dir.Disks.Paths()[i], uint64(view.Cluster().HashSeed)
	st, err := volume.Open(ctx, volume.Options{
		FS: p.FS, Dir: p.Data(), Cluster: n.dir.Disks.Cluster(), Target: n.dir.Disks.Target(), Mountpath: p.ID, Clock: clock,
		Witness:  p.IdentityFile(),
		Alone:    func() bool { return len(view.Map().Nodes()) == 1 },
		HasSet:   n.dir.Disks.HasSet,
		Disks:    n.dir.Disks.ShardDisks,
		Slot:     func(b ais.BucketID, name string) ais.Slot { return cmap.SlotOf(seed, b, name) },
		Copies:   func(b ais.BucketID) uint8 { return uint8(view.CopiesAt(b, view.Map().Version())) },
		CopiesAt: func(b ais.BucketID, v ais.MapVersion) uint8 { return uint8(view.CopiesAt(b, v)) },
		Config:   volumeConfig(view.ConfigOf(n.dir.Record.Node.String())), Logger: n.log, Rebuild: rebuild, DeferShards: true,
		Memory: memory, Index: volume.IndexDevice{FS: n.machine.FS, Dir: n.cfg.IndexDir, Stay: true},
		Now: func() int64 { return n.machine.Wall().UnixMilli() },
	})
	if err != nil {
		return err
	}
	mountpath := restorecheck.Mountpath{ID: p.ID, FS: p.FS, Dir: p.Data(), Store: st}
	if err := mountpath.RecordLostEnds(); err != nil {
		return errors.Join(fmt.Errorf("record that its volumes have lost their last records: %w", err), st.Close())
	}
	running, stop := context.WithCancel(ctx)
	var ended sync.WaitGroup
	var runErr error
	ended.Go(func() { runErr = st.Run(running) })
	err = use(ctx, p.Dir, st)
	stop()
	ended.Wait()
	return errors.Join(err, runErr)
}
