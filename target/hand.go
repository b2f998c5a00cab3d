package target

import (
	"context"
	"runtime"
	"time"

	"github.com/ais/ais"
)

// hands let few of those work at the same time who copy slots from disk to disk. Most of them wait for a sync that all share,
// so there are many; but if all that can run did, the clients' requests would each wait for hundreds of others, for a core
// as for the cache of the index.
type hands struct {
	t    *Target
	free chan struct{}
}

func (t *Target) newHands() *hands {
	return &hands{t: t, free: make(chan struct{}, handsMost*max(1, t.opt.Filling().Multiplier))}
}

// handsMost is how many there are for each unit of rebalance.multiplier: on a disk that is not cached each waits a millisecond for a
// small object, too.
const handsMost = 16

// handRestMost bounds one rest, where a slot of many objects took long.
const handRestMost = time.Second

// hand is one who copies. A nil hand does not yield: writers wait for what it does.
type hand struct {
	of    *hands
	works bool
	since time.Time
}

// work waits for its turn.
func (h *hand) work(ctx context.Context) error {
	if h == nil || h.works {
		return nil
	}
	select {
	case h.of.free <- struct{}{}:
		h.works, h.since = true, time.Now()
		return nil
	case <-ctx.Done():
		return ais.Errorf(ais.Canceled, "copy a slot: %w", ctx.Err())
	}
}

// wait ends its turn, before it waits for a disk. While clients are served it rests first, for so long that all hands together
// have half of the cores at most.
func (h *hand) wait(ctx context.Context) {
	if h == nil || !h.works {
		return
	}
	if t := h.of.t; t.clientsServed() {
		parts := 2 * cap(h.of.free) / runtime.GOMAXPROCS(0)
		t.pause(ctx, min(time.Duration(max(parts-1, 1))*time.Since(h.since), handRestMost))
	}
	h.works = false
	<-h.of.free
}
