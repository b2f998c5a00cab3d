package cache

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/program/flow"
)

// Clients plan their transfers by a listing or a HEAD. Both drop an outdated copy, so that a download has the expected size.

const (
	reviewMax     = 2 * time.Second // how long Review waits for the remote
	reviewWorkers = 16              // requests of one home to the remote, for one page
)

// trustsCopies reports whether a bucket serves copies without asking the remote.
func trustsCopies(b *ais.Bucket) bool {
	age, expires := b.BackendMaxAge()
	return age > 0 || !expires
}

// Review is Refresh for a read that has to outlast the remote. It keeps the copy if the remote does not answer promptly.
func (c *Cache) Review(ctx context.Context, b *ais.Bucket, key string) error {
	if !trustsCopies(b) {
		return nil
	}
	_, err := c.ask(ctx, b, newOrder(actionReview, b, key))
	return err
}

func (h *home) review(ctx context.Context, b *ais.Bucket, key string) error {
	if o, err := h.servable(ctx, b, key); o == nil {
		return err
	}
	if err := h.refresh(ctx, b, key, reviewMax); ais.NounOf(err) != ais.NounBackend && !refused(err) {
		return err
	}
	return nil
}

// servable returns what a read of a key would get without asking the remote, or nil. A lookup that fails only for a
// moment, as during a takeover, is an error: the copy would be served right afterwards.
func (h *home) servable(ctx context.Context, b *ais.Bucket, key string) (*ais.Object, error) {
	o, _, err := h.held(ctx, b, key)
	if view := h.cache.config.State.View(); h.bypasses(err) && away(view.Map()) >= view.Copies(b) {
		err = nil
	}
	return o, err
}

// away counts the targets that may have copies and do not serve them.
func away(m *cmap.Map) int {
	count := len(m.OutUnsettled())
	for _, n := range m.Members() {
		if n.State != cmap.Alive {
			count++
		}
	}
	return count
}

// refused reports whether the remote fails for one object. Its copy stays, and its delete fails in the same way.
func refused(err error) bool {
	_, alone := errors.AsType[objectFailure](err)
	return alone || ais.IsKind(err, ais.Denied) || ais.IsKind(err, ais.Invalid) || ais.NounOf(err) == ais.NounArchived
}

// reviewPage drops the copies that a listing of the remote shows to be outdated.
func (c *Cache) reviewPage(ctx context.Context, b *ais.Bucket, entries []ais.ListEntry) error {
	if !trustsCopies(b) {
		return nil
	}
	return untilTaken(ctx, func() error {
		shares := map[ais.NodeID][]listed{}
		for i := range entries {
			if e := &entries[i]; !e.IsPrefix {
				id := c.homeOf(b, e.Name)
				shares[id] = append(shares[id], listed{e.Name, e.ETag.String(), e.Size, e.ModifiedUnix / 1000})
			}
		}
		return flow.Each(ctx, len(shares), slices.Collect(maps.Values(shares)), func(ctx context.Context, share []listed) error {
			q := newOrder(actionReviewListed, b, share[0].Key)
			q.Listed = share
			_, err := c.askOnce(ctx, b, q)
			return err
		})
	})
}

// reviewListed asks the remote only about copies that differ from their entries, which may be older than a write.
func (h *home) reviewListed(ctx context.Context, b *ais.Bucket, entries []listed) error {
	asking := make(chan struct{}, reviewWorkers)
	return flow.Each(ctx, flow.Unlimited, entries, func(ctx context.Context, e listed) error { // each lookup may wait for a silent node
		if err := h.cache.checkHome(b, e.Key); err != nil {
			return err
		}
		o, err := h.servable(ctx, b, e.Key)
		if o == nil || e == (listed{e.Key, o.Attributes.ETag.String(), o.Size, o.ModifiedUnix / 1000}) {
			return err
		}
		asking <- struct{}{}
		defer func() { <-asking }()
		if err := h.refresh(ctx, b, e.Key, answerMax); !refused(err) {
			return err
		}
		return nil
	})
}
