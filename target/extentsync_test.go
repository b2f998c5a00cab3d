package target

import (
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/transport"
)

// uploadSize is one extent that is large enough to be lent.
const uploadSize = 1 << 20

// runUploadScript is runScript with two copies on the nodes 3 and 2, of which the second may receive uploads too.
func runUploadScript(t *testing.T, steps func(*script)) {
	t.Helper()
	runScript(t, 3, 2, func(s *script) {
		s.equip = func(_ *citizen, o *Options, _ *transport.Mux, _ *transport.Endpoint) {
			o.Receives = func(string, string, int64) bool { return true }
		}
		s.nodes[2].crash(disk.LoseAll)
		s.revive(2)
		s.settleMap()
		s.wantAcknowledged(s.startUpload(3, "old")) // creates the volumes
		steps(s)
	})
}

func (s *script) startUpload(id ais.NodeID, value string) *clientCall {
	target := s.nodes[id].target
	return s.start(func() (string, error) {
		_, err := target.Put(s.ctx, putRequest(s.b, s.key, content(value, uploadSize)))
		return value, err
	})
}

func isVolume(op disk.Op, kind disk.OpKind) bool {
	return op.Kind == kind && strings.HasSuffix(op.Name, ".vol")
}

func TestUploadWaitsForTwoSyncsInARow(t *testing.T) {
	const syncTime = scriptStep / 4
	runUploadScript(t, func(s *script) {
		for _, node := range s.nodes {
			node.mem.SetHook(func(op disk.Op) error {
				if isVolume(op, disk.OpSync) {
					<-time.After(syncTime)
				}
				return nil
			})
		}
		for _, id := range []ais.NodeID{3, 2} {
			began := time.Now()
			if _, err := s.nodes[id].target.Put(s.ctx, putRequest(s.b, s.key, content("new", uploadSize))); err != nil {
				s.t.Fatal(err)
			}
			if got := time.Since(began) / syncTime; got != 2 {
				s.t.Errorf("an upload to node %d waited for %d syncs in a row, want 2", id, got)
			}
		}
	})
}

// extentWatch follows an upload on one disk.
type extentWatch struct {
	volume  atomic.Value // the name of the one with the extent
	syncs   atomic.Int32 // of that volume, begun
	records atomic.Int32 // writes to other volumes
}

// watchExtent calls beforeSync in each sync of an extent on a node.
func (s *script) watchExtent(id ais.NodeID, beforeSync func() error) *extentWatch {
	w := &extentWatch{}
	s.nodes[id].mem.SetHook(func(op disk.Op) error {
		switch {
		case isVolume(op, disk.OpWrite) && op.Len > uploadSize:
			w.volume.Store(op.Name)
		case isVolume(op, disk.OpWrite):
			w.records.Add(1)
		case op.Kind == disk.OpSync && op.Name == w.volume.Load():
			w.syncs.Add(1)
			return beforeSync()
		}
		return nil
	})
	return w
}

// Either copy may be the first to have its extent durably. Then the other one's sync ends, or is cut by a crash.
func TestCommitWaitsForBothExtents(t *testing.T) {
	for _, receiver := range []ais.NodeID{3, 2} {
		for _, slow := range []ais.NodeID{3, 2} {
			for _, end := range []string{"ends", "crashes"} {
				t.Run(fmt.Sprintf("node %d receives, node %d %s", receiver, slow, end), func(t *testing.T) {
					runUploadScript(t, func(s *script) { s.uploadWithSlowSync(receiver, slow, end == "crashes") })
				})
			}
		}
	}
}

func (s *script) uploadWithSlowSync(receiver, slow ais.NodeID, crash bool) {
	held := make(chan struct{})
	resume := sync.OnceFunc(func() { close(held) })
	defer resume()
	late := s.watchExtent(slow, func() error {
		if <-held; crash {
			return disk.ErrCrashed
		}
		return nil
	})
	early := s.watchExtent(3+2-slow, func() error { return nil })
	put := s.startUpload(receiver, "new")
	if early.syncs.Load() != 1 || late.syncs.Load() != 1 {
		s.t.Fatalf("got %d and %d syncs of the extent, want both copies to sync at once", early.syncs.Load(), late.syncs.Load())
	}
	if records := early.records.Load() + late.records.Load(); records > 0 || put.succeeded() {
		s.t.Fatalf("%d records were written before both extents were durable; acknowledged: %v", records, put.succeeded())
	}
	resume()
	if !crash {
		s.wantAcknowledged(put)
	}
	for _, id := range []ais.NodeID{slow, 3 + 2 - slow} {
		s.nodes[id].crash(disk.LoseAll)
	}
	<-put.done
	s.revive(3)
	s.revive(2)
	s.settleMap()
	got, err := s.readAt(s.ctx, 3, s.b, s.key)
	if err != nil || got != "new" && (put.err == nil || got != "old") {
		s.t.Fatalf("read %q, %v after an upload that ended with %v", got, err, put.err)
	}
	s.wantConverged(got, 3, 2)
}

// The other copy is still syncing when the upload is given up, so it has not answered.
func TestFailedSyncOfTheLeadDropsTheOtherExtent(t *testing.T) {
	runUploadScript(t, func(s *script) {
		u, err := s.nodes[3].target.CreateUpload(s.ctx, s.b, s.key, ais.Attributes{})
		s.must(err)
		s.watchExtent(3, func() error { return syscall.EIO })
		s.watchExtent(2, func() error {
			<-time.After(scriptStep / 4)
			return nil
		})
		var write ais.WriteID
		part := partRequest(s.b, u, 1, uploadSize, 'a')
		part.Begin = func(w ais.WriteID) { write = w }
		if _, err := s.nodes[3].target.PutPart(s.ctx, part); err == nil {
			s.t.Fatal("a part was acknowledged without its sync")
		}
		s.step()
		if kept, err := orderOf(s.nodes[2].target, s.slot(s.key))[0].Store().HasExtent(write, 0); kept || err != nil {
			s.t.Errorf("got %v, %v; want the other copy to drop the extent", kept, err)
		}
	})
}
