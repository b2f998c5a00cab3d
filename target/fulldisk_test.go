package target

import (
	"syscall"
	"testing"
)

func TestOnlyADiskThatWasFullReturnsByItself(t *testing.T) {
	for cause, returns := range map[syscall.Errno]bool{syscall.ENOSPC: true, syscall.EIO: false} {
		runScript(t, 3, 2, func(s *script) {
			node := s.nodes[3].target
			id := node.mountsOf(s.slot(s.key))[0].path.ID
			node.Fail(id, cause)
			s.sleep(4 * fullDiskCheck)
			if err := node.ground.Load().mountOf(id).path.Err(); (err == nil) != returns {
				t.Fatalf("after %q the state of the disk is %v", cause, err)
			}
			s.settleMap()
			s.wantValue("old", 3)
		})
	}
}
