package cache

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/xact/remote"
)

var orderCall = rpc.Method[order, result]{Path: "/cache/order", Rule: rpc.Rule{InFlight: 1024}}

// An order that no home takes is repeated every retryPause, for retryTime after its first failure.
const (
	retryPause = 100 * time.Millisecond
	retryTime  = 10 * time.Second
)

// Routes returns the calls that other nodes make to a target.
func (c *Cache) Routes() []rpc.Route {
	return []rpc.Route{orderCall.Handle(c.serveOrder), figuresCall.Handle(c.serveFigures)}
}

// Present reports whether a key has a copy. It does not ask the remote.
func (c *Cache) Present(ctx context.Context, b *ais.Bucket, key string) (bool, error) {
	done, err := c.ask(ctx, b, newOrder(actionPresent, b, key))
	return done.Present, err
}

// Refresh drops the copy of a key unless the remote still has that object, so that the next read returns the latest.
func (c *Cache) Refresh(ctx context.Context, b *ais.Bucket, key string) error {
	_, err := c.ask(ctx, b, newOrder(actionRefresh, b, key))
	return err
}

// Fetch makes sure that a key has a fresh copy, and returns the bytes that it has stored for that. An error that concerns only
// this object is not of kind Unavailable.
func (c *Cache) Fetch(ctx context.Context, b *ais.Bucket, key string) (int64, error) {
	done, err := c.ask(ctx, b, newOrder(actionFetch, b, key))
	return done.Bytes, err
}

func newOrder(action string, b *ais.Bucket, key string) order {
	return order{Action: action, Bucket: uint64(b.ID), Revision: uint64(b.Revision), Key: key}
}

func (c *Cache) ask(ctx context.Context, b *ais.Bucket, q order) (done result, err error) {
	err = untilTaken(ctx, func() (err error) {
		done, err = c.askOnce(ctx, b, q)
		return err
	})
	return done, err
}

// untilTaken repeats orders that no home has taken.
func untilTaken(ctx context.Context, send func() error) error {
	err := send() // it may wait for the map to replace a frozen home
	for began := time.Now(); ; err = send() {
		switch kind := ais.KindOf(err); {
		case err == nil, ais.NounOf(err) == ais.NounBackend, kind != ais.StaleMap && kind != ais.Unavailable && kind != ais.Canceled:
			return err
		case time.Since(began) > retryTime || flow.Sleep(ctx, retryPause) != nil:
			return ais.Errorf(ais.Unavailable, "no node is serving this key at the moment: %w", err)
		}
	}
}

// askOnce waits for the answer as long as the key keeps its home.
func (c *Cache) askOnce(ctx context.Context, b *ais.Bucket, q order) (result, error) {
	id := c.homeOf(b, q.Key)
	switch id {
	case 0:
		return result{}, ais.Errorf(ais.Unavailable, "no target is alive")
	case c.config.State.Self():
		return c.serveOrder(ctx, id, q)
	}
	ctx, cancel := context.WithCancel(ctx)
	var watch sync.WaitGroup
	defer watch.Wait()
	defer cancel()
	watch.Go(func() {
		_ = c.config.State.Await(ctx, func(*control.View) bool { return c.homeOf(b, q.Key) != id })
		cancel()
	})
	return orderCall.Call(ctx, c.config.Network, id, q)
}

func (c *Cache) serveOrder(ctx context.Context, _ ais.NodeID, q order) (done result, err error) {
	h, err := c.own()
	if err != nil {
		return done, err
	}
	b, err := c.config.State.Bucket(ais.BucketID(q.Bucket), ais.ControlIndex(q.Revision))
	if err != nil {
		return done, err
	}
	if !b.Cached() {
		return done, ais.NounErrorf(ais.Precondition, ais.NounBucket, "bucket %q has no backend", b.Name)
	}
	if err := ais.CheckName(q.Key); err != nil {
		return done, err
	}
	if err := c.checkHome(b, q.Key); err != nil {
		return done, err
	}
	switch q.Action {
	case actionPresent:
		done.Present, err = h.present(ctx, b, q.Key)
	case actionRefresh:
		err = h.refresh(ctx, b, q.Key, answerMax)
	case actionFetch:
		done.Bytes, err = h.fetch(ctx, b, q.Key)
	case actionReview:
		err = h.review(ctx, b, q.Key)
	case actionReviewListed:
		err = h.reviewListed(ctx, b, q.Listed)
	default:
		err = ais.Errorf(ais.Invalid, "unknown cache order %.40q", q.Action)
	}
	if err != nil {
		return done, err
	}
	return done, c.config.State.Lease()
}

// present waits for a copy whose readers may already have finished.
func (h *home) present(ctx context.Context, b *ais.Bucket, key string) (bool, error) {
	if f := h.keys.filling(keyID{b.ID, key}); f != nil {
		var downloaded bool
		if f.window.change(func() { downloaded = f.window.verified }); downloaded {
			flow.Pause(ctx, catchUpMax, f.settled)
		}
	}
	_, err := h.Target.Stat(ctx, b, key, nil)
	if h.bypasses(err) {
		return false, nil
	}
	return err == nil, err
}

func (h *home) fetch(ctx context.Context, b *ais.Bucket, key string) (int64, error) {
	r, f, err := h.find(ctx, b, key)
	switch {
	case r != nil:
		return 0, r.Close()
	case f != nil:
		defer f.leave()
		if !flow.Wait(ctx, f.settled) {
			return 0, canceled(ctx)
		}
		if err = f.storeErr; err == nil {
			return f.object.Size, nil
		}
	}
	cause := errors.Unwrap(err)
	switch _, alone := errors.AsType[objectFailure](err); {
	case alone:
		return 0, ais.Errorf(ais.Invalid, "%w", cause)
	case ais.IsKind(err, ais.Exhausted):
		return 0, ais.Errorf(ais.Invalid, "no room for the copy: %w", err)
	case ais.NounOf(err) == ais.NounBackend && remote.VerdictOf(cause) == remote.Misconfigured:
		return 0, ais.NounErrorf(ais.Denied, ais.NounBucket, "%w", cause)
	}
	return 0, err
}
