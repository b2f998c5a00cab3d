package events

import (
	"context"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/nodestate"
	"github.com/ais/ais/internal/notify"
)

const (
	capPercent = 4 // of the free space; the alert AisEventBacklogLarge fires at half of that

	// A destination is behind if a whole page of its events waits, and the first has for behindAfter. One that works
	// empties its part of the outbox every second or two.
	behindAfter = 5 * time.Second

	measureEvery = time.Second
	measureMax   = 3 * time.Second
)

// Gauge is what a node measures the outbox with.
type Gauge struct {
	Usage func(context.Context, []*ais.Bucket) (ais.BucketUsage, error)
	List  func(context.Context, *ais.ListRequest) (*ais.ListPage, error)
	// Room returns the bytes that clients can still write to this node.
	Room func() int64
}

// backlogCap keeps the events of a destination that is down from filling the disks.
//
// The size of the whole outbox is cheap to learn, but that of one destination's part would take a listing of all of
// it. So the cap is on the whole, and it stops only the destinations that are behind. With 100 GB free, a dead webhook is
// stopped at 4 GB, while a working one goes on. Each node takes its own free space for typical, so the fullest stops first.
type backlogCap struct {
	Gauge
	state *nodestate.State

	mu       sync.Mutex
	verdicts map[string]verdict // by destination
}

type verdict struct {
	reached bool
	at      time.Time // when the last measurement began or ended
}

// reached reports whether a destination takes no more events. One caller measures each second; the others get the last
// verdict, which also stands if the measurement fails.
func (c *backlogCap) reached(ctx context.Context, destination string) bool {
	last, due := c.claim(destination)
	if !due {
		return last
	}
	reached, err := c.measure(ctx, destination)
	if err != nil {
		return last
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.verdicts[destination] = verdict{reached, time.Now()}
	return reached
}

// claim returns the last verdict, and whether the caller is to renew it.
func (c *backlogCap) claim(destination string) (reached, due bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	last := c.verdicts[destination]
	if time.Since(last.at) < measureEvery {
		return last.reached, false
	}
	c.verdicts[destination] = verdict{last.reached, time.Now()}
	return last.reached, true
}

func (c *backlogCap) measure(ctx context.Context, destination string) (reached bool, _ error) {
	view := c.state.View()
	outbox, exists := view.Bucket(notify.Bucket)
	if !exists {
		return false, nil
	}
	ctx, cancel := context.WithTimeout(ctx, measureMax)
	defer cancel()
	free := c.Room() * int64(len(view.Map().Members()))
	usage, err := c.Usage(ctx, []*ais.Bucket{outbox})
	if err != nil || usage.Bytes <= free/100*capPercent {
		return false, err
	}
	page, err := c.List(ctx, &ais.ListRequest{Bucket: outbox, Prefix: destination + "/", Limit: ais.ListLimitMax})
	if err != nil || !page.Truncated || len(page.Entries) == 0 {
		return false, err
	}
	waited := c.state.Time.Now().Sub(time.UnixMilli(page.Entries[0].ModifiedUnix))
	return waited.Abs() >= behindAfter, nil // the clock may have been ahead
}
