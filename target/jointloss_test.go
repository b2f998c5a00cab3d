package target

import (
	"errors"
	"strings"
	"syscall"
	"testing"

	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/disk"
)

// soleNodeWithThreeDisks replaces node 1 by node 2, and returns its disks in the order of the slot.
func (s *script) soleNodeWithThreeDisks() []*mount {
	s.mounts = []string{"/mnt/a", "/mnt/b", "/mnt/c"}
	s.addNode()
	s.setState(cmap.Out, 1)
	s.settleMap()
	return orderOf(s.nodes[2].target, s.slot(s.key))
}

// failBelow makes all operations below some directories of node 2 fail.
func (s *script) failBelow(dirs ...string) {
	s.nodes[2].mem.SetHook(func(op disk.Op) error {
		for _, dir := range dirs {
			if strings.HasPrefix(op.Name, dir) {
				return syscall.EIO
			}
		}
		return nil
	})
}

func (s *script) wantNothingMissed() {
	s.t.Helper()
	s.sleep(2 * townLife)
	if missed := s.nodes[2].target.disks.Arrangement().Missed; len(missed) > 0 {
		s.t.Fatalf("the slot still waits for mountpath %s\n%s", missed[0].Mountpath, s.picture())
	}
	s.settleMap()
	s.wantConverged("old", 2)
}

// The mirror is dead when the first disk drops out, but nothing has touched it yet.
func TestDiskStaysNeededIfItsMirrorHasDiedUnnoticed(t *testing.T) {
	runScript(t, 1, 2, func(s *script) {
		order := s.soleNodeWithThreeDisks()
		s.failBelow(order[1].Path.Dir)
		s.enable(2, s.loseFirstDisk(2))
		s.wantNothingMissed()
	})
}

// The third disk fails before it claims the writes after the loss of the others. So no disk claims the next map, but the
// dead one cannot have its writes either.
func TestLostDiskIsNotAwaitedForLaterWrites(t *testing.T) {
	runScript(t, 1, 2, func(s *script) {
		order := s.soleNodeWithThreeDisks()
		node := s.nodes[2].target
		s.failBelow(order[2].Path.Data() + "/volumes")
		for _, d := range order[:2] {
			d.Path.Disable(errors.New("the test fails it"))
		}
		node.news.tell()
		s.sleep(townLife)
		node.Disks().Fail(order[2].Path.ID, errors.New("the test fails it"))
		s.failBelow()
		s.enable(2, order[0].Path.ID)
		s.sleep(townLife)
		s.enable(2, order[2].Path.ID)
		s.wantNothingMissed()
	})
}
