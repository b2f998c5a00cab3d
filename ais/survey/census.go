package survey

import (
	"context"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/target/tolerance"
)

// censusReuse is the least time for which a finished census is not repeated. It stays safe, but misses the progress of a repair.
const censusReuse = time.Minute

const (
	censusRest      = 4                // times its work, while no request has waited for a census
	watchEvery      = 10 * time.Minute // so a rolling restart causes few censuses
	unreadableNamed = 256
)

// censusTaker conducts a census in the background when a request or watch needs one. An unfinished one goes on at the next
// request with the same roster.
type censusTaker struct {
	limits tolerance.Limits
	wake   chan struct{}
	hurry  chan struct{} // ends a rest

	mu       sync.Mutex
	wanted   uint64        // the roster
	awaited  uint64        // the last one that a request has waited for
	ended    chan struct{} // closed when run stops counting
	finished *tolerance.Census
	until    time.Time // when finished is to be repeated
}

func newCensusTaker(limits tolerance.Limits) *censusTaker {
	return &censusTaker{limits: limits, wake: make(chan struct{}, 1), hurry: make(chan struct{}, 1), ended: make(chan struct{})}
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

// unreadable returns the sets of which the last census found too few shards, whatever has happened since.
func (c *censusTaker) unreadable() []ais.SetID {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.finished.Unreadable(unreadableNamed)
}

// watch has a census taken after each change of the map, which a start and the loss of a disk cause too. Nothing else
// shows a set that has lost all its shards. duty returns the map, or nil if another node is to do this.
func (c *censusTaker) watch(ctx context.Context, duty func() *cmap.Map, ask func(tolerance.Question) tolerance.Survey) {
	var counted ais.MapVersion
	for flow.Sleep(ctx, watchEvery) == nil {
		m := duty()
		if m == nil || m.Version() == counted {
			continue
		}
		first := ask(c.limits.First(m))
		roster := first.Roster()
		census, _ := c.last(roster)
		if roster != 0 && (census != nil || !first.Unlisted()) {
			counted = m.Version()
			continue
		}
		c.begin(roster)
	}
}

// begin has a census with a roster taken slowly, unless that is 0.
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
	c.awaited = roster
	ended := c.ended
	c.mu.Unlock()
	c.begin(roster)
	flow.Wake(c.hurry)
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
		c.end(census, c.count(ctx, census, ask))
	}
}

// count goes on with a census for as long as its roster holds. It returns the time of its work.
func (c *censusTaker) count(ctx context.Context, census *tolerance.Census, ask func(tolerance.Question) tolerance.Survey) (took time.Duration) {
	for ctx.Err() == nil {
		began := time.Now()
		going := census.Step(ask)
		step := time.Since(began)
		took += step
		if !going || census.Done() {
			break
		}
		if !c.isAwaited(census.Roster()) {
			flow.Pause(ctx, censusRest*step, c.hurry)
		}
	}
	return took
}

func (c *censusTaker) isAwaited(roster uint64) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.awaited == roster
}

func (c *censusTaker) end(census *tolerance.Census, took time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if census != nil && census.Done() {
		if c.awaited != census.Roster() { // a request may have it repeated soon
			took = 0
		}
		c.finished = census
		c.until = time.Now().Add(max(censusReuse, restFactor*took))
	}
	close(c.ended)
	c.ended = make(chan struct{})
}
