package target

import (
	"errors"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath"
)

// rebuildPaused is long enough for a disk that rebuilds its index to be paused.
const rebuildPaused = 15 * time.Second

// holdRebuilds holds each index rebuild below a directory until release is closed. It breaks the next flush if breaks is set.
func holdRebuilds(mem *disk.Mem, dir string, breaks *atomic.Bool) (release chan struct{}) {
	release = make(chan struct{})
	mem.SetHook(func(op disk.Op) error {
		switch {
		case op.Kind != disk.OpCreate || !strings.HasPrefix(op.Name, dir):
		case strings.Contains(op.Name, "/index.rebuild/"):
			<-release
		case strings.Contains(op.Name, "/index/") && breaks.Swap(false):
			return errors.New("the test breaks the index")
		}
		return nil
	})
	return release
}

// breakIndex begins a rebuild that lasts until release is closed.
func breakIndex(t *testing.T, mem *disk.Mem, m *mount) (release chan struct{}) {
	t.Helper()
	var breaks atomic.Bool
	breaks.Store(true)
	release = holdRebuilds(mem, m.Path.Dir, &breaks)
	if err := m.Store().Flush(); err == nil {
		t.Fatal("the index has not broken")
	}
	return release
}

func TestDiskIsPausedDuringALongRebuild(t *testing.T) {
	runScript(t, 3, 2, func(s *script) {
		node := s.nodes[3]
		m := orderOf(node.target, s.slot(s.key))[0]
		s.wantAcknowledged(s.startPut(3, "unflushed"))
		release := breakIndex(t, node.mem, m)
		s.sleep(rebuildPaused)
		s.wantAcknowledged(s.startWrite(3, s.sibling, "missed", ais.Condition{}))
		s.sleep(time.Minute)
		if !slices.Contains(node.target.Disks().Paused(), m.Path.ID) || s.disksWithKey(3) != 0 {
			t.Errorf("the disk is not paused, or its data was fetched again\n%s", s.picture())
		}
		if hangs, _ := node.target.Hanging(); hangs {
			t.Error("the disk counts as hung")
		}
		if err := node.target.Disks().Enable(s.ctx, m.Path.ID, ""); !ais.IsKind(err, ais.Unavailable) {
			t.Errorf("enable during the rebuild: got %v, want a refusal", err)
		}

		close(release)
		s.sleep(townLife)
		s.enable(3, m.Path.ID)
		s.settleMap()
		if backfill, _ := node.target.Rebalance(s.Newest().Version()); backfill.ObjRcv != 0 {
			t.Errorf("%d objects were fetched, want none", backfill.ObjRcv)
		}
		s.wantConverged("unflushed", 3, 2)
	})
}

func TestRebuildThatIsGivenUpEnds(t *testing.T) {
	runScript(t, 3, 2, func(s *script) {
		node := s.nodes[3]
		m := orderOf(node.target, s.slot(s.key))[0]
		s.wantAcknowledged(s.startPut(3, "unflushed"))
		release := breakIndex(t, node.mem, m)
		defer close(release)
		s.sleep(rebuildPaused)
		node.target.Disks().Fail(m.Path.ID, errors.New("it makes no progress"))
		s.settleMap()
		s.sleep(townLife)
		hangs, _ := node.target.Hanging()
		if hangs || len(node.target.Disks().Paused()) != 0 || s.disksWithKey(3) != 1 {
			t.Errorf("the rebuild goes on (%t), or the data was not fetched again\n%s", hangs, s.picture())
		}
	})
}

// wantOnlyCopiesUnavailable requires that the objects of a paused disk are neither missing nor lost, and that the others are served.
func (r *rig) wantOnlyCopiesUnavailable(b *ais.Bucket, all map[string][]byte) {
	r.t.Helper()
	unavailable := 0
	for name, want := range all {
		got, err := r.read(b, name, nil)
		switch {
		case ais.IsKind(err, ais.Unavailable) && ais.NounOf(err) != ais.NounLost:
			unavailable++
		case err != nil || !slices.Equal(got, want):
			r.t.Errorf("%s: got %d bytes, %v", name, len(got), err)
		}
	}
	if unavailable == 0 || unavailable == len(all) {
		r.t.Errorf("%d of %d objects are unavailable, want those of one disk", unavailable, len(all))
	}
	if page, err := r.List(r.t.Context(), &ais.ListRequest{Bucket: b, Limit: 1000}); !ais.IsKind(err, ais.Unavailable) {
		r.t.Errorf("list: got %+v, %v, want kind Unavailable", page, err)
	}
}

// The second start finds the disk lost, because the first one was stopped during the rebuild.
func TestStartLeavesALongRebuildBehind(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, b, all := filled(t, 30)
		id := r.disks.Disks()[r.index("/mnt/b")].Path.ID
		r.end()
		if err := disk.PebbleFS(r.mem).RemoveAll("/mnt/b/.ais/index"); err != nil {
			t.Fatal(err)
		}
		var release chan struct{}
		for round := range 2 {
			if round > 0 {
				r.end()
				close(release)
				synctest.Wait()
			}
			release = holdRebuilds(r.mem, "/mnt/b", new(atomic.Bool))
			r.unavailable = "none, but the target is not in sync"
			r.start()
			r.awaitState(id, mountpath.Lost)
			r.awaitReady()
			if !slices.Contains(r.Disks().Paused(), id) {
				t.Errorf("start %d: the disk is not paused", round)
			}
			r.wantOnlyCopiesUnavailable(b, all)
		}

		close(release)
		_ = flow.Sleep(t.Context(), time.Second)
		if err := r.Disks().Enable(t.Context(), id, ""); err != nil {
			t.Fatal(err)
		}
		r.unavailable = ""
		r.awaitMoves()
		r.wantAll(b, all)
	})
}

// A target needs one disk in service, so the last one keeps its place and goes on by itself.
func TestLastDiskIsNotPausedForItsRebuild(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, b, all := filled(t, 30)
		var breaks atomic.Bool
		release := holdRebuilds(r.mem, "/mnt/", &breaks)
		for _, store := range r.disks.Stores() {
			breaks.Store(true)
			if err := store.Flush(); err == nil {
				t.Fatal("the index has not broken")
			}
			_ = flow.Sleep(t.Context(), rebuildPaused)
		}
		paused := r.Disks().Paused()
		if len(paused) != 2 || len(r.bereft) > 0 {
			t.Errorf("%d disks are paused, want all but one, and a target that goes on", len(paused))
		}
		close(release)
		r.awaitLog(servesAgain)
		_ = flow.Sleep(t.Context(), time.Second)
		for _, id := range paused {
			if err := r.Disks().Enable(t.Context(), id, ""); err != nil {
				t.Fatal(err)
			}
		}
		r.awaitMoves()
		r.wantAll(b, all)
	})
}
