package cache

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/flow"
)

// Listings, server-side copies and some HEADs ask the remote. They drop an outdated copy, so that the next read gets what they saw.

const (
	reviewMax     = 10 * time.Second // without an answer for so long, Review takes the remote to be down
	reviewWorkers = 16               // requests of one home to the remote, for one page
)

// trustsCopies reports whether a bucket serves copies without asking the remote.
func trustsCopies(b *ais.Bucket) bool { return b.BackendMaxAge() > 0 }

// Review is Refresh for a read that has to outlast the remote. It keeps the copy if the remote is down.
func (c *Cache) Review(ctx context.Context, b *ais.Bucket, key string) error {
	if !trustsCopies(b) {
		return nil
	}
	_, err := c.ask(ctx, b, newOrder(actionReview, b, key))
	return err
}

func (h *home) review(ctx context.Context, b *ais.Bucket, key string) error {
	if err := h.refresh(ctx, b, key, reviewMax); ais.NounOf(err) != ais.NounBackend {
		return err
	}
	return nil
}

// refresh drops the copy or the fill of a key, unless the remote still has that object. patience bounds the wait for the remote.
func (h *home) refresh(ctx context.Context, b *ais.Bucket, key string, patience time.Duration) error {
	for range triesMax {
		held, f, err := h.held(ctx, b, key)
		if held == nil {
			return err
		}
		at, err := h.cache.connect(ctx, b, key)
		if err != nil {
			return err
		}
		at.patience = patience
		now, _, err := at.current(ctx, key)
		switch {
		case err != nil || unchanged(now, held):
			return err
		case f != nil:
			if f.abandon(); !flow.Wait(ctx, f.settled) { // it may have stored its copy
				return canceled(ctx)
			}
		default:
			if err := h.drop(ctx, b, key, held.Modified); !overtaken(err) {
				return err
			}
		}
	}
	return ais.Errorf(ais.Unavailable, "the key keeps changing")
}

// held returns the object of a key's fill and that fill, or else its copy. It returns nil if a read would get neither.
// A lookup that fails only for a moment, as during a takeover, is an error: the copy would be served right afterwards.
func (h *home) held(ctx context.Context, b *ais.Bucket, key string) (*ais.Object, *fill, error) {
	if f := h.keys.filling(keyID{b.ID, key}); f != nil { // before the copy, which it may become
		if !flow.Wait(ctx, f.opened) {
			return nil, nil, canceled(ctx)
		}
		if f.object != nil {
			return f.object, f, nil
		}
	}
	o, err := h.cache.copyOf(ctx, b, key)
	view := h.cache.config.State.View()
	if missing(err) || h.bypasses(err) && away(view.Map()) >= view.Copies(b) {
		err = nil
	}
	return o, nil, err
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

// refused reports whether the remote fails for one object.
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
		o, _, err := h.held(ctx, b, e.Key)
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
