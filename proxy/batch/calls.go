package batch

import (
	"context"
	"math/rand/v2"
	"time"

	"github.com/ais/ais"
)

const (
	// A plan and the entries that go with it fit in one request, even with the longest keys and names.
	planBytesMax   = 1536 << 10
	planEntriesMax = 64
	planWantBytes  = 40 // besides the name

	// farewellMax is how long a lane that is stopped tries to end its session.
	farewellMax = 250 * time.Millisecond
)

// calls makes the calls of one lane.
type calls struct {
	lanes   *lanes
	node    ais.NodeID
	rest    []int32 // the entries that are not answered yet
	count   int     // how many of them the next call asks for
	request request

	steps []step // of the first entries of rest; empty if a new plan is due
	open  bool   // the node may have a session
}

// next returns the answers for the first of the remaining entries. It reports false if the node has failed.
func (c *calls) next(ctx context.Context) (pooledReply, bool) {
	q := &c.request
	count := c.count
	q.Plan = nil
	if len(c.steps) == 0 {
		c.plan()
	}
	if q.Plan != nil {
		count = min(count, planEntriesMax)
	}
	q.Entries = q.Entries[:0]
	for at, i := range c.rest[:min(len(c.steps), count)] {
		e, p := &c.lanes.entries[i], &c.lanes.permits[i]
		w := wanted{Bucket: uint64(p.bucket.ID), Revision: uint64(p.bucket.Revision), Key: e.Key, Member: e.Member,
			Offset: e.Offset, Length: e.Length, Describe: p.undecided, Shard: c.steps[at].shard, Want: c.steps[at].want}
		if snapshot := p.bucket.At; snapshot != nil {
			w.At = snapshot.Cut.Version()[:]
		}
		q.Entries = append(q.Entries, w)
	}
	r, err := c.call(ctx, *q)
	if err == nil && r.Lost && q.Plan == nil && q.Session != 0 {
		r.release()
		c.steps = nil
		return c.next(ctx)
	}
	if err != nil || !r.answers(*q) {
		return pooledReply{}, false
	}
	c.rest = c.rest[len(r.Items):]
	c.steps = c.steps[len(r.Items):]
	c.count = min(32+2*len(r.Items), callEntriesMax)
	c.open = r.Holds
	if !r.Holds {
		q.Session = 0
	}
	return r, true
}

// plan covers as many of the remaining entries as one request can announce.
func (c *calls) plan() {
	count, bytes := 0, 0
	for ; count < len(c.rest) && bytes < planBytesMax; count++ {
		bytes += planWantBytes + len(c.lanes.entries[c.rest[count]].Member)
	}
	q := &c.request
	q.Plan, c.steps = planShards(c.lanes.entries, c.lanes.permits, c.rest[:count])
	q.Session = 0
	c.open = q.Plan != nil
	if c.open {
		q.Session = rand.Uint64() | 1
	}
}

// close ends the session, which would otherwise expire.
func (c *calls) close(ctx context.Context) {
	if !c.open {
		return
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), farewellMax)
	defer cancel()
	r, _ := c.call(ctx, request{Session: c.request.Session})
	r.release()
}

func (c *calls) call(ctx context.Context, q request) (pooledReply, error) {
	s := c.lanes.service
	if c.node != s.state.Self() {
		return readCall.Call(ctx, s.network, c.node, q)
	}
	return s.serve(ctx, c.node, q)
}
