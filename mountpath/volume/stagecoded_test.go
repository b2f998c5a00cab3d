package volume

import (
	"bytes"
	"context"
	"errors"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath/stripe"
)

// arrivals codes bodies onto a shelf, in sets of two extents.
type arrivals struct {
	*bench
	shelf             *shelf
	sets              []*shelfStripe
	refused, degraded int // the number of such a set, from 1
	degradedAtEnd     int // likewise
	converted         bool
	compresses, begun bool
	now               atomic.Int64
}

type shelfStripe struct {
	shelf            *shelf
	id               ais.VolumeID
	body             []byte
	degraded, closed bool
	endsDegraded     bool
	kept             bool // before it was closed
}

func (s *shelfStripe) Volume() ais.VolumeID { return s.id }
func (s *shelfStripe) Degraded() bool       { return s.degraded }
func (s *shelfStripe) Close()               { s.closed = true }

func (s *shelfStripe) Keep() { s.kept = !s.closed }

func (s *shelfStripe) Write(_ context.Context, p []byte) error {
	s.body = append(s.body, p...)
	return nil
}

func (s *shelfStripe) Finish(context.Context) error {
	s.shelf.mu.Lock()
	defer s.shelf.mu.Unlock()
	s.degraded = s.degraded || s.endsDegraded
	set, _ := s.id.Shard()
	s.shelf.bodies[s.id], s.shelf.bodies[set.Volume(0)] = append(s.body, make([]byte, stripe.Block)...), s.body[:stripe.Block]
	return nil
}

func (a *arrivals) open(rebuild bool) {
	a.startWith(func(o *Options) {
		o.Shards, o.Rebuild, o.Now = a.shelf, rebuild, a.now.Load
		o.Compressed = func(ais.BucketID) bool { return a.compresses }
	})
}

func (a *arrivals) stage(t *testing.T, data []byte) *Staged {
	a.bench, a.shelf = newBench(t, disk.NewMem(disk.Options{})), newShelf()
	a.open(false)
	t.Cleanup(a.end)
	g := a.s.Stage(testBucket, "a")
	t.Cleanup(g.Abort)
	g.Code(&Coding{Size: int64(len(data)), Data: 2, SetSize: 2 * ais.ExtentMax, Current: func() bool { return !a.converted },
		Open: func(context.Context, int64) (Stripe, error) {
			number := len(a.sets) + 1
			if number == a.refused {
				return nil, errors.New("refused")
			}
			id, _ := stripe.Of(ais.MakeSetID(uint64(number), 2, 1))
			a.sets = append(a.sets, &shelfStripe{shelf: a.shelf, id: id, degraded: number == a.degraded, endsDegraded: number == a.degradedAtEnd})
			return a.sets[number-1], nil
		}})
	if a.begun && !g.BeginCoding(t.Context()) {
		t.Fatal("no set was begun")
	}
	_, err := g.ReadFrom(t.Context(), bytes.NewReader(data))
	a.must(err)
	return g
}

func (a *arrivals) commit(g *Staged) error {
	tx, err := a.s.Begin(a.t.Context(), testBucket, "a")
	a.must(err)
	defer tx.End()
	_, err = tx.Put(Entry{Staged: g})
	return err
}

func TestOnlyCompleteSetsOfTheCurrentCodeStay(t *testing.T) {
	data := noise(1, 4*ais.ExtentMax+100)
	for name, c := range map[string]struct {
		*arrivals
		coded int64 // extents
	}{
		"no fault":            {&arrivals{}, 5},
		"first set refused":   {&arrivals{refused: 1}, 0},
		"second set refused":  {&arrivals{refused: 2}, 2},
		"first set degraded":  {&arrivals{degraded: 1}, 0},
		"second set degraded": {&arrivals{degraded: 2}, 2},
		"degraded at its end": {&arrivals{degradedAtEnd: 2}, 2},
		"converted":           {&arrivals{converted: true}, 0},
	} {
		t.Run(name, func(t *testing.T) {
			g := c.stage(t, data)
			c.must(g.Index(t.Context()))
			if c.coded > 0 && c.sets[0].closed {
				t.Error("a set was let go before the commit")
			}
			c.must(c.commit(g))
			if slices.ContainsFunc(c.sets, func(s *shelfStripe) bool { return !s.closed }) {
				t.Error("a set is still pinned")
			}
			if got := c.s.Stats().Packed; got != c.coded {
				t.Errorf("%d extents are in coded sets, want %d", got, c.coded)
			}
			c.shelf.free(c.s)
			c.want("a", data)
			c.end()
			c.open(true)
			c.want("a", data)
		})
	}
}

func TestOnlyTheSetsOfAStoredRecordAreKept(t *testing.T) {
	for _, stored := range []bool{false, true} {
		a := &arrivals{}
		g := a.stage(t, noise(1, 1<<20))
		a.must(g.Index(t.Context()))
		if stored {
			a.must(a.commit(g))
		}
		g.Abort()
		if a.sets[0].kept != stored {
			t.Errorf("record stored: %t, but set kept: %t", stored, a.sets[0].kept)
		}
	}
}

func TestEntryNeedsTheLocationsOfItsBody(t *testing.T) {
	a := &arrivals{}
	if err := a.commit(a.stage(t, noise(1, 1<<20))); !ais.IsKind(err, ais.StaleMap) {
		t.Errorf("got %v, want StaleMap", err)
	}
}

func TestLocationsWithoutARecordAreGivenUp(t *testing.T) {
	a := &arrivals{}
	g := a.stage(t, noise(1, 4*ais.ExtentMax))
	a.must(g.Index(t.Context()))
	g.Taken() // as after a commit of unknown outcome
	a.now.Add(recordDue)
	a.s.DropIdleWrites(1000 * recordDue)
	a.must(a.s.reap(t.Context()))
	if left := a.s.Stats().Packed; left != 0 {
		t.Fatalf("%d extents are still live", left)
	}
	a.must(a.s.Vacuum(t.Context(), a.sets[0].id, func(int64) {}))
	if a.shelf.free(a.s); len(a.shelf.bodies) != 0 {
		t.Error("one vacuum has not released both sets")
	}
}

func TestWalkOfAStripeFindsAllExtents(t *testing.T) {
	a := &arrivals{}
	g := a.stage(t, noise(1, 3<<20))
	set, _ := a.sets[0].id.Shard()
	var slots []ais.Slot
	a.must(WalkShard(a.shelf, set.Volume(0), stripe.Width(2).Body(int64(len(a.sets[0].body))), func(slot ais.Slot, _ ais.Stamp) bool { slots = append(slots, slot); return true }))
	if !slices.Equal(slots, []ais.Slot{g.slot, g.slot}) {
		t.Errorf("got the slots %v, want %d twice", slots, g.slot)
	}
}
