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

// fillDisk has another program take the disk of a node, but for half of the reserve.
func (s *script) fillDisk(id ais.NodeID) {
	s.t.Helper()
	mem := s.nodes[id].mem
	u, _ := mem.Usage("/")
	f, err := mem.OpenFile("/hog", disk.Create)
	if err == nil {
		err = errors.Join(f.Preallocate(0, u.Free-s.nodes[id].target.Disks().Status()[0].Stats.Reserve/2), f.Sync(), f.Close(), mem.SyncDir("/"))
	}
	if err != nil {
		s.t.Fatal(err)
	}
	s.sleep(townLife)
}

func TestWriteToAFullReplicaSucceedsOrHasNoEffect(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		s.fillDisk(1)
		s.wantAcknowledged(s.startPut(2, "last")) // the home learns of it only by this write
		for range 3 {
			put := s.startPut(2, "refused")
			if <-put.done; !ais.IsKind(put.err, ais.Exhausted) {
				t.Fatalf("got %v, want kind Exhausted", put.err)
			}
			s.sleep(townLife)
			s.wantValue("last", 2)
		}
		s.wantAcknowledged(s.startPut(2, absent))
		if err := s.nodes[1].mem.Remove("/hog"); err != nil {
			t.Fatal(err)
		}
		s.wantAcknowledged(s.startPut(2, "new"))
	})
}

func TestTakeoverFinishesAWriteOnAFullReplica(t *testing.T) {
	for _, size := range []int{100, 3 * ais.InlineMax} {
		runScript(t, 2, 2, func(s *script) {
			dropped := s.links.drop(writeMessages, 2, 1)
			s.start(func() (string, error) {
				_, err := s.at(s.ctx, 2, func(ctx context.Context, t *Target) error {
					_, err := t.Put(ctx, putRequest(s.b, s.key, content("new", size)))
					return err
				})
				return "", err
			})
			s.intercepted(dropped)
			s.nodes[2].crash(disk.LoseAll)
			s.nodes[1].crash(disk.LoseAll)
			dropped.lift()
			s.nodes[1].start()
			s.fillDisk(1) // meanwhile it removes the extents that no record names
			s.revive(2)
			s.sleep(townLife)
			s.wantValue("new", 2)
			if stats := s.nodes[1].target.Disks().Status()[0].Stats; stats.Free >= stats.Reserve {
				t.Fatalf("the replica is not full: %+v", stats)
			}
			s.wantAcknowledged(s.startPut(2, absent))
		})
	}
}

// A filesystem that allocates late reports its lack of space at the sync, which cannot be repeated.
func TestDiskIsNotLostForLackOfSpace(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		var full atomic.Bool
		full.Store(true)
		node := s.nodes[2]
		node.mem.SetHook(func(op disk.Op) error {
			if full.Load() && op.Kind == disk.OpSync && strings.HasSuffix(op.Name, ".vol") {
				return syscall.ENOSPC
			}
			return nil
		})
		epoch := node.target.clock.Epoch()
		<-s.startWrite(2, s.sibling, "unknown", ais.Condition{}).done
		s.sleep(townLife)
		full.Store(false)
		s.sleep(4 * townLife)
		if err := node.target.Disks().Status()[0].Err; err != nil || node.target.clock.Epoch() != epoch {
			t.Fatalf("got the disk's error %v in incarnation %d, want none in %d", err, node.target.clock.Epoch(), epoch)
		}
		s.wantValue("old", 2)
		s.wantAcknowledged(s.startPut(2, "new"))
	})
}

// Markers free nothing, so they must not take the last bytes of a replica, which deletes and vacuum need.
func TestDeleteMarkersLeaveRoomOnAFullReplica(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		mem, versioned := s.nodes[1].mem, *s.b
		versioned.Versioning = ais.VersioningEnabled
		mark := func() *clientCall {
			return s.start(func() (string, error) {
				_, err := s.at(s.ctx, 2, func(ctx context.Context, t *Target) error {
					_, err := t.Delete(ctx, &ais.DeleteRequest{Bucket: &versioned, Name: s.sibling})
					return err
				})
				return "", err
			})
		}
		s.fillDisk(1)
		for range 2 {
			s.wantAcknowledged(mark())
		}
		for s.nodes[1].target.disks.Stores()[0].Space().Relieve() {
		}
		u, _ := mem.Usage("/")
		f, err := mem.OpenFile("/more", disk.Create)
		if err == nil {
			err = errors.Join(f.Preallocate(0, u.Free-min(u.Total/512, 1<<20)), f.Close())
		}
		if err != nil {
			t.Fatal(err)
		}
		s.sleep(townLife)
		refused := mark()
		if <-refused.done; !ais.IsKind(refused.err, ais.Exhausted) {
			t.Errorf("a marker without room: got %v, want kind Exhausted", refused.err)
		}
		s.wantAcknowledged(s.startPut(2, absent))
	})
}

func TestWriteThatMayStandIsNotRefusedForSpace(t *testing.T) {
	for _, full := range []ais.NodeID{1, 2} { // the replica, the home
		runScript(t, 2, 2, func(s *script) {
			s.nodes[full].mem.SetHook(func(op disk.Op) error {
				if op.Kind == disk.OpPreallocate && strings.HasSuffix(op.Name, ".vol") || takesSpare(op) {
					return syscall.ENOSPC
				}
				return nil
			})
			for _, st := range s.nodes[full].target.disks.Stores() {
				if err := volume.NewSweep(st).Finish(s.ctx); err != nil { // frees what is preallocated
					t.Fatal(err)
				}
			}
			put := s.startPut(2, "unknown")
			if <-put.done; !ais.IsKind(put.err, ais.Unavailable) {
				t.Errorf("node %d filled up in the last instant: got %v, want kind Unavailable", full, put.err)
			}
			s.nodes[full].mem.SetHook(nil)
			s.sleep(4 * townLife)
			s.wantAcknowledged(s.startPut(2, "new"))
		})
	}
}
