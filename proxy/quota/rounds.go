package quota

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/rpc"
)

var sumMethod = rpc.Method[sumQuery, sumReply]{Path: "/target/usage/sum", Rule: rpc.Rule{InFlight: 4096}}

const (
	// A round gathers requests for gatherPerTarget times the other targets, and at most for gatherMax.
	gatherPerTarget = time.Millisecond
	gatherMax       = 100 * time.Millisecond
	// roundMax leaves time for one silent target, and for the replicas of its slots.
	roundMax = 2 * answerMax
	// aloneTime is how long a node does without a coordinator that has failed.
	aloneTime = 10 * time.Second
)

// Rounds lets all homes share the measurements for a quota. One target, its coordinator, gathers their requests and
// measures once for all. A measurement still begins after each request that it answers, and nothing is cached.
type Rounds struct {
	meter   *Meter
	targets func() int

	mu        sync.Mutex
	gathering map[string]*round        // by the buckets
	failed    map[ais.NodeID]time.Time // coordinators
}

// round is one shared measurement. The other fields are set when done is closed.
type round struct {
	done chan struct{}
	sum  ais.BucketUsage
	err  error
}

// NewRounds returns the part of one node.
func NewRounds(m *Meter) *Rounds {
	return &Rounds{meter: m, targets: Members(m.State.Map), gathering: map[string]*round{}, failed: map[ais.NodeID]time.Time{}}
}

// Sum returns the usage of buckets together, from a measurement that begins after the call.
func (r *Rounds) Sum(ctx context.Context, buckets []*ais.Bucket) (ais.BucketUsage, error) {
	if len(buckets) == 0 {
		return ais.BucketUsage{}, nil
	}
	view := r.meter.State.View()
	coordinator, ok := view.Map().Home(ais.Slot(buckets[0].ID % ais.Slots))
	if !ok || r.hasFailed(coordinator) {
		return r.measure(ctx, buckets)
	}
	q := sumQuery{Index: uint64(view.Index())}
	for _, b := range buckets {
		q.Buckets = append(q.Buckets, uint64(b.ID))
	}
	reply, err := r.ask(ctx, coordinator, q)
	if err == nil {
		sum := reply.Counts.usage()
		sum.Approximate = reply.Approximate
		return sum, nil
	}
	if ctx.Err() != nil {
		return ais.BucketUsage{}, canceled(ctx)
	}
	r.mu.Lock()
	r.failed[coordinator] = time.Now()
	r.mu.Unlock()
	return r.measure(ctx, buckets)
}

func (r *Rounds) hasFailed(coordinator ais.NodeID) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	at, failed := r.failed[coordinator]
	return failed && time.Since(at) < aloneTime
}

func (r *Rounds) ask(ctx context.Context, coordinator ais.NodeID, q sumQuery) (sumReply, error) {
	ctx, cancel := context.WithTimeout(ctx, roundMax)
	defer cancel()
	if coordinator == r.meter.State.Self() {
		return r.serve(ctx, coordinator, q)
	}
	return sumMethod.Call(ctx, r.meter.Network, coordinator, q)
}

// Route returns what other nodes call on a coordinator.
func (r *Rounds) Route() rpc.Route { return sumMethod.Handle(r.serve) }

// serve joins the round that is gathering, or leads a new one.
func (r *Rounds) serve(ctx context.Context, _ ais.NodeID, q sumQuery) (sumReply, error) {
	if err := r.meter.State.Reach(ctx, ais.ControlIndex(q.Index)); err != nil {
		return sumReply{}, err
	}
	key := fmt.Sprint(q.Buckets)
	r.mu.Lock()
	next, joined := r.gathering[key]
	if !joined {
		next = &round{done: make(chan struct{})}
		r.gathering[key] = next
	}
	r.mu.Unlock()
	if !joined {
		next.sum, next.err = r.lead(ctx, key, q.Buckets)
		close(next.done)
	}
	select {
	case <-next.done:
		return sumReply{Counts: countsOf(next.sum), Approximate: next.sum.Approximate}, next.err
	case <-ctx.Done():
		return sumReply{}, canceled(ctx)
	}
}

// lead outlasts its own request, because others wait for the result.
func (r *Rounds) lead(ctx context.Context, key string, ids []uint64) (ais.BucketUsage, error) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), roundMax)
	defer cancel()
	_ = flow.Sleep(ctx, min(time.Duration(r.targets()-1)*gatherPerTarget, gatherMax)) // measure reports the end of ctx
	r.mu.Lock()
	delete(r.gathering, key)
	r.mu.Unlock()
	var buckets []*ais.Bucket
	for _, id := range ids {
		b, exists := r.meter.State.BucketByID(ais.BucketID(id))
		if exists {
			buckets = append(buckets, b)
		}
	}
	return r.measure(ctx, buckets)
}

func (r *Rounds) measure(ctx context.Context, buckets []*ais.Bucket) (sum ais.BucketUsage, _ error) {
	all, err := r.meter.Usage(ctx, buckets)
	for _, u := range all {
		sum.Add(u.Usage)
		sum.Approximate = sum.Approximate || u.Approximate
		sum.Incomplete = sum.Incomplete || u.Incomplete
	}
	return sum, err
}
