package target

import (
	"bytes"
	"slices"
	"strings"
	"testing"

	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath"
)

func TestOutdatedDiskRepairsAShortenedVolumeBeforeItIsErased(t *testing.T) {
	runScript(t, 1, 2, func(s *script) {
		const value = "a precious value"
		s.wantAcknowledged(s.startPut(1, value))
		first := s.loseFirstDisk(1)
		s.settleMap()
		node := s.nodes[1]
		remaining := orderOf(node.target, s.slot(s.key))[0]
		for _, name := range (&wrecker{teller: s.teller}).volumes(node) {
			content, err := node.mem.ReadFile(name)
			at := bytes.Index(content, []byte(value))
			if err != nil || at < 0 || !strings.HasPrefix(name, remaining.Path.Dir) {
				continue
			}
			file, err := node.mem.OpenFile(name, disk.ReadWrite)
			if err != nil {
				t.Fatal(err)
			}
			if err := file.Truncate(int64(at)); err != nil {
				t.Fatal(err)
			}
			_ = file.Close()
		}
		s.enable(1, first)
		s.sleep(2 * fillLater)
		s.wantValue(value, 1)
	})
}

// No tick lies between the snapshot and the loss, so only the running node knows how long the volumes were.
func TestDiskThatReturnsWithoutItsLastWriteCountsAsRestored(t *testing.T) {
	for _, restored := range []bool{false, true} {
		runScript(t, 3, 2, func(s *script) {
			node := s.nodes[3]
			s.fill(false)
			s.wantAcknowledged(s.startPut(3, "old"))
			dir := orderOf(node.target, s.slot(s.key))[0].Path.Dir
			snapshot := node.mem.Clone()
			s.wantAcknowledged(s.startPut(3, "new"))
			lost := s.loseFirstDisk(3)
			if restored {
				if err := node.mem.Rename(dir, dir+".newer"); err != nil {
					t.Fatal(err)
				}
				copyTree(t, snapshot, node.mem, dir)
			}
			s.enable(3, lost)
			losses := node.target.disks.Arrangement().Forgotten
			if got := slices.ContainsFunc(losses, func(x mountpath.Missed) bool { return x.Restored }); got != restored {
				t.Errorf("the disk counts as restored: got %t, want %t", got, restored)
			}
			s.wantValue("new", 3)
		})
	}
}
