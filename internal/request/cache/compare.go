package cache

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/program/flow"
	"github.com/ais/ais/replica"
)

const (
	compareMax   = 5 * time.Second  // how long Compare waits for a reply of the remote
	compareRetry = 10 * time.Second // after a failure in the background
)

// Compare deletes those placeholders of this home whose keys are not in conflict. It covers the selected keys under a prefix.
func (c *Cache) Compare(ctx context.Context, b *ais.Bucket, prefix string, selected func(key string) bool) error {
	return c.compare(ctx, b, prefix, compareMax, func(e ais.ListEntry) bool { return !ais.IsCachePlaceholder(e.StorageClass) || !selected(e.Name) })
}

// CompareLater does the work of Compare in the background, so that a slow remote delays no eviction. It skips known conflicts.
func (c *Cache) CompareLater(id ais.BucketID) {
	if !c.comparisons.request(id) {
		return
	}
	c.start(func() {
		for c.life.Err() == nil && c.comparisons.next(id) {
			b, ok := c.config.State.View().BucketByID(id)
			if ok && b.Cached() && c.compare(c.life, b, "", answerMax, func(e ais.ListEntry) bool { return e.StorageClass != ais.ClassCacheEvicted }) != nil {
				c.comparisons.request(id)
				_ = flow.Sleep(c.life, compareRetry)
			}
		}
	})
}

func (c *Cache) compare(ctx context.Context, b *ais.Bucket, prefix string, patience time.Duration, skip func(ais.ListEntry) bool) error {
	h, err := c.own()
	if err != nil {
		return err
	}
	at, err := c.connect(ctx, b, "")
	if err != nil {
		return err
	}
	at.patience = patience
	list := replica.ListHomed{Map: at.under, Request: ais.ListRequest{Bucket: b, Prefix: prefix, Partial: true, Limit: ais.ListLimitMax}}
	for {
		page, err := h.List(ctx, 0, &list)
		if err != nil {
			return err
		}
		entries := slices.DeleteFunc(page.Entries, skip)
		first := min(len(entries), 1) // a remote that is down gets only one request
		for _, some := range [][]ais.ListEntry{entries[:first], entries[first:]} {
			if err := flow.Each(ctx, fillsMax, some, func(ctx context.Context, e ais.ListEntry) error { return h.records.compare(ctx, at, e.Name) }); err != nil {
				return err
			}
		}
		if list.Request.After = page.Next; !page.Truncated {
			return nil
		}
	}
}

// compare keeps the placeholder of an object for which the remote fails.
func (r records) compare(ctx context.Context, at *backend, key string) error {
	err := r.change(ctx, at.bucket, key, func(record *ais.Object) (err error) {
		if isPlaceholder(record) {
			_, err = r.drop(ctx, at, record, "")
		}
		return err
	})
	if refused(err) {
		return nil
	}
	return err
}

// passes gives each bucket at most one goroutine, which starts a pass after every request.
type passes struct {
	mu     sync.Mutex
	wanted map[ais.BucketID]bool // has the buckets with a goroutine
}

// request reports whether the caller has to start the goroutine.
func (p *passes) request(id ais.BucketID) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	_, running := p.wanted[id]
	p.wanted[id] = true
	return !running
}

// next reports whether the goroutine has another pass to make. If not, it must end.
func (p *passes) next(id ais.BucketID) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	wanted := p.wanted[id]
	if p.wanted[id] = false; !wanted {
		delete(p.wanted, id)
	}
	return wanted
}
