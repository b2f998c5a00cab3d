package survey

import (
	"context"
	"sync"
	"time"

	"github.com/ais/ais/internal/program/flow"
	"github.com/ais/ais/internal/redundancy/tolerance"
)

// censusReuse is the least time for which a finished census is not repeated. It stays safe, but misses the progress of a repair.
const censusReuse = time.Minute

// censusTaker conducts a census in the background when a request needs one. An unfinished one goes on at the next
// request with the same roster.
type censusTaker struct {
	limits tolerance.Limits
	wake   chan struct{}

	mu       sync.Mutex
	wanted   uint64        // the roster
	ended    chan struct{} // closed when run stops counting
	finished *tolerance.Census
	until    time.Time // when finished is to be repeated
}

func newCensusTaker(limits tolerance.Limits) *censusTaker {
	return &censusTaker{limits: limits, wake: make(chan struct{}, 1), ended: make(chan struct{})}
}

// last returns the last finished census if it has a roster, and whether it is recent.
func (c *censusTaker) last(roster uint64) (census *tolerance.Census, recent bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.finished == nil || c.finished.Roster() != roster {
		return nil, false
	}
	return c.finished, time.Now().Before(c.until)
}

// begin has a census with a roster taken, unless that is 0.
func (c *censusTaker) begin(roster uint64) {
	if roster == 0 {
		return
	}
	c.mu.Lock()
	c.wanted = roster
	c.mu.Unlock()
	flow.Wake(c.wake)
}

// await returns a census with a roster. Unless there is a recent one, it has one taken, and waits for at most patience.
func (c *censusTaker) await(ctx context.Context, roster uint64, patience time.Duration) *tolerance.Census {
	census, recent := c.last(roster)
	if recent || roster == 0 {
		return census
	}
	c.mu.Lock()
	ended := c.ended
	c.mu.Unlock()
	c.begin(roster)
	flow.Pause(ctx, patience, ended)
	census, _ = c.last(roster)
	return census
}

// run takes each census that is wanted, until ctx ends. ask puts a question to all running targets.
func (c *censusTaker) run(ctx context.Context, ask func(tolerance.Question) tolerance.Survey) {
	var census *tolerance.Census
	for flow.Wait(ctx, c.wake) {
		c.mu.Lock()
		roster := c.wanted
		c.mu.Unlock()
		if _, recent := c.last(roster); recent {
			c.end(nil, 0)
			continue
		}
		if census == nil || census.Done() || census.Roster() != roster {
			census = tolerance.NewCensus(c.limits, roster)
		}
		began := time.Now()
		for going := true; going && !census.Done() && ctx.Err() == nil; {
			going = census.Step(ask)
		}
		c.end(census, time.Since(began))
	}
}

func (c *censusTaker) end(census *tolerance.Census, took time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if census != nil && census.Done() {
		c.finished = census
		c.until = time.Now().Add(max(censusReuse, restFactor*took))
	}
	close(c.ended)
	c.ended = make(chan struct{})
}
