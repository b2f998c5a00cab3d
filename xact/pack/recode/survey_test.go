package recode

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/xact/pack"
)

// crowd adds sets to those of a rig that have no bytes anywhere. Node 1 answers for them that they are full.
type crowd struct {
	*rig
	more     []ais.SetID // in order, behind those of the rig
	size     int64
	sparse   ais.SetID // this one is half empty
	measured map[ais.SetID]int
}

func newCrowd(r *rig, sets int, size int64) *crowd {
	c := &crowd{rig: r, size: size, measured: map[ais.SetID]int{}}
	for i := range uint64(sets) {
		c.more = append(c.more, ais.MakeSetID(1<<20+i<<32, 2, 1))
	}
	r.owner.c.Sets, r.owner.c.Peers = c, c
	return c
}

func (c *crowd) added(set ais.SetID) bool {
	_, found := slices.BinarySearch(c.more, set)
	return found
}

func (c *crowd) LedFrom(from ais.SetID, limit int) []ais.SetID {
	sets := c.rig.LedFrom(from, limit)
	i, _ := slices.BinarySearch(c.more, from)
	return append(sets, c.more[i:min(len(c.more), i+limit-len(sets))]...)
}

func (c *crowd) Leads(set ais.SetID) bool { return c.added(set) || c.rig.Leads(set) }

func (c *crowd) BodySize(set ais.SetID) (int64, error) {
	if c.added(set) {
		return c.size, nil
	}
	return c.rig.BodySize(set)
}

func (c *crowd) Call(ctx context.Context, to ais.NodeID, route string, request []byte) ([]byte, error) {
	if route != surveyCall.Path {
		return c.rig.Call(ctx, to, route, request)
	}
	var q, stored setList
	_, err := q.UnmarshalMsg(request)
	c.must(err)
	var added []setUsage
	for _, id := range q.Sets {
		set := ais.SetID(id)
		if !c.added(set) {
			stored.Sets = append(stored.Sets, id)
		}
		if to != 1 {
			continue
		}
		c.measured[set]++
		switch {
		case set == c.sparse:
			added = append(added, setUsage{Set: id, Bucket: uint64(c.bucket.ID), Live: 3 * c.size, Dead: 3 * c.size})
		case c.added(set):
			added = append(added, setUsage{Set: id, Bucket: uint64(c.bucket.ID), Live: 6 * c.size})
		}
	}
	reply, err := surveyCall.Call(ctx, c.rig, to, stored)
	c.must(err)
	reply.Sets = append(reply.Sets, added...)
	return reply.MarshalMsg(nil)
}

// run lets the owner survey for some time, and returns how often it has measured a set.
func (c *crowd) run(d time.Duration) (count int) {
	clear(c.measured)
	ctx, stop := context.WithTimeout(c.t.Context(), d)
	defer stop()
	c.owner.Run(ctx)
	for _, n := range c.measured {
		count += n
	}
	return count
}

func (c *crowd) due() bool {
	reason, _ := c.owner.Due()
	return reason != ""
}

func TestAnIdleOwnerMeasuresAtAConstantRate(t *testing.T) {
	for _, sets := range []int{3000, 30_000} {
		inBubble(t, 0, func(t *testing.T, r *rig) {
			c := newCrowd(r, sets, smallBody)
			if got, most := c.run(10*surveyMost), 12*sweepPage; got > most || len(r.owner.known) > 0 {
				t.Errorf("%d sets: %d were measured and %d are remembered, want at most %d and none", sets, got, len(r.owner.known), most)
			}
		})
	}
}

func TestDeletesAreFoundWithoutTheSweep(t *testing.T) {
	inBubble(t, 2, func(t *testing.T, r *rig) {
		worn, intact := r.Led()[0], r.Led()[1]
		c := newCrowd(r, 30_000, smallBody)
		r.owner.sweep = sweep{from: c.more[0], last: time.Now()}
		r.delete(func(i int) bool { return i < 6 })
		c.run(surveyMost)
		if !c.due() || c.measured[worn] != 1 || c.measured[intact] != 0 {
			t.Errorf("due: %t; the changed set was measured %d times, and the other %d times", c.due(), c.measured[worn], c.measured[intact])
		}
		r.must(r.compact(pack.CompactRequest{}))
		if r.has(worn) {
			t.Error("the set is left")
		}
		r.check("after the compaction")
	})
}

func TestASetIsMeasuredOnlyAfterItHasLostEnough(t *testing.T) {
	inBubble(t, 0, func(t *testing.T, r *rig) {
		c := newCrowd(r, 1, smallBody)
		for _, want := range []int{0, 0, 0, 1} {
			r.owner.noteShrinkage(c.more[0], 2*smallBody/measureShare/4)
			if got := len(r.owner.watch.next()); got != want {
				t.Fatalf("%d sets are to be measured, want %d", got, want)
			}
		}
	})
}

func TestTheSweepFindsGarbageOfWhichNoStoreTells(t *testing.T) {
	inBubble(t, 0, func(t *testing.T, r *rig) {
		c := newCrowd(r, 4*sweepPage, smallBody)
		c.sparse = c.more[700]
		c.run(7 * surveyMost)
		if !c.due() || len(r.owner.known) != 1 {
			t.Errorf("due: %t, with %d sets remembered; want one", c.due(), len(r.owner.known))
		}
	})
}

func TestManySmallSetsBecomeDueInBoundedMemory(t *testing.T) {
	inBubble(t, 0, func(t *testing.T, r *rig) {
		c := newCrowd(r, 3*smallKept, smallBody/4)
		r.owner.sweep = sweep{last: time.Now(), hurries: 1}
		c.run(2 * surveyMost)
		r.must(flow.Sleep(t.Context(), idleAfter))
		r.owner.look(t.Context())
		if !c.due() || len(r.owner.known) > watchedMost {
			t.Errorf("due: %t, with %d sets remembered", c.due(), len(r.owner.known))
		}
	})
}

func TestAnOwnerThatFallsBehindAJournalIsTold(t *testing.T) {
	j := journal{end: position{Life: 1, Count: 10}, entries: []shrinkage{{8, 1}, {9, 1}}}
	for since, want := range map[position][]shrinkage{
		{Life: 1, Count: 10}: {},
		{Life: 1, Count: 9}:  {{9, 1}},
		{Life: 1, Count: 7}:  {{8, 1}, {9, 1}, {}},
		{Life: 3, Count: 10}: {{8, 1}, {9, 1}, {}},
		{}:                   {{8, 1}, {9, 1}},
	} {
		if got := j.read(nil, since); !slices.Equal(got.Sets, want) || got.End != j.end {
			t.Errorf("since %+v: got %+v, want %v", since, got, want)
		}
	}
}

func TestAConversionGoesOnWhereItsLastTurnEnded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t, 0)
		c := newCrowd(r, 3*setsAtOnce+1, smallBody)
		r.owner.c.Peers = slowCalls{c}
		turns := 0
		for more := true; more; turns++ {
			var err error
			more, err = r.owner.Compact(t.Context(), pack.CompactRequest{Convert: r.bucket.ID, Turn: time.Millisecond})
			r.must(err)
		}
		if turns != 4 || len(c.measured) != len(c.more) || c.measured[c.more[0]] != 1 {
			t.Errorf("%d turns have measured %d sets, the first %d times; want 4 turns, and each set once", turns, len(c.measured), c.measured[c.more[0]])
		}
	})
}

type slowCalls struct{ *crowd }

func (s slowCalls) Call(ctx context.Context, to ais.NodeID, route string, request []byte) ([]byte, error) {
	if err := flow.Sleep(ctx, time.Second); err != nil {
		return nil, err
	}
	return s.crowd.Call(ctx, to, route, request)
}
