package cache

import (
	"cmp"
	"context"
	"net/http"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/notify"
	"github.com/ais/ais/xact/remote"
)

// write is a change of one key on the remote. It has the key, and the copy is gone.
type write struct {
	*backend
	home       *home
	key        string
	unlock     func()
	conditions http.Header // by which the remote repeats the check
	stamp      ais.Stamp   // orders the event of the change
}

// beginWrite takes a key, checks a condition against the remote, and drops the copy.
func (h *home) beginWrite(ctx context.Context, b *ais.Bucket, key string, k ais.Condition) (*write, error) {
	w, err := h.takeKey(ctx, b, key)
	if err != nil {
		return nil, err
	}
	if err := w.prepare(ctx, k); err != nil {
		w.unlock()
		return nil, err
	}
	return w, nil
}

// takeKey returns a write that has its key, and is yet to be prepared.
func (h *home) takeKey(ctx context.Context, b *ais.Bucket, key string) (_ *write, err error) {
	if err := ais.CheckName(key); err != nil {
		return nil, err
	}
	if err := h.Ready(b, key, true); err != nil {
		return nil, err
	}
	w := &write{home: h, key: key, conditions: http.Header{}}
	if w.unlock, err = h.keys.lock(ctx, keyID{b.ID, key}); err != nil {
		return nil, err
	}
	w.backend, err = h.cache.connect(ctx, b, key)
	if err != nil {
		w.unlock()
	}
	return w, err
}

func (w *write) prepare(ctx context.Context, k ais.Condition) error {
	h, b := w.home, w.bucket
	held, unknown := h.Target.Stat(ctx, b, w.key, nil)
	if missing(unknown) {
		unknown = nil
	}
	repeat := ais.Condition{IfNotAfter: k.IfNotAfter} // only local objects have stamps
	k.IfNotAfter = ais.Stamp{}
	if !repeat.IsZero() {
		if err := cmp.Or(unknown, repeat.Check(held)); err != nil {
			return err
		}
	}
	switch {
	case !k.IsZero():
		if err := w.check(ctx, &k); err != nil {
			return err
		}
	case held != nil: // the copy must outlast a write while the remote is down
		if _, _, err := w.current(ctx, w.key); err != nil && !refused(err) {
			return err
		}
	}
	dropped, err := h.Target.Delete(ctx, &ais.DeleteRequest{Bucket: b, Name: w.key, Ordered: b.Properties[notify.Property] != ""})
	w.stamp = dropped.Modified
	return err
}

// check evaluates a condition, because some stores ignore them.
func (w *write) check(ctx context.Context, k *ais.Condition) error {
	now, etag, err := w.current(ctx, w.key)
	if err != nil {
		return err
	}
	switch {
	case now == nil && k.IfNoneMatchAny:
		w.conditions.Set("If-None-Match", "*")
	case now != nil && len(k.IfMatch) > 0:
		w.conditions.Set("If-Match", `"`+etag+`"`)
	}
	err = k.Check(now)
	if err != nil {
		_ = w.home.refresh(ctx, w.bucket, w.key, answerMax) // or the client would read the outdated copy again, and fail again
	}
	return err
}

// end frees the key, and returns the outcome of the write. If the key has got another home meanwhile, that may have fetched
// the old object.
func (w *write) end(ctx context.Context, err error) error {
	w.unlock()
	switch {
	case ais.NounOf(err) == remote.NounChanged && w.conditions.Get("If-Match") != "":
		return ais.NounErrorf(ais.Precondition, "If-Match", "If-Match does not hold")
	case ais.NounOf(err) == remote.NounChanged:
		return ais.NounErrorf(ais.Precondition, "If-None-Match", "If-None-Match does not hold")
	case err != nil:
		return w.explain(err)
	case w.unchanged() == nil:
		return nil
	}
	if err := w.cache.Refresh(ctx, w.bucket, w.key); err != nil {
		return ais.Errorf(ais.Unavailable, "write outcome unknown: %w", err)
	}
	return nil
}

// unstored describes what a write has made if there is no copy of it.
func (w *write) unstored(size int64, a ais.Attributes) *ais.Object {
	a.Encryption = nil
	return &ais.Object{Bucket: w.bucket.ID, Name: w.key, Latest: true, Size: size, ModifiedUnix: time.Now().UnixMilli(), Attributes: a,
		Created: w.stamp, Modified: w.stamp}
}
