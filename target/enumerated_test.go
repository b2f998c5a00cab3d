package target

import (
	"slices"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/mountpath/volume"
)

// The enumeration in package claims has found the traces of these tests.

func (s *script) createUpload(home ais.NodeID) *ais.Upload {
	s.t.Helper()
	u, err := s.nodes[home].target.CreateUpload(s.ctx, s.b, s.key, ais.Attributes{})
	if err != nil {
		s.t.Fatal(err)
	}
	return u
}

func (s *script) putPart(home ais.NodeID, u *ais.Upload, size int64) {
	s.t.Helper()
	r := &rig{Target: s.nodes[home].target, t: s.t}
	r.putPart(s.b, u, 1, size, 'a')
}

// stampOf returns the stamp of the key's record of a kind on a node.
func (s *script) stampOf(id ais.NodeID, kind volume.ItemKind) ais.Stamp {
	s.t.Helper()
	items := s.stored(id)
	i := slices.IndexFunc(items, func(it volume.Item) bool { return it.Kind == kind })
	if i < 0 {
		s.t.Fatalf("node %d has %+v, want a record of kind %d", id, items, kind)
	}
	return items[i].Modified
}

// returnBehind has a node miss a write of another key, and return without a backfill.
func (s *script) returnBehind(id ais.NodeID) {
	s.t.Helper()
	s.kill(id)
	s.advanceWatermark()
	s.fill(false)
	s.revive(id)
}

// Node 2 has confirmed the completion, and backfills while that waits for node 1.
func TestBackfillKeepsTheCommitOfAPendingCompletion(t *testing.T) {
	runScript(t, 3, 3, func(s *script) {
		u := s.createUpload(3)
		s.putPart(3, u, 3)
		s.returnBehind(2)
		slow := s.links.hold(writeMessages, 3, 1)
		complete := s.start(func() (string, error) {
			_, err := s.nodes[3].target.Complete(s.ctx, completion(s.b, u, [2]byte{1, 'a'}))
			return "", err
		})
		s.awaitBackfill(2)
		slow.lift()
		s.wantAcknowledged(complete)
		if got, want := s.stampOf(2, volume.ItemEntry), s.stampOf(3, volume.ItemEntry); got != want {
			t.Errorf("node 2 is in sync with the object of %v, want that of the completion, %v", got, want)
		}
	})
}

// Node 1 has only stood in, so it has the acknowledged part but not its upload.
func TestPartIsFoundOnAWitnessThatLacksItsUpload(t *testing.T) {
	runScript(t, 3, 2, func(s *script) {
		const oldSize, newSize = 3, 4
		u := s.createUpload(3)
		s.putPart(3, u, oldSize)
		s.fill(false)
		s.kill(3)
		s.putPart(2, u, newSize)
		s.revive(3)
		s.kill(2)
		page, err := s.nodes[3].target.ListParts(s.ctx, s.b, s.key, u.ID, 0, 10)
		if err != nil || len(page.Parts) != 1 || page.Parts[0].Size != newSize {
			t.Errorf("got %+v, %v, want the part of %d bytes", page, err, newSize)
		}
	})
}

// Only node 3 has the abort. Meanwhile the upload gets a newer stamp, which does not reopen it in node 3's store.
func TestRestampedUploadDoesNotHideAnUnacknowledgedAbort(t *testing.T) {
	for name, backfills := range map[string]bool{"get-from-neighbor": false, "backfill": true} {
		t.Run(name, func(t *testing.T) {
			runScript(t, 3, 2, func(s *script) {
				u := s.createUpload(3)
				lost := s.links.drop(writeMessages, 3, 2)
				s.start(func() (string, error) { return "", s.nodes[3].target.Abort(s.ctx, s.b, s.key, u.ID) })
				s.kill(3, 2)
				lost.lift()
				s.revive(2)
				s.awaitBackfill(2)
				s.fill(false)
				s.revive(3)
				if !s.stampOf(3, volume.ItemClosed).Less(s.stampOf(2, volume.ItemUpload)) {
					t.Fatal("the upload was not restamped")
				}
				if backfills {
					s.awaitBackfill(3)
				}
				if _, err := s.nodes[3].target.ListParts(s.ctx, s.b, s.key, u.ID, 0, 10); err != nil || s.holds(3, volume.ItemClosed) {
					t.Errorf("got %v from %+v, want the upload open, as on node 2", err, s.stored(3))
				}
			})
		})
	}
}

// A new stamp would outrank the unacknowledged COMMIT of an absent node, but not its closing record.
func TestReadDoesNotRestampWhatTheHomeKnowsToBeCommitted(t *testing.T) {
	runScript(t, 3, 2, func(s *script) {
		before := s.stampOf(2, volume.ItemEntry)
		s.fill(false)
		s.kill(3)
		s.setState(cmap.Down, 2)
		s.setState(cmap.Alive, 2)
		s.sleep(townLife)
		s.wantValue("old", 2)
		if got := s.stampOf(2, volume.ItemEntry); got != before {
			t.Errorf("got the stamp %v, want still %v", got, before)
		}
	})
}
