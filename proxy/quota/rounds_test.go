package quota

import (
	"context"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/target"
	"github.com/ais/ais/test/nodetest"
)

// roundsRig is a cluster in which each target holds the same number of objects, and needs a moment to answer.
type roundsRig struct {
	*nodetest.Cluster
	rounds         []*Rounds
	buckets        []*ais.Bucket
	calls, objects atomic.Int64
}

const answerTime = 50 * time.Millisecond

func newRoundsRig(t *testing.T, nodes int, coordinates bool) *roundsRig {
	r := &roundsRig{Cluster: nodetest.New(t, nodes)}
	own := func(context.Context, *target.UsageQuery) (*target.UsageShare, error) {
		r.calls.Add(1)
		u := ais.BucketUsage{Usage: ais.Usage{Objects: r.objects.Load()}}
		<-time.After(answerTime)
		return &target.UsageShare{Buckets: []ais.BucketUsage{u}}, nil
	}
	for _, n := range r.Nodes {
		m := &Meter{State: n.State, Network: n.Network.ByID(), Own: own}
		rounds := NewRounds(m)
		n.State.Handle(n.Mux, m.Route())
		if coordinates {
			n.State.Handle(n.Mux, rounds.Route())
		}
		r.rounds = append(r.rounds, rounds)
	}
	r.Start()
	r.buckets = []*ais.Bucket{r.CreateBucket("limited", nil)}
	r.objects.Store(1)
	return r
}

func (r *roundsRig) want(t *testing.T, node int, objects int64) {
	got, err := r.rounds[node].Sum(t.Context(), r.buckets)
	if want := (ais.BucketUsage{Usage: ais.Usage{Objects: objects}}); err != nil || got != want {
		t.Errorf("node %d: got %+v, %v, want %+v", node, got, err, want)
	}
}

func (r *roundsRig) sumEverywhere(t *testing.T) {
	var homes sync.WaitGroup
	for i := range r.rounds {
		homes.Go(func() { r.want(t, i, int64(len(r.rounds))) })
	}
	homes.Wait()
}

func TestHomesShareOneMeasurement(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const nodes = 8
		r := newRoundsRig(t, nodes, true)
		r.sumEverywhere(t)
		if got := r.calls.Load(); got != nodes {
			t.Errorf("got %d calls for %d homes, want one for each target", got, nodes)
		}
	})
}

func TestAHomeNeverJoinsAMeasurementThatHasBegun(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRoundsRig(t, 3, true)
		var first sync.WaitGroup
		first.Go(func() { r.want(t, 0, 3) })
		<-time.After(answerTime / 2)
		r.objects.Store(2)
		r.want(t, 1, 6)
		first.Wait()
	})
}

func TestHomesMeasureAloneIfTheCoordinatorRefuses(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		newRoundsRig(t, 3, false).sumEverywhere(t)
	})
}
