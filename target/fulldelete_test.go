package target

import (
	"context"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/disk"
	"github.com/ais/ais/volume"
)

func TestDeleteOutlastsAFullDisk(t *testing.T) {
	for name, c := range map[string]struct {
		node    ais.NodeID
		refused disk.OpKind
	}{
		"the home's store reopens": {2, disk.OpSync},
		"the home has no block":    {2, disk.OpPreallocate},
		"the replica has no block": {1, disk.OpPreallocate},
	} {
		t.Run(name, func(t *testing.T) {
			runScript(t, 2, 2, func(s *script) {
				node := s.nodes[c.node]
				for _, st := range node.target.disks.Stores() {
					if err := volume.NewSweep(st).Finish(s.ctx); err != nil { // frees what is preallocated
						t.Fatal(err)
					}
				}
				var refusals atomic.Int64
				node.mem.SetHook(func(op disk.Op) error {
					if op.Kind == c.refused && strings.HasSuffix(op.Name, ".vol") {
						refusals.Add(1)
						return syscall.ENOSPC
					}
					return nil
				})
				del := s.startPut(2, absent)
				s.sleep(2 * resendLongest)
				node.mem.SetHook(nil)
				if <-del.done; del.err != nil || refusals.Load() == 0 {
					t.Fatalf("got %v after %d refusals, want success after some", del.err, refusals.Load())
				}
				s.sleep(townLife)
				s.wantConverged(absent, 1, 2)
			})
		})
	}
}

func TestRepeatedDeleteSparesALaterWrite(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		before, unknown := s.nodes[2].target.clock.Peek(), ais.Errorf(ais.Unavailable, "outcome unknown")
		s.wantAcknowledged(s.startPut(2, "later"))
		_, err := s.at(s.ctx, 2, func(ctx context.Context, t *Target) error {
			_, err := repeatDelete(ctx, t, ais.DeleteRequest{Bucket: s.b, Name: s.key}, before, unknown)
			return err
		})
		if !ais.IsKind(err, ais.Unavailable) {
			t.Errorf("got %v, want the unknown outcome", err)
		}
		s.wantValue("later", 2)
	})
}
