package target

import (
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath/volume"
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
					if op.Kind == c.refused && strings.HasSuffix(op.Name, ".vol") || takesSpare(op) {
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
			_, err := t.repeatDelete(ctx, ais.DeleteRequest{Bucket: s.b, Name: s.key}, before, unknown)
			return err
		})
		if !ais.IsKind(err, ais.Unavailable) {
			t.Errorf("got %v, want the unknown outcome", err)
		}
		s.wantValue("later", 2)
	})
}

func takesSpare(op disk.Op) bool {
	return op.Kind == disk.OpRename && strings.Contains(op.Name, "/ballast.spare/")
}

// takeLastBlock fills the disk of a node, so that its volumes cannot grow until undo is called.
func (s *script) takeLastBlock(id ais.NodeID) (undo func()) {
	node := s.nodes[id]
	for _, st := range node.target.disks.Stores() {
		if err := volume.NewSweep(st).Finish(s.ctx); err != nil { // frees what is preallocated
			s.t.Fatal(err)
		}
		for st.Space().Relieve() {
		}
	}
	u, _ := node.mem.Usage("/")
	hog, err := node.mem.OpenFile("/hog", disk.Create)
	if err == nil {
		err = errors.Join(hog.Preallocate(0, u.Free-1<<20), hog.Close())
	}
	if err != nil {
		s.t.Fatal(err)
	}
	s.sleep(townLife)
	node.mem.SetHook(func(op disk.Op) error {
		if op.Kind == disk.OpPreallocate && strings.HasSuffix(op.Name, ".vol") || takesSpare(op) {
			return syscall.ENOSPC
		}
		return nil
	})
	return func() {
		node.mem.SetHook(nil)
		if err := node.mem.Remove("/hog"); err != nil {
			s.t.Fatal(err)
		}
		s.sleep(4 * townLife)
	}
}

func TestWhatAHomeHasNoBlockForHasNoEffect(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		home := s.nodes[2].target
		upload, err := home.CreateUpload(s.ctx, s.b, s.sibling, ais.Attributes{})
		if err != nil {
			t.Fatal(err)
		}
		undo := s.takeLastBlock(2)
		del := s.startPut(2, absent)
		<-del.done
		if err := home.Abort(s.ctx, s.b, s.sibling, upload.ID); !ais.IsKind(err, ais.Exhausted) || !ais.IsKind(del.err, ais.Exhausted) {
			t.Errorf("got %v for the abort and %v for the delete, want kind Exhausted", err, del.err)
		}
		s.wantValue("old", 2)
		undo()
		s.wantConverged("old", 1, 2)
		if err := home.Abort(s.ctx, s.b, s.sibling, upload.ID); err != nil {
			t.Errorf("the upload should still be open: %v", err)
		}
	})
}

func TestDeleteBehindOneThatAReplicaHasNoBlockForHasNoEffect(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		undo := s.takeLastBlock(1)
		waiting := s.start(func() (string, error) {
			_, err := s.nodes[2].target.Delete(s.ctx, &ais.DeleteRequest{Bucket: s.b, Name: s.sibling, Ordered: true})
			return "", err
		})
		del := s.startPut(2, absent)
		if <-del.done; !ais.IsKind(del.err, ais.Exhausted) {
			t.Errorf("got %v, want kind Exhausted", del.err)
		}
		undo()
		<-waiting.done
		s.wantConverged("old", 1, 2)
		s.wantAcknowledged(s.startPut(2, absent))
	})
}
