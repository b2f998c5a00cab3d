package backfill

import (
	"context"
	"slices"
	"sync"

	"github.com/ais/ais"
)

// How many slots are claimed together. That takes one request to each replica, and one sync.
const (
	claimCopiedSlots   = 256
	claimComparedSlots = 2048
)

// copiedSlots are the slots that have all their records, but no claim yet.
type copiedSlots struct {
	mu    sync.Mutex
	above map[ais.Slot]int // each is complete for the copy counts above its number
}

func (c *copiedSlots) add(slot ais.Slot, above int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.above == nil {
		c.above = map[ais.Slot]int{}
	}
	c.above[slot] = above
}

// take removes and returns all slots if there are at least so many, and otherwise none.
func (c *copiedSlots) take(least int) map[ais.Slot]int {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.above) < least {
		return nil
	}
	taken := c.above
	c.above = nil
	return taken
}

// flush reconciles the copied slots with their other replicas and claims them, if there are at least so many.
func (p *Pass) flush(ctx context.Context, least int) (unreconciled []ais.Slot) {
	above := p.copied.take(least)
	if len(above) == 0 {
		return nil
	}
	failed := func(err error) { p.progress.failed(ctx, err, p.opt.Now()) }
	since := p.opt.Home.Reconcile(ctx, p.m, above, failed)
	for slot := range above {
		if _, ok := since[slot]; !ok {
			unreconciled = append(unreconciled, slot)
			delete(above, slot)
		}
	}
	p.Claim(ctx, above, since)
	return unreconciled
}

// Claim records that slots are in sync, each for the copy counts above a number. since is from Home.Reconcile.
func (p *Pass) Claim(ctx context.Context, above map[ais.Slot]int, since map[ais.Slot]ais.Stamp) {
	p.claiming.Add(1)
	defer p.claiming.Add(-1)
	done, err := p.claims.Done(ctx, above)
	if err != nil {
		p.opt.Logger.Warn("cannot mark slots as in sync", "err", err)
	}
	p.progress.claimed(len(done))
	if len(done) == 0 && len(above) > 0 {
		p.cancel() // this pass can claim nothing any more
	}
	counts := p.opt.Buckets.Counts()
	for _, slot := range slices.Sorted(slices.Values(done)) {
		p.opt.Home.Advance(slot, counts, since[slot])
	}
}
