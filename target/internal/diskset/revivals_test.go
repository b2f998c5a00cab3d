package diskset

import (
	"context"
	"log/slog"
	"path"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"

	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/mountpath/volume"
)

func revivedFile(p *mountpath.Path) string { return path.Join(p.Data(), volume.RevivedName) }

// awaitsRelink reports whether the next process would confirm the sets of a disk, also if it is of release 0.5.0.
func awaitsRelink(p *mountpath.Path) bool {
	_, err := p.FS.Stat(revivedFile(p))
	return err == nil
}

// serve runs the store of a disk until stopStore, or the end of the test.
func serve(t *testing.T, d *Disk) {
	ctx, stop := context.WithCancel(context.Background())
	store := d.Store()
	d.stop = stop
	go func() {
		defer close(d.ended)
		_ = store.Run(ctx) // some tests make the disk fail
	}()
	t.Cleanup(func() { stopStore(d) })
}

func stopStore(d *Disk) {
	d.stop()
	<-d.ended
	d.store.Store(nil)
}

func revive(t *testing.T, s *Set) {
	end := s.revivals.begin()
	defer end()
	if err := s.doubtSets(t.Context()); err != nil {
		t.Error(err)
	}
}

// newRevivedSet has two running stores, and a revival of both that awaits its repair.
func newRevivedSet(t *testing.T) (*Set, *disk.Mem) {
	mem := disk.NewMem(disk.Options{})
	log := slog.New(slog.DiscardHandler)
	must(t, mem.MkdirAll("/mnt/a"))
	must(t, mem.MkdirAll("/mnt/b"))
	paths, err := mountpath.Open(t.Context(), mountpath.Options{FS: mem, Paths: []string{"/mnt/a", "/mnt/b"}, Record: "/target.json", Cluster: 1,
		Logger: log, AllowSharedFilesystem: true})
	must(t, err)
	s := newSet(&Options{Paths: paths, Logger: log, Config: volume.DefaultConfig(), Resources: testResources{fs: mem, paths: paths, log: log}, Signal: noSignal{}, Node: noNode{}})
	disks := []*Disk{newDisk(paths.Paths()[0]), newDisk(paths.Paths()[1])}
	s.views.published.Store(&state{layout: &layout{disks: disks}})
	for _, d := range s.Disks() {
		_, err := s.stores.open(t.Context(), d, nil)
		must(t, err)
		serve(t, d)
	}
	revive(t, s)
	return s, mem
}

// The end of a repair hangs on one disk. It goes on when the index rebuild of another has just asked for a new repair.
func TestEarlierRepairLeavesTheRevivalOfARebuild(t *testing.T) {
	s, mem := newRevivedSet(t)
	slow, rebuilt := s.Disks()[0], s.Disks()[1]

	var repair sync.WaitGroup
	hangs, resumes := make(chan struct{}), make(chan struct{})
	mem.SetHook(func(op disk.Op) error {
		switch {
		case op.Kind == disk.OpRemove && op.Name == revivedFile(slow.Path):
			close(hangs)
			<-resumes
		case op.Kind == disk.OpRemove && strings.HasSuffix(op.Name, "/index"):
			close(resumes)
			repair.Wait()
		}
		return nil
	})
	repaired := s.Revivals()
	repair.Go(func() { s.Relinked(repaired) })
	<-hangs
	stopStore(rebuilt)
	store, err := s.stores.open(t.Context(), rebuilt, indexError(t))
	must(t, err)

	if s.Revivals() == repaired {
		t.Error("this process does not confirm the coded sets of the rebuilt index")
	}
	if !awaitsRelink(rebuilt.Path) {
		t.Error("the next process does not confirm the coded sets of the rebuilt index")
	}
	must(t, store.Close())
}

func TestRepairConfirmsNothingAfterALaterRevival(t *testing.T) {
	s, _ := newRevivedSet(t)
	repaired := s.Revivals()
	revive(t, s)
	store := s.Stores()[0]
	s.Relinked(repaired)
	if store.SetsConfirmed() {
		t.Error("the earlier repair has confirmed the sets")
	}
	s.Relinked(s.Revivals())
	if !store.SetsConfirmed() {
		t.Error("the later repair has not confirmed the sets")
	}
}

// Records are in use once doubtSets has returned, so the process may end at any moment after that.
func TestRevivalThatBeginsDuringAHungRemovalSurvivesAKill(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, mem := newRevivedSet(t)
		slow := s.Disks()[0]
		var killed atomic.Bool
		resumes := make(chan struct{})
		mem.SetHook(func(op disk.Op) error {
			switch {
			case killed.Load():
				return syscall.EIO
			case op.Kind == disk.OpRemove && op.Name == revivedFile(slow.Path):
				<-resumes
			}
			return nil
		})
		var running sync.WaitGroup
		running.Go(func() { s.Relinked(s.Revivals()) })
		synctest.Wait()
		running.Go(func() {
			revive(t, s)
			killed.Store(true)
		})
		synctest.Wait()
		close(resumes)
		running.Wait()
		mem.SetHook(nil)

		if !awaitsRelink(slow.Path) {
			t.Error("the next process does not confirm the coded sets of the disk")
		}
	})
}
