package target

import (
	"context"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/feed"
)

const (
	partMessages messageKind = "feed part" // from node 0, the reader
	rowsMessages messageKind = "feed rows"
)

// follower mirrors the ETags of a bucket from its change feed alone.
type follower struct {
	w      *town
	b      *ais.Bucket
	cursor string
	mirror map[string]ais.ETag
}

// newFollower returns a reader of a bucket's feed. Targets need not know that it is on, except to retain tombstones.
func (w *town) newFollower(of *ais.Bucket) *follower {
	b := *of
	feed.Restart(&b, time.Now())
	return &follower{w: w, b: &b, mirror: map[string]ais.ETag{}}
}

// read makes one attempt at a page and applies it to the mirror.
func (f *follower) read(m *cmap.Map, limit int) (*ais.ChangePage, error) {
	ctx, cancel := context.WithTimeout(f.w.ctx, gatewayHolds)
	defer cancel()
	page, err := feed.Read(ctx, f, m, f.b, f.cursor, limit)
	f.w.note("feed of %s under map %d: %+v %v", f.b.Name, m.Version(), page, err)
	if err != nil {
		return nil, err
	}
	for _, c := range page.Changes {
		if f.mirror[c.Name] = c.ETag; c.Deleted {
			delete(f.mirror, c.Name)
		}
	}
	f.cursor = page.Cursor
	return page, nil
}

// feedCall runs a call on a target. Its result is not touched after the caller has given up.
func feedCall[R any](ctx context.Context, w *town, on link, call func(context.Context, Feed) (R, error)) (none R, err error) {
	if b := w.links.intercept(on, func() any { return on }); b != nil {
		if err := b.wait(ctx); err != nil {
			return none, err
		}
	}
	var reply R
	_, err = w.at(ctx, on.to, func(_ context.Context, t *Target) (err error) {
		reply, err = call(ctx, Feed{Target: t, Ask: func(ctx context.Context, to ais.NodeID, q feed.Query) (feed.Rows, error) {
			return feedCall(ctx, w, link{rowsMessages, on.to, to}, func(ctx context.Context, f Feed) (feed.Rows, error) { return f.Rows(ctx, q) })
		}})
		return err
	})
	if err != nil {
		return none, err
	}
	return reply, nil
}

func (f *follower) Clock(ctx context.Context, home ais.NodeID, q feed.Query) (feed.Clock, error) {
	return feedCall(ctx, f.w, link{to: home}, func(ctx context.Context, at Feed) (feed.Clock, error) { return at.Clock(ctx, q) })
}

func (f *follower) Part(ctx context.Context, home ais.NodeID, q feed.Query) (feed.Part, error) {
	return feedCall(ctx, f.w, link{partMessages, 0, home}, func(ctx context.Context, at Feed) (feed.Part, error) { return at.Part(ctx, f.b, q) })
}
