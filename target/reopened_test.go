package target

import (
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath/volume"
)

// The part arrives after the home has listed the key for the drop.
func TestBackfillFetchesThePartsThatAnUnacknowledgedAbortHasHidden(t *testing.T) {
	for name, pending := range map[string]time.Duration{"acknowledged": 0, "pending during the drop": reopenFetchTime + scriptStep} {
		t.Run(name, func(t *testing.T) {
			runScript(t, 4, 3, func(s *script) {
				u := s.beginDropOfAbort()
				slow := s.links.hold(writeMessages, 3, 1)
				part := s.startPart(u)
				s.sleep(pending)
				slow.lift()
				s.wantAcknowledged(part)
				s.wantPartOnceInSync()
			})
		})
	}
}

// The next pass finds nothing to drop. If the part is still pending, the home neither lists it nor has it in its digest.
func TestBackfillFetchesHiddenPartsAfterAnInterruption(t *testing.T) {
	interruptions := map[string]func(*script){
		"unreachable source": func(*script) {},
		"new map":            func(s *script) { s.setState(cmap.Out, 4) },
		"crash": func(s *script) {
			s.nodes[2].crash(disk.LoseAll)
			s.revive(2)
		},
	}
	for name, interrupt := range interruptions {
		for _, state := range []string{"acknowledged", "pending", "pending beside another write"} {
			t.Run(name+"/"+state, func(t *testing.T) {
				runScript(t, 4, 3, func(s *script) {
					u := s.beginDropOfAbort()
					slow := s.links.hold(writeMessages, 3, 1)
					lift := sync.OnceFunc(slow.lift)
					part := s.startPart(u)
					if state == "acknowledged" {
						lift()
						s.wantAcknowledged(part)
					}
					if state == "pending beside another write" { // node 2 stores that, so the digests differ
						s.startWrite(3, s.sibling, "sibling", ais.Condition{})
					}
					var cut []*blockage
					for _, kind := range []messageKind{lookMessages, scanMessages, wordsMessages} {
						cut = append(cut, s.links.drop(kind, 2, 3))
					}
					s.await("node 2 reopens the upload", time.Minute, func() bool { return s.holds(2, volume.ItemUpload) })
					s.step()
					if s.holds(2, volume.ItemPart) {
						t.Fatal("node 2 has the part before the interruption")
					}

					interrupt(s)
					s.links.fetchDelay.Store(0)
					for _, b := range cut {
						b.lift()
					}
					s.sleep(4 * scriptStep)
					lift()
					s.wantAcknowledged(part)
					s.wantPartOnceInSync()
				})
			})
		}
	}
}

const reopenFetchTime = 4 * scriptStep

// beginDropOfAbort has node 2 return with an abort that the new home, node 3, never received. Until its backfill has
// dropped that, node 2 confirms the upload's parts without storing them. The drop follows after reopenFetchTime.
// Node 1 fills the replica set, or else a second disk of node 2 would stand in, and keep the parts.
func (s *script) beginDropOfAbort() *ais.Upload {
	s.t.Helper()
	u, err := s.nodes[4].target.CreateUpload(s.ctx, s.b, s.key, ais.Attributes{})
	if err != nil {
		s.t.Fatal(err)
	}
	s.links.drop(writeMessages, 4, 3)
	s.start(func() (string, error) { return "", s.nodes[4].target.Abort(s.ctx, s.b, s.key, u.ID) })
	s.kill(4, 2)
	s.fill(false)
	s.revive(2)
	s.links.fetchDelay.Store(int64(reopenFetchTime))
	s.fill(true)
	s.await("node 2 fetches", time.Minute, func() bool { return s.links.fetches.Load() > 0 })
	return u
}

func (s *script) startPart(u *ais.Upload) *clientCall {
	return s.start(func() (string, error) {
		_, err := s.nodes[3].target.PutPart(s.ctx, partRequest(s.b, u, 1, 100, 'a'))
		return "part", err
	})
}

func (s *script) holds(id ais.NodeID, kind volume.ItemKind) bool {
	return slices.ContainsFunc(s.stored(id), func(it volume.Item) bool { return it.Kind == kind })
}

func (s *script) wantPartOnceInSync() {
	s.t.Helper()
	s.awaitBackfill(2)
	if !s.holds(2, volume.ItemPart) {
		s.t.Errorf("node 2 is in sync with %+v, want the part too", s.stored(2))
	}
}

// Node 2 has stored the writes, but does not find their stamps: one is replaced, or has another copy count.
func TestWritesThatAreStuckOnAThirdNodeDoNotHoldUpABackfill(t *testing.T) {
	for puts, otherCounts := range map[int][]int{1: {2}, 2: nil} {
		runScript(t, 3, 3, func(s *script) {
			s.kill(2)
			s.wantAcknowledged(s.startWrite(3, s.sibling, "missed", ais.Condition{}))
			s.fill(false)
			s.revive(2)
			s.links.drop(writeMessages, 3, 1)
			for range puts {
				<-s.startPut(3, "stuck").done
			}
			s.awaitBackfill(2)
		}, otherCounts...)
	}
}
