package diskset

import (
	"log/slog"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"testing/synctest"

	"github.com/ais/ais/disk"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/volume"
)

// newRevivedSet has two open stores, and a revival of both that awaits its repair.
func newRevivedSet(t *testing.T) (*Set, *disk.Mem) {
	mem := disk.NewMem(disk.Options{})
	log := slog.New(slog.DiscardHandler)
	must(t, mem.MkdirAll("/mnt/a"))
	must(t, mem.MkdirAll("/mnt/b"))
	paths, err := mountpath.Open(t.Context(), mountpath.Options{FS: mem, Paths: []string{"/mnt/a", "/mnt/b"}, Record: "/target.json", Cluster: 1,
		Logger: log, AllowSharedFilesystem: true})
	must(t, err)
	s := newSet(&Options{Logger: log, Config: volume.DefaultConfig(), Resources: testResources{fs: mem, paths: paths, log: log}, Signal: noSignal{}})
	disks := []*Disk{newDisk(paths.Paths()[0]), newDisk(paths.Paths()[1])}
	s.views.published.Store(&state{layout: &layout{disks: disks}})
	for _, d := range s.Disks() {
		_, err := s.stores.open(t.Context(), d, keepIndex)
		must(t, err)
	}
	s.revivals.begin(s.servingDisks()...)()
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
	must(t, rebuilt.store.Swap(nil).Close())
	_, err := s.stores.open(t.Context(), rebuilt, rebuildIndex)
	must(t, err)

	if s.Revivals() == repaired {
		t.Error("this process does not confirm the coded sets of the rebuilt index")
	}
	if !awaitsRelink(rebuilt.Path) {
		t.Error("the next process does not confirm the coded sets of the rebuilt index")
	}
	must(t, closeStores(s.Disks()))
}

// Records are in use once begin has returned, so the process may end at any moment after that.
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
			s.revivals.begin(s.servingDisks()...)
			killed.Store(true)
		})
		synctest.Wait()
		close(resumes)
		running.Wait()
		mem.SetHook(nil)

		if !awaitsRelink(slow.Path) {
			t.Error("the next process does not confirm the coded sets of the disk")
		}
		must(t, closeStores(s.Disks()))
	})
}
