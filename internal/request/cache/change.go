package cache

import (
	"context"
	"net/http"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/jobs/remote"
	"github.com/ais/ais/notify"
)

// effect is what a write does to the content of an object.
type effect bool

const (
	destroys effect = true
	keeps    effect = false
)

// write is a change of one key on the remote. It has the key, and the copy is gone.
type write struct {
	*backend
	home       *home
	key        string
	unlock     func()
	conditions http.Header // by which the remote repeats the check
	conflict   *ais.Object // its placeholder, which only a delete removes: a new object may include the hidden content
	stamp      ais.Stamp   // orders the event of the change
	written    string      // the ETag of the new object, once the remote has it
}

// beginWrite takes a key, checks a condition and the key's record against the remote, and drops the copy.
func (h *home) beginWrite(ctx context.Context, b *ais.Bucket, key string, k ais.Condition, e effect) (_ *write, err error) {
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
	if w.backend, err = h.cache.connect(ctx, b, key); err == nil {
		err = w.prepare(ctx, k, e)
	}
	if err != nil {
		w.unlock()
	}
	return w, err
}

func (w *write) prepare(ctx context.Context, k ais.Condition, e effect) error {
	h, b := w.home, w.bucket
	record, unknown := h.records.lookup(ctx, b, w.key)
	if repeat := (ais.Condition{IfNotAfter: k.IfNotAfter}); !repeat.IsZero() { // only local objects have stamps
		if k.IfNotAfter = (ais.Stamp{}); unknown != nil {
			return unknown
		} else if err := repeat.Check(record); err != nil && !isPlaceholder(record) {
			return err
		}
	}
	blind := e == destroys && (len(k.IfMatch) == 0 || k.IfMatchAny)
	if record != nil || unknown != nil || !k.IsZero() { // before the drop: the copy must outlast a write while the remote is down
		now, etag, err := w.current(ctx, w.key)
		if err != nil {
			return err
		}
		if err = w.check(&k, now, etag); err == nil && blind && conflicts(record, now) {
			err = conflictError(b)
		}
		if err != nil {
			_ = h.refresh(ctx, b, w.key, answerMax) // or the client would read the outdated copy again, and fail again
			return err
		}
		if unknown != nil && now != nil {
			return unknown // the delete below would end that record
		}
	}
	if record != nil {
		err := h.records.change(ctx, b, w.key, func(record *ais.Object) (err error) {
			if w.conflict, err = h.records.drop(ctx, w.backend, record, ""); w.conflict == record { // each write needs its own stamp
				w.conflict, err = h.records.replace(ctx, b, record, content{})
			}
			return err
		})
		switch {
		case err != nil:
			return err
		case w.conflict != nil && blind:
			return conflictError(b)
		case w.conflict != nil:
			w.stamp = w.conflict.Modified
			return nil
		}
	}
	dropped, err := h.Target.Delete(ctx, &ais.DeleteRequest{Bucket: b, Name: w.key, Ordered: b.Properties[notify.Property] != ""})
	w.stamp = dropped.Modified
	return err
}

// check evaluates a condition, because some stores ignore them.
func (w *write) check(k *ais.Condition, now *ais.Object, etag string) error {
	switch {
	case now == nil && k.IfNoneMatchAny:
		w.conditions.Set("If-None-Match", "*")
	case now != nil && len(k.IfMatch) > 0:
		w.conditions.Set("If-Match", `"`+etag+`"`)
	}
	return k.Check(now)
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
	q := newOrder(actionRefresh, w.bucket, w.key)
	if w.conflict == nil {
		q.Written = w.written
	}
	if _, err := w.cache.ask(ctx, w.bucket, q); err != nil {
		return ais.Errorf(ais.Unavailable, "write outcome unknown: %w", err)
	}
	return nil
}

// adoptWrite keeps the write of a former home from counting as a conflict.
func (h *home) adoptWrite(ctx context.Context, b *ais.Bucket, key, etag string) error {
	unlock, err := h.keys.lock(ctx, keyID{b.ID, key})
	if err != nil {
		return err
	}
	defer unlock()
	at, err := h.cache.connect(ctx, b, key)
	if err != nil {
		return err
	}
	return h.records.change(ctx, b, key, func(record *ais.Object) (err error) {
		if _, marked := markOf(record); marked {
			_, err = h.records.drop(ctx, at, record, etag)
		}
		return err
	})
}

// unstored describes what a write has made if there is no copy of it.
func (w *write) unstored(size int64, a ais.Attributes) *ais.Object {
	a.Encryption = nil
	return &ais.Object{Bucket: w.bucket.ID, Name: w.key, Latest: true, Size: size, ModifiedUnix: time.Now().UnixMilli(), Attributes: a,
		Created: w.stamp, Modified: w.stamp}
}
