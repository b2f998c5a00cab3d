package diskset

import (
	"log/slog"
	"strings"
	"sync"
	"testing"

	"github.com/ais/ais/disk"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/volume"
)

// The end of a repair hangs on one disk. It goes on when the index rebuild of another has just asked for a new repair.
func TestEarlierRepairLeavesTheRevivalOfARebuild(t *testing.T) {
	mem := disk.NewMem(disk.Options{})
	log := slog.New(slog.DiscardHandler)
	must(t, mem.MkdirAll("/mnt/a"))
	must(t, mem.MkdirAll("/mnt/b"))
	paths, err := mountpath.Open(t.Context(), mountpath.Options{FS: mem, Paths: []string{"/mnt/a", "/mnt/b"}, Record: "/target.json", Cluster: 1,
		Logger: log, AllowSharedFilesystem: true})
	must(t, err)
	s := newSet(&Options{Logger: log, Config: volume.DefaultConfig(), Resources: testResources{fs: mem, paths: paths, log: log}, Signal: noSignal{}})
	slow, rebuilt := newDisk(paths.Paths()[0]), newDisk(paths.Paths()[1])
	s.views.published.Store(&state{layout: &layout{disks: []*Disk{slow, rebuilt}}})
	for _, d := range s.Disks() {
		_, err := s.stores.open(t.Context(), d, keepIndex)
		must(t, err)
	}
	s.revivals.begin(s.servingPaths()...)()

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
	_, err = s.stores.open(t.Context(), rebuilt, rebuildIndex)
	must(t, err)

	if s.Revivals() == repaired {
		t.Error("this process does not confirm the coded sets of the rebuilt index")
	}
	if !awaitsRelink(rebuilt.Path) {
		t.Error("the next process does not confirm the coded sets of the rebuilt index")
	}
	must(t, closeStores(s.Disks()))
}
