package chunk

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/nodestate"
	"github.com/ais/ais/internal/bufpool"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/rpc"
)

const (
	// callMax is how long a home may take. It exceeds the time in which a dead replica is marked down.
	callMax = 10 * time.Second
	// watchAfter is when a call starts to watch the map for the end of its home.
	watchAfter = 200 * time.Millisecond
	pingMax    = 2 * time.Second
	// The pause between two attempts doubles within these bounds. A new control state ends it early.
	pauseFirst, pauseMax = 2 * time.Millisecond, 200 * time.Millisecond
	// faultPatience is how long an error of no known kind is retried. A failing disk leaves service meanwhile.
	faultPatience = 15 * time.Second
)

// Client reaches the chunks on all nodes.
type Client struct {
	State   *nodestate.State
	Network rpc.RoomCaller
	Home    *Home
	Listing Listing
	// Report tells the primary about a target that does not answer. It must not block.
	Report func(ais.NodeID)

	// Retries counts the batches that were sent again, and Renewals the tokens that were replaced.
	Retries, Renewals atomic.Uint64
}

// authority entitles requests to a device.
type authority interface {
	// current returns the device with the token to use, or an error if the entitlement has ended.
	current(ctx context.Context) (*control.Device, error)
	// revoke returns once current no longer gives the token.
	revoke(ctx context.Context, token ais.ControlIndex) error
}

// attempt is the state of one request across its retries.
type attempt struct {
	silent []ais.NodeID     // homes that did not answer
	doubt  ais.ControlIndex // if not 0, a change with this token may still be on its way
	fault  time.Time        // of the first error of no known kind
}

// run repeats a request until every op has succeeded, or has failed for good. It returns the first such failure.
// When it returns, no earlier attempt can take effect any more, unless ctx or the authority has ended.
func (c *Client) run(ctx context.Context, by authority, r request) (failed error) {
	var a attempt
	all := r.Ops
	var left []int // indices in all of the ops in r; nil before the first retry
	for pause := pauseFirst; ; pause = min(2*pause, pauseMax) {
		changed := c.State.Changed()
		if c.reachable(ctx, &a, &r) {
			if err := c.send(ctx, by, &a, &r); err != nil {
				return err
			}
			var again []op
			var places []int
			for i := range r.Ops {
				o, place := &r.Ops[i], i
				if left != nil {
					place = left[i]
					all[place].allocated = o.allocated
				}
				switch {
				case o.err == nil:
				case a.passing(r.Verb, o.err):
					again, places = append(again, *o), append(places, place)
				case failed == nil:
					failed = o.err
				}
			}
			if len(again) == 0 {
				return failed
			}
			r.Ops, left = again, places
			c.Retries.Add(1)
		}
		if !flow.Pause(ctx, pause, changed) {
			return ais.Errorf(ais.Canceled, "%w", context.Cause(ctx))
		}
	}
}

// passing reports whether an op that failed is worth another attempt.
func (a *attempt) passing(v verb, err error) bool {
	switch ais.KindOf(err) {
	case ais.StaleMap, ais.Unavailable, ais.Canceled:
		return ais.NounOf(err) != ais.NounLost
	case ais.Exhausted: // a read waits for the outcome of a write that waits for space
		return v == verbRead || v == verbProbe
	case ais.Internal:
		if a.fault.IsZero() {
			a.fault = time.Now()
		}
		return time.Since(a.fault) < faultPatience
	}
	return false
}

// reachable reports whether the homes that were silent answer again, or have been replaced. Without this test each
// attempt at a dead node would cost a token.
func (c *Client) reachable(ctx context.Context, a *attempt, r *request) bool {
	if len(a.silent) == 0 {
		return true
	}
	homes := c.byHome(r)
	for ; len(a.silent) > 0; a.silent = a.silent[1:] {
		if id := a.silent[0]; homes[id] != nil {
			if _, err := c.call(ctx, c.Network, id, pingMax, request{}); err != nil {
				return false
			}
		}
	}
	return true
}

// send makes one attempt. It returns an error if the authority has ended.
func (c *Client) send(ctx context.Context, by authority, a *attempt, r *request) error {
	if a.doubt != 0 {
		if err := by.revoke(ctx, a.doubt); err != nil {
			return err
		}
		a.doubt = 0
	}
	d, err := by.current(ctx)
	if err != nil {
		return err
	}
	r.Device, r.Token, r.Index = uint64(d.ID), uint64(d.Token), uint64(max(d.Token, d.Revision))
	if home, ok := c.soleHome(r); ok {
		if !c.sendTo(ctx, home, r) {
			a.silent = append(a.silent, home)
		}
	} else {
		a.silent = c.scatter(ctx, r)
	}
	if len(a.silent) > 0 && (r.Verb == verbWrite || r.Verb == verbDiscard) {
		a.doubt = d.Token
	}
	return nil
}

// homeOf returns 0 if the chunk has no home.
func (c *Client) homeOf(r *request, o *op) ais.NodeID {
	home, _ := c.State.Map().Home(c.State.Slot(ais.BucketID(r.Device), keyOf(o.Chunk)))
	return home
}

func (c *Client) soleHome(r *request) (ais.NodeID, bool) {
	home := c.homeOf(r, &r.Ops[0])
	for i := 1; i < len(r.Ops); i++ {
		if c.homeOf(r, &r.Ops[i]) != home {
			return 0, false
		}
	}
	return home, true
}

func (c *Client) byHome(r *request) map[ais.NodeID][]int {
	homes := map[ais.NodeID][]int{}
	for i := range r.Ops {
		home := c.homeOf(r, &r.Ops[i])
		homes[home] = append(homes[home], i)
	}
	return homes
}

// scatter sends each home its ops, and returns the homes that did not answer.
func (c *Client) scatter(ctx context.Context, r *request) (silent []ais.NodeID) {
	var mu sync.Mutex
	var sending sync.WaitGroup
	send := func(home ais.NodeID, places []int) {
		batch := *r
		batch.Ops = make([]op, len(places))
		for i, place := range places {
			batch.Ops[i] = r.Ops[place]
		}
		answered := c.sendTo(ctx, home, &batch)
		mu.Lock()
		defer mu.Unlock()
		for i, place := range places {
			r.Ops[place] = batch.Ops[i]
		}
		if !answered {
			silent = append(silent, home)
		}
	}
	homes, self := c.byHome(r), c.State.Self()
	for home, places := range homes {
		if home != self {
			sending.Go(func() { send(home, places) })
		}
	}
	if places := homes[self]; places != nil {
		send(self, places) // a new goroutine would have to grow its stack for the store
	}
	sending.Wait()
	return silent
}

// sendTo leaves the outcomes in the ops of r. If it reports no answer, the home may still execute them.
func (c *Client) sendTo(ctx context.Context, home ais.NodeID, r *request) (answered bool) {
	fail := func(err error) {
		for i := range r.Ops {
			r.Ops[i].err = err
		}
	}
	switch home {
	case 0:
		fail(ais.Errorf(ais.Unavailable, "no target is alive"))
		return true
	case c.State.Self():
		c.Home.do(ctx, r)
		return true
	}
	room := bufpool.Get(r.replyRoom())
	defer bufpool.Put(room)
	answer, err := c.call(ctx, intoRoom{c.Network, room}, home, callMax, *r)
	if err == nil && len(answer.Results) != len(r.Ops) {
		err = errors.New("wrong number of results")
	}
	if err != nil {
		fail(ais.Errorf(ais.Unavailable, "node %s: %w", home, err))
		return false
	}
	for i, got := range answer.Results {
		o := &r.Ops[i]
		if o.allocated, o.err = got.Allocated, nil; got.Message != "" {
			o.err = ais.NounErrorf(ais.Kind(got.Kind), ais.Noun(got.Noun), "node %s: %s", home, got.Message)
		}
		clear(o.into[copy(o.into, got.Data):])
	}
	return true
}

// call gives up after a time, or as soon as the map says that the node serves nothing.
func (c *Client) call(ctx context.Context, via rpc.Caller, to ais.NodeID, limit time.Duration, r request) (reply, error) {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	watch := time.AfterFunc(watchAfter, func() {
		_ = c.State.Await(ctx, func(v *control.View) bool { // an error means that the call has ended
			n, ok := v.Map().Node(to)
			return !ok || n.Still()
		})
		cancel()
	})
	defer watch.Stop()
	answer, err := chunksCall.Call(ctx, via, to, pooledRequest{r})
	if err != nil && len(r.Ops) == 0 && !errors.Is(ctx.Err(), context.Canceled) {
		c.Report(to)
	}
	return answer.reply, err
}
