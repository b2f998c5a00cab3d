package survey

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/target/erasure/tally"
	"github.com/ais/ais/target/tolerance"
)

func TestSetWithoutShardsIsFoundOnceAfterAStart(t *testing.T) {
	m, err := cmap.New(1).Join(cmap.Node{ID: 1, Seat: 1, Roles: ais.RoleTarget, Weight: 1, Epoch: 1})
	if err != nil {
		t.Fatal(err)
	}
	gone := ais.MakeSetID(1<<40, 2, 1)
	limits := tolerance.DefaultLimits()
	var questions atomic.Int64
	ask := func(q tolerance.Question) tolerance.Survey {
		questions.Add(1)
		r := &tolerance.Report{Node: 1, Totals: &tally.Totals{Placement: tally.Placement(m)}, Unlisted: q.Limit == limits.Small}
		if !r.Unlisted && q.Ranges[0].First <= gone && gone <= q.Ranges[0].Last {
			r.Sets = map[ais.BucketID][]ais.SetID{1: {gone}}
		}
		return tolerance.Survey{Map: m, Reports: []*tolerance.Report{r}, Question: q}
	}
	synctest.Test(t, func(t *testing.T) {
		c := newCensusTaker(limits)
		ctx, stop := context.WithCancel(t.Context())
		var running sync.WaitGroup
		defer running.Wait()
		defer stop()
		running.Go(func() { c.run(ctx, ask) })
		running.Go(func() { c.watch(ctx, func() *cmap.Map { return m }, ask) })
		<-time.After(watchEvery + time.Second)
		if got := c.unreadable(); !slices.Equal(got, []ais.SetID{gone}) {
			t.Errorf("got %v, want %v", got, gone)
		}
		<-time.After(watchEvery)
		before := questions.Load()
		<-time.After(10 * watchEvery)
		if more := questions.Load() - before; more > 0 {
			t.Errorf("%d more questions under the same map", more)
		}
	})
}
