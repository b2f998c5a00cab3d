package target

import (
	"slices"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/target/replica"
)

// readDuringLateRestamp lets a first read miss node 2, and with it the write that is stranded there. bring makes the home
// fetch that write, and a second read must not see it while it is being replicated.
func (s *script) readDuringLateRestamp(bring func()) {
	s.strandWrite("new")
	unreachable := s.links.drop(lookMessages, 4, 2)
	s.wantValue("old", 4)
	unreachable.lift()

	held := s.links.hold(writeMessages, 4, 3)
	bring()
	s.await("the write is being replicated", time.Minute, func() bool { return held.latest() != nil })
	s.fill(false)
	second := s.startGet(4)
	s.kill(4, 2)
	s.wantNoStaleRead(second, 3)
}

func TestReadWaitsForWriteThatALaterLookBrings(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		s.keepVersions()
		s.putVersions(2, 4)
		s.wantAcknowledged(s.startPut(2, "old"))
		s.sleep(2 * stableEvery)
		s.readDuringLateRestamp(func() {
			s.start(func() (string, error) {
				_, err := s.nodes[4].target.Stat(s.ctx, s.b, s.key, new(ais.NullVersion))
				return "", err
			})
		})
	})
}

func TestReadWaitsForWriteThatTheBackfillBrings(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		s.readDuringLateRestamp(func() { s.fill(true) })
	})
}

func TestBackfillingHomeChecksItsRoleAfterARead(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		s.keepVersions()
		s.putVersions(2, 4)
		s.wantAcknowledged(s.startPut(2, "precious"))
		s.sleep(2 * stableEvery)
		s.fill(false)
		s.addNode()
		s.wantValue("precious", 3)

		s.rotOn(3, orderOf(s.nodes[3].target, s.slot(s.key))[0], "precious|")
		s.links.fetchDelay.Store(int64(2 * townLife))
		read := s.start(func() (string, error) {
			r, err := s.nodes[3].target.Open(s.ctx, s.b, s.key, nil)
			if err != nil {
				return "", err
			}
			return "", r.Close()
		})
		s.addNode()
		<-read.done
		s.links.fetchDelay.Store(0)
		if !ais.IsKind(read.err, ais.StaleMap) {
			t.Errorf("got %v from a former home, want kind StaleMap", read.err)
		}
	})
}

func TestBackfillingHomeKnowsTheUploadsAndSnapshotsOfALongHistory(t *testing.T) {
	runScript(t, 3, 2, func(s *script) {
		s.keepVersions()
		s.putVersions(3, 5)
		aborted, completed := s.createUpload(3), s.createUpload(3)
		s.putPart(3, completed, 100)
		s.sleep(2 * stableEvery)
		s.kill(3)
		s.fill(false)

		standIn := s.nodes[2].target
		s.must(standIn.Abort(s.ctx, s.b, s.key, aborted.ID))
		first, err := standIn.Complete(s.ctx, completion(s.b, completed, [2]byte{1, 'a'}))
		s.must(err)
		open := s.createUpload(2)
		kept := s.putVersions(2, 5)[4]
		s.b = withSnapshot(*s.b, s.Newest())
		s.putVersions(2, 5)
		s.sleep(2 * stableEvery)
		s.revive(3)

		home := s.nodes[3].target
		s.wantValue("version", 3)
		if got, err := home.Stat(s.ctx, s.b, s.key, s.b.Cut.Version()); err != nil || got.Version != kept {
			t.Errorf("in the snapshot: got %+v, %v, want version %s", got, err, kept)
		}
		page, err := home.ListUploads(s.ctx, 3, &replica.ListHomed{Map: s.Newest().Version(), Uploads: &ais.UploadListRequest{Bucket: s.b, Limit: 9}})
		s.must(err)
		if !slices.EqualFunc(page.Uploads, []ais.WriteID{open.ID}, func(u ais.Upload, id ais.WriteID) bool { return u.ID == id }) {
			t.Errorf("got the uploads %+v, want only %s", page.Uploads, open.ID)
		}
		if again, err := home.Complete(s.ctx, completion(s.b, completed, [2]byte{1, 'a'})); err != nil || again.Version != first.Version {
			t.Errorf("repeated completion: got %+v, %v, want version %s", again, err, first.Version)
		}
	})
}
