package target

import (
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/disk"
)

// bounceHome has node 3 marked down and back before node 2 can take the slot over. Node 3 then serves the slot while it
// backfills, and nodes 2 and 1 are in sync although they may differ.
func (s *script) bounceHome() {
	s.fill(false)
	toLast := s.links.drop(scanMessages, 2, 1)
	s.nodes[3].crash(disk.LoseAll)
	s.setState(cmap.Down, 3)
	s.revive(3)
	toLast.lift()
}

// strandOnLastReplica starts a request whose records reach node 1 but not node 2, and bounces the home.
func (s *script) strandOnLastReplica(request func(home *Target) error) {
	s.sleep(2 * stableEvery)
	blocked := s.links.drop(writeMessages, 3, 2)
	home := s.nodes[3].target
	s.start(func() (string, error) { return "", request(home) })
	s.bounceHome()
	blocked.lift()
}

// askOnlyNode2 keeps the home from finding what only node 1 has.
func (s *script) askOnlyNode2() { s.links.drop(lookMessages, 3, 1) }

func TestBackfillDoesNotShowThePendingWriteOfItsHome(t *testing.T) {
	for name, late := range map[string]bool{"from the home's mirror": false, "from another node": true} {
		t.Run(name, func(t *testing.T) {
			runScript(t, 3, 3, func(s *script) {
				s.returnBehind(3)
				s.wantValue("old", 3)
				s.links.singleScans.Store(true)
				unscanned := s.links.drop(scanMessages, 3, 1)
				scan := s.links.hold(scanMessages, 3, 2)
				if late { // the copy between the home's disks comes first
					s.fill(true)
					s.await("the home scans", time.Minute, func() bool { return scan.latest() != nil })
				}
				held := s.links.hold(writeMessages, 3, 1)
				put := s.startPut(3, "new")
				s.fill(true)
				scan.lift()
				s.sleep(townLife)
				if read := s.startGet(3); read.succeeded() && read.value != "old" {
					t.Errorf("the home serves %q, which node 1 lacks", read.value)
				}
				s.wantValue("old", 1)
				held.lift()
				unscanned.lift()
				s.wantAcknowledged(put)
				s.awaitBackfill(3)
				s.wantConverged("new", 3, 2, 1)
			})
		})
	}
}

// The source has nothing to send for the listed record, which the pending write has replaced.
func TestBackfillDoesNotEndWithoutAKeyThatIsBeingOverwritten(t *testing.T) {
	runScript(t, 3, 3, func(s *script) {
		s.fill(false)
		s.kill(3)
		s.wantAcknowledged(s.startPut(2, "missed"))
		s.revive(3)
		s.wantAcknowledged(s.startWrite(3, s.sibling, "sibling", ais.Condition{})) // so that no record comes with the scan
		s.links.singleScans.Store(true)
		s.links.fetchDelay.Store(int64(townLife))
		s.fill(true)
		s.await("the home fetches", time.Minute, func() bool { return s.links.fetches.Load() > 0 })
		held := s.links.hold(writeMessages, 3, 1)
		put := s.startPut(3, "new")
		s.links.fetchDelay.Store(0)
		s.sleep(2 * townLife)
		if read := s.startGet(3); read.succeeded() && read.value != "missed" {
			t.Errorf("the home serves %q, want the acknowledged value", read.value)
		}
		held.lift()
		s.wantAcknowledged(put)
		s.awaitBackfill(3)
		s.wantConverged("new", 3, 2, 1)
	})
}

func TestOldAbortWaitsForAPendingCompletion(t *testing.T) {
	for name, unscanned := range map[string]ais.NodeID{"in the reconciliation": 0, "in the backfill": 2} {
		t.Run(name, func(t *testing.T) {
			runScript(t, 3, 3, func(s *script) {
				u := s.createUpload(3)
				s.putPart(3, u, 3)
				s.strandOnLastReplica(func(home *Target) error { return home.Abort(s.ctx, s.b, s.key, u.ID) })
				s.askOnlyNode2()
				s.links.drop(scanMessages, 3, unscanned)
				home := s.nodes[3].target
				_, err := home.ListParts(s.ctx, s.b, s.key, u.ID, 0, 1)
				s.must(err)
				held := s.links.hold(writeMessages, 3, 2)
				complete := s.start(func() (string, error) {
					_, err := home.Complete(s.ctx, completion(s.b, u, [2]byte{1, 'a'}))
					return "", err
				})
				s.fill(true)
				s.sleep(townLife)
				if _, err := orderOf(home, s.slot(s.key))[0].Store().Upload(s.b.ID, s.key, u.ID); err != nil {
					t.Errorf("the upload during its completion: %v", err)
				}
				held.lift()
				s.wantAcknowledged(complete)
			})
		})
	}
}

func TestRepeatedCompletionDoesNotSucceedWithoutItsObject(t *testing.T) {
	for _, value := range []string{"later", absent} {
		runScript(t, 3, 3, func(s *script) {
			u := s.createUpload(3)
			s.putPart(3, u, 3)
			request := completion(s.b, u, [2]byte{1, 'a'})
			s.strandOnLastReplica(func(home *Target) error {
				_, err := home.Complete(s.ctx, request)
				return err
			})
			s.askOnlyNode2()
			s.wantAcknowledged(s.startPut(3, value))
			_, err := s.nodes[3].target.ListParts(s.ctx, s.b, s.key, u.ID, 0, 1)
			s.must(err) // so the completion has not taken effect before the write
			s.awaitBackfill(3)
			if made, err := s.nodes[3].target.Complete(s.ctx, request); ais.NounOf(err) != ais.NounUpload {
				t.Errorf("got %+v, %v, want no such upload", made, err)
			}
			s.wantValue(value, 3)
		})
	}
}
