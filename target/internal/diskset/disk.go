package diskset

import (
	"context"
	"errors"
	"sync/atomic"

	"github.com/ais/ais"
	"github.com/ais/ais/disk"
	"github.com/ais/ais/internal/program/flow"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/volume"
)

// Disk is one mountpath with its store.
type Disk struct {
	// Drained: this process has taken it out of service with nothing left on it.
	Drained atomic.Bool

	Path *mountpath.Path

	store    atomic.Pointer[volume.Store]
	last     atomic.Pointer[volume.Store] // the last that was open: its claims still say which writes need this disk
	stop     context.CancelFunc           // ends the store; nil before it runs
	ended    chan struct{}                // closed when the store has ended
	copiedTo atomic.Bool                  // since flushCopies
}

func newDisk(p *mountpath.Path) *Disk { return &Disk{Path: p, ended: make(chan struct{})} }

// Store returns nil while the store is being opened again, and if the disk is out of service.
func (d *Disk) Store() *volume.Store { return d.store.Load() }

// Serving returns the store, or why there is none.
func (d *Disk) Serving() (*volume.Store, error) {
	if st := d.Store(); st != nil {
		return st, nil
	}
	if err := d.Path.Err(); err != nil {
		return nil, err
	}
	return nil, ais.Errorf(ais.Unavailable, "mountpath %s is being opened", d.Path.Dir)
}

// abandon ends all waits for a disk that is out of service. It reports whether there could be any.
func (d *Disk) abandon() bool {
	st := d.store.Swap(nil)
	if st != nil {
		st.Abandon(d.Path.Err())
	}
	return st != nil
}

func (s *Set) open(ctx context.Context, d *Disk, rebuild bool) (*volume.Store, error) {
	o, config := s.opt.StoreOptions(d), s.Config()
	events := o.Events
	o.Config, o.Rebuild = *config, rebuild
	o.Events = func(e volume.Event) {
		switch e.Kind {
		case volume.EventDamage, volume.EventCorruptRead, volume.EventMissing, volume.EventPoisoned:
			s.stale.Store(true)
			s.changed()
		}
		events(e)
	}
	st, err := volume.Open(ctx, o)
	// What it has to replay may be in shards of nodes that are starting too.
	for (disk.IsFull(err) || o.Shards != nil && ais.IsKind(err, ais.Unavailable)) && ctx.Err() == nil && d.Path.Err() == nil {
		s.opt.Logger.Warn("mountpath is waiting for space or for shards of coded sets", "mountpath", d.Path.Dir, "err", err)
		_ = flow.Sleep(ctx, retryAfter)
		st, err = volume.Open(ctx, o)
	}
	if err != nil {
		return nil, err
	}
	if err = d.Path.Verify(); err != nil { // the disk may have been taken away meanwhile
		return nil, errors.Join(ais.Errorf(ais.Unavailable, "its identity: %w", err), st.Close())
	}
	d.last.Store(st)
	d.store.Store(st)
	if now := s.Config(); now != config { // SetConfig did not see this store
		return st, st.SetConfig(*now)
	}
	return st, nil
}

// launch runs the store of a disk, if it has one. s.arranging is held.
func (s *Set) launch(d *Disk) {
	st := d.Store()
	if st == nil {
		close(d.ended)
		return
	}
	var ctx context.Context
	ctx, d.stop = context.WithCancel(s.stores)
	go func() {
		defer close(d.ended)
		defer d.stop()
		s.runStore(ctx, d, st)
	}()
}

// runStore opens a store again with a rebuilt index if that breaks, and as it is if it ran out of space.
// It disables the mountpath if the disk fails.
func (s *Set) runStore(ctx context.Context, d *Disk, st *volume.Store) {
	for {
		err := st.Run(ctx)
		d.store.Store(nil)
		s.changed()
		if ctx.Err() != nil || d.Path.Err() != nil {
			if err != nil && d.Path.Err() == nil {
				s.opt.Logger.Error("cannot close a mountpath", "mountpath", d.Path.Dir, "err", err)
			}
			return
		}
		back := "mountpath is back in service"
		if volume.IsIndexError(err) {
			back += " with a rebuilt index"
			s.opt.Logger.Warn("the index is corrupt and will be rebuilt", "mountpath", d.Path.Dir, "err", err)
			st, err = s.open(ctx, d, true)
		} else if disk.IsFull(err) {
			_ = flow.Sleep(ctx, retryAfter)
			st, err = s.open(ctx, d, false)
		}
		if err != nil && ctx.Err() != nil {
			return
		}
		if err != nil {
			s.disable(d, err)
			return
		}
		if d.Path.Err() != nil { // it was taken out of service meanwhile
			d.abandon()
			continue
		}
		s.interrupt(s.state(), d) // a write that was under way may be on some replicas only
		s.opt.Logger.Info(back, "mountpath", d.Path.Dir)
		s.untidy.Store(true)
		s.changed()
	}
}

func (s *Set) disable(d *Disk, reason error) {
	d.Path.Disable(reason)
	s.opt.Logger.Error("mountpath is out of service", "mountpath", d.Path.Dir, "err", reason)
	s.changed()
}

// interrupt interrupts the slots whose writes go to a disk.
func (s *Set) interrupt(st *state, d *Disk) {
	for _, slot := range s.opt.Scope {
		v := st.view(slot)
		if i := v.index(d); i >= 0 && v.Roles[i].Write != 0 {
			s.opt.Slots.Interrupt(slot)
		}
	}
}
