package target

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/replica"
)

// putBeside stores an object of another bucket in the key's slot.
func (s *script) putBeside(b *ais.Bucket) {
	s.t.Helper()
	other := script{teller: &teller{town: s.town, b: b}}
	for i := 0; ; i++ {
		if name := fmt.Sprint("beside", i); other.slot(name) == s.slot(s.key) {
			s.wantAcknowledged(other.startWrite(s.home(s.key).id, name, "beside", ais.Condition{}))
			return
		}
	}
}

// A node that drops to third rank keeps the slot for a bucket with three copies, and gives up a bucket with two.
// When it is second again, its old commit watermark says nothing about that bucket.
func TestNodeThatRegainsItsRankGetsTheRecordsThatItGaveUp(t *testing.T) {
	for _, single := range []bool{false, true} {
		runScript(t, 2, 2, func(s *script) {
			s.links.singleScans.Store(single) // a bulk scan always begins with the first record
			s.putBeside(s.bucket[1])
			s.addNode()
			s.settleMap()
			if items := s.stored(1); len(items) != 0 {
				t.Fatalf("node 1 has not given up the key: %v", items)
			}
			s.kill(3)
			s.setState(cmap.Out, 3)
			s.settleMap()
			if items := s.stored(1); len(items) != 1 {
				t.Errorf("node 1 is in sync with %d records of the key, want 1", len(items))
			}
			s.kill(2)
			s.wantValue("old", 1)
		}, 3)
	}
}

// rankWalk changes ranks and copy counts in random order, with at most one node away. The key is never written again.
type rankWalk struct {
	*script
	rng  *rand.Rand
	away ais.NodeID
}

func (w *rankWalk) next() {
	node := ais.NodeID(1 + w.rng.IntN(len(w.nodes)))
	switch event := w.rng.IntN(9); {
	case event == 0 && len(w.nodes) < scriptNodes:
		w.addNode()
	case event <= 3 && w.away != 0:
		w.revive(w.away)
		w.away = 0
	case event <= 3:
		w.kill(node)
		if w.away = node; event > 1 && len(w.nodes) > 2 {
			w.setState(cmap.Out, node)
		}
	case event == 4:
		w.switchCopies(w.b, 2+w.rng.IntN(2), townLife)
	case event == 5:
		w.convert(w.b, 2+w.rng.IntN(2), 0, townLife)
	case event == 6:
		w.startWrite(w.home(w.key).id, w.sibling, fmt.Sprint(w.rng.Int()), ais.Condition{})
		w.sleep(2 * stableEvery)
	case w.away == 0 || w.state(w.away) == cmap.Out:
		w.settleMap()
	}
}

// wantListed checks that the home lists the key if it answers at all.
func (w *rankWalk) wantListed() {
	q := &replica.ListHomed{Map: w.Newest().Version(), Request: ais.ListRequest{Bucket: w.b, Limit: 10}}
	page, err := w.home(w.key).target.List(w.ctx, 0, q)
	if err == nil && !slices.ContainsFunc(page.Entries, func(e ais.ListEntry) bool { return e.Name == w.key }) {
		w.t.Fatalf("the listing lacks the key\n%s", w.picture())
	}
}

// AIS_WALKS sets the number of walks.
func TestReplicasAgreeAfterChangesOfRankAndCopyCount(t *testing.T) {
	walks, _ := strconv.Atoi(os.Getenv("AIS_WALKS"))
	for seed := range cmp.Or(walks, 10) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			runScript(t, 2+seed%2, 2, func(s *script) {
				w := rankWalk{script: s, rng: rand.New(rand.NewPCG(uint64(seed), 0))}
				s.putBeside(s.bucket[1])
				for range 14 {
					w.next()
					w.wantListed()
				}
				if w.away != 0 {
					s.revive(w.away)
				}
				s.settleMap()
				if !s.convert(s.b, s.historyOf(s.b.ID).Wanted, 0, time.Minute) {
					t.Fatalf("the conversion does not end\n%s", s.picture())
				}
				s.settleMap()
				s.sleep(townLife)
				s.wantValue("old", s.home(s.key).id)
				s.audit()
			}, 3)
		})
	}
}
