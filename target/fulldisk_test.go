package target

import (
	"syscall"
	"testing"

	"github.com/ais/ais/target/internal/diskset"
)

func TestOnlyADiskThatWasFullReturnsByItself(t *testing.T) {
	for cause, returns := range map[syscall.Errno]bool{syscall.ENOSPC: true, syscall.EIO: false} {
		runScript(t, 3, 2, func(s *script) {
			node := s.nodes[3].target
			id := orderOf(node, s.slot(s.key))[0].Path.ID
			node.Fail(id, cause)
			s.sleep(4 * diskset.FullDiskCheck)
			if err := mountOf(node, id).Path.Err(); (err == nil) != returns {
				t.Fatalf("after %q the state of the disk is %v", cause, err)
			}
			s.settleMap()
			s.wantValue("old", 3)
		})
	}
}
