package target

import (
	"errors"
	"strings"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

// The loss is durable, and the views still have the old order of the disks, while the successor writes its claims.
func TestNoSetIsUnneededWhileALossIsRecorded(t *testing.T) {
	runScript(t, 1, 1, func(s *script) {
		node := s.nodes[1]
		sets := []ais.SetID{ais.MakeSetID(1, 2, 1)}
		if node.target.Refers(sets)[0] {
			t.Fatal("a healthy target needs a set that does not exist")
		}
		order := orderOf(node.target, s.slot(s.key))
		resume := make(chan struct{})
		defer close(resume)
		node.mem.SetHook(func(op disk.Op) error {
			if op.Kind == disk.OpSync && strings.HasPrefix(op.Name, order[1].Path.Data()+"/volumes/") {
				<-resume
			}
			return nil
		})
		node.target.Disks().Fail(order[0].Path.ID, errors.New("the test fails it"))
		s.step()
		if order[0].Path.State().Readable() || len(node.target.disks.Arrangement().Missed) > 0 {
			t.Fatal("the target is not in the middle of the loss")
		}
		if !node.target.Refers(sets)[0] {
			t.Error("a set may go although the lost disk may have its only entries")
		}
	})
}
