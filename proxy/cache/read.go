package cache

import (
	"context"
	"errors"
	"io"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/httpserver"
)

// triesMax is how often a read starts again because the key has changed under it.
const triesMax = 8

func backed(b *ais.Bucket, v *ais.VersionID) bool { return b.Cached() && (v == nil || v.IsNull()) }

// missing reports whether the backend has to answer after an error of the local store.
func missing(err error) bool {
	return ais.IsKind(err, ais.NotFound) && ais.NounOf(err) != ais.NounBucket || ais.IsKind(err, ais.Corrupt) || ais.NounOf(err) == ais.NounLost
}

// bypasses reports whether the backend answers a read after an error of the local store. It also does if the copy is on a node
// that is down. That takes the lease, because the fill of a former home may be older than a write.
func (h *home) bypasses(err error) bool {
	return missing(err) || ais.IsKind(err, ais.Unavailable) && h.cache.config.State.Lease() == nil
}

// blame returns the error of a read that has gone to the backend after a local error. If both are unavailable it is the local one,
// for which a gateway tries again.
func blame(local, err error) error {
	if ais.IsKind(err, ais.Unavailable) && !missing(local) && local != nil {
		return local
	}
	return err
}

// Open implements localstore.Target.
func (h *home) Open(ctx context.Context, b *ais.Bucket, key string, v *ais.VersionID) (ais.ObjectReader, error) {
	if !backed(b, v) {
		return h.Target.Open(ctx, b, key, v)
	}
	r, f, err := h.find(ctx, b, key)
	if err != nil {
		return nil, err
	}
	count := h.cache.countersOf(b)
	count.reads.Add(key, h.cache.config.State.Slot(b.ID, key))
	switch {
	case f != nil:
		if f.object.Size == 0 {
			count.misses.Add(1)
			flow.Pause(ctx, settleMax, f.settled)
		}
		return &reader{fill: f}, nil
	case r.Inline() == nil && r.Object().Size > 0:
		return &counted{ObjectReader: r, count: count}, nil
	}
	count.hits.Add(1)
	count.hitBytes.Add(r.Object().Size)
	return r, nil
}

// find returns either a copy that may be served, or a fill.
func (h *home) find(ctx context.Context, b *ais.Bucket, key string) (ais.ObjectReader, *fill, error) {
	for range triesMax {
		r, err := h.Target.Open(ctx, b, key, nil)
		if err == nil {
			if fresh(h.cache.config.State.View(), b, r.Object()) {
				return r, nil, nil
			}
			var now *ais.Object
			if now, err = h.revalidate(ctx, b, r.Object()); unchanged(now, r.Object()) {
				return r, nil, nil
			}
			if _ = r.Close(); err != nil { // nothing was read
				return nil, nil, err
			}
		} else if !h.bypasses(err) {
			return nil, nil, err
		}
		if f, failed := h.join(ctx, b, key, !ais.IsKind(err, ais.NotFound)); !errors.Is(failed, errAgain) {
			return nil, f, blame(err, failed)
		}
	}
	return nil, nil, ais.Errorf(ais.Unavailable, "the key keeps changing")
}

// Stat implements localstore.Target. A miss stores nothing.
func (h *home) Stat(ctx context.Context, b *ais.Bucket, key string, v *ais.VersionID) (*ais.Object, error) {
	o, err := h.Target.Stat(ctx, b, key, v)
	switch {
	case !backed(b, v), err != nil && !h.bypasses(err), err == nil && fresh(h.cache.config.State.View(), b, o):
		return o, err
	case err == nil:
		now, err := h.revalidate(ctx, b, o)
		if unchanged(now, o) {
			return o, nil
		}
		return now, err
	}
	if err := h.cache.checkHome(b, key); err != nil {
		return nil, err
	}
	at, failed := h.cache.connect(ctx, b, key)
	if failed == nil {
		o, _, failed = at.stat(ctx, key)
	}
	return o, blame(err, failed)
}

// revalidate returns what the remote has in place of an expired copy. It renews the copy or drops it; if that fails, the
// copy stays expired.
func (h *home) revalidate(ctx context.Context, b *ais.Bucket, old *ais.Object) (*ais.Object, error) {
	if err := h.cache.checkHome(b, old.Name); err != nil {
		return nil, err
	}
	at, err := h.cache.connect(ctx, b, old.Name)
	if err != nil {
		return nil, err
	}
	now, _, err := at.stat(ctx, old.Name)
	switch {
	case err != nil && !ais.IsKind(err, ais.NotFound):
	case !unchanged(now, old):
		_ = h.drop(ctx, b, old.Name, old.Modified)
	case trustsCopies(b):
		_ = h.renew(ctx, at, old)
	}
	return now, err
}

// renew records that the remote has confirmed a copy, so that all replicas serve it again.
func (h *home) renew(ctx context.Context, at *backend, old *ais.Object) error {
	_, err := h.Target.Amend(ctx, &ais.AmendRequest{Bucket: at.bucket, Name: old.Name, Change: func(o *ais.Object) (ais.Attributes, error) {
		a := o.Attributes
		m, ok := markOf(o)
		if !ok || o.Modified != old.Modified {
			return a, ais.Errorf(ais.Precondition, "the copy has changed")
		}
		m.source, m.checked = at.mark.source, at.mark.checked
		a.Imported = m.encode()
		return a, nil
	}})
	return err
}

// counted is a copy that counts as a hit once it is read.
type counted struct {
	ais.ObjectReader
	count *counters
	begun bool
}

func (c *counted) add(size int64) {
	if c.count.hitBytes.Add(size); !c.begun {
		c.begun = true
		c.count.hits.Add(1)
	}
}

func (c *counted) WriteRange(ctx context.Context, w io.Writer, offset, size int64) error {
	c.add(size)
	return c.ObjectReader.WriteRange(ctx, w, offset, size)
}

// Locate implements httpserver.Locator.
func (c *counted) Locate(offset, size int64) (located []byte) {
	if l, ok := c.ObjectReader.(httpserver.Locator); ok {
		if located = l.Locate(offset, size); located != nil {
			c.add(size)
		}
	}
	return located
}
