package target

import (
	"bytes"
	"errors"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/ais/ais/target/internal/neighbor"
)

func TestABackfillThatKeepsFailingWarnsNowAndThen(t *testing.T) {
	var out bytes.Buffer
	var f filling
	log, now := slog.New(slog.NewTextHandler(&out, nil)), time.Unix(0, 0)
	f.init()
	f.begin(1, 1000, now)
	failFor := func(seconds, want int) {
		t.Helper()
		for range seconds {
			now = now.Add(time.Second)
			f.failed(t.Context(), log, errors.New("the cause"), now)
		}
		if got := strings.Count(out.String(), "level=WARN"); got != want || strings.Count(out.String(), "the cause") != want {
			t.Fatalf("got %d warnings, want %d with their cause:\n%s", got, want, &out)
		}
	}
	failFor(20, 0)
	f.done(1)
	failFor(20, 0)
	failFor(20, 1)
	failFor(200, 1)
	failFor(200, 2)
}

// A disk whose claim calls its records outdated has none for a while, and then gets one: from a write after its last
// tombstone was purged, or from a resilver.
func TestBackfillNoticesRecordsThatBecameOutdatedMeanwhile(t *testing.T) {
	runScript(t, 2, 2, func(s *script) {
		s.fill(false)
		s.addNode()
		slot := s.slot(s.key)
		item := neighbor.ItemOf(&s.stored(2)[0])
		from, records, err := readRecords(s.ctx, orderOf(s.nodes[2].target, slot), &item, false)
		if err != nil {
			t.Fatal(err)
		}
		spare := orderOf(s.nodes[3].target, slot)[1].Store()
		if err := copyAcross(s.ctx, from, spare, records); err != nil {
			t.Fatal(err)
		}
		s.awaitBackfill(3)
		s.wantValue("old", 3)
	})
}
