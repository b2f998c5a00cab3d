package cache

import (
	"cmp"
	"context"
	"crypto/md5"
	"io"
	"net/http"
	"reflect"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/jobs/remote"
	"github.com/ais/ais/notify"
)

// write is a change of one key on the remote. It has the key, and the copy is gone.
type write struct {
	*backend
	key        string
	unlock     func()
	conditions http.Header      // by which the remote repeats the check
	dropped    ais.DeleteResult // its stamp orders the event of the change
}

// beginWrite takes a key, checks a condition against the remote, and drops the copy. deletes is set for a delete.
func (h *home) beginWrite(ctx context.Context, b *ais.Bucket, key string, k ais.Condition, deletes bool) (_ *write, err error) {
	if err := ais.CheckName(key); err != nil {
		return nil, err
	}
	if err := h.Ready(b, key, true); err != nil {
		return nil, err
	}
	w := &write{key: key, conditions: http.Header{}}
	if w.unlock, err = h.keys.lock(ctx, keyID{b.ID, key}); err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			w.unlock()
		}
	}()
	if w.backend, err = h.cache.connect(ctx, b, key); err != nil {
		return nil, err
	}
	drop := &ais.DeleteRequest{Bucket: b, Name: key, Ordered: b.Properties[notify.Property] != ""}
	drop.Condition.IfNotAfter, k.IfNotAfter = k.IfNotAfter, ais.Stamp{} // only local objects have stamps
	if !k.IsZero() {
		if err = w.check(ctx, &k); ais.IsKind(err, ais.Precondition) || ais.IsKind(err, ais.NotFound) {
			_ = h.refresh(ctx, b, key, answerMax) // or the client would read the outdated copy again, and fail again
		}
	} else if cached, absent := h.Target.Stat(ctx, b, key, nil); absent == nil { // the copy must outlast a write while the remote is down
		if now, _, failed := w.current(ctx, key); deletes || ais.IsKind(failed, ais.Unavailable) {
			err = cmp.Or(failed, checkSeen(b, cached, now))
		}
	} else if deletes && trustsCopies(b) && !missing(absent) {
		err = absent // there may be an outdated copy
	}
	if err == nil {
		w.dropped, err = h.Target.Delete(ctx, drop)
	}
	return w, err
}

// check evaluates a condition, because some stores ignore them.
func (w *write) check(ctx context.Context, k *ais.Condition) error {
	o, etag, err := w.current(ctx, w.key)
	switch {
	case err != nil:
		return err
	case o == nil && k.IfNoneMatchAny:
		w.conditions.Set("If-None-Match", "*")
	case o != nil && len(k.IfMatch) > 0:
		w.conditions.Set("If-Match", `"`+etag+`"`)
	}
	return k.Check(o)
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
		Created: w.dropped.Modified, Modified: w.dropped.Modified}
}

// Put implements local.Target. It stores the copy while it sends the body, and commits it when the remote has the object.
func (h *home) Put(ctx context.Context, r *ais.PutRequest) (*ais.Object, error) {
	if !r.Bucket.Cached() {
		return h.Target.Put(ctx, r)
	}
	if r.Declared == nil {
		return nil, ais.Errorf(ais.Invalid, "bucket %q is cached, and takes no such write", r.Bucket.Name)
	}
	header, err := headerOf(r.Declared)
	if err != nil {
		return nil, err
	}
	plain, err := h.cache.plainBody(ctx, r)
	if err != nil {
		return nil, err
	}
	defer func() { _ = plain.Close() }() // it only forgets a key
	w, err := h.beginWrite(ctx, r.Bucket, r.Name, r.Condition, false)
	if err != nil {
		return nil, err
	}

	var stored, made *ais.Object
	var store sync.WaitGroup
	from, to := io.Pipe()
	sent := make(chan struct{})
	store.Go(func() {
		stored, _ = h.store(ctx, w.backend, r.Name, r.Size, from, len(r.Declared.Encryption) > 0, func() (*ais.Object, error) {
			if <-sent; made == nil {
				return nil, errAgain
			}
			return made, nil
		}) // without a copy the next read is a miss
		_ = from.Close()
	})
	var a ais.Attributes
	body := &tee{from: plain, to: to}
	receipt, err := w.send(ctx, h.buffers, header, body, r.Size, func() (err error) {
		a, err = r.Seal()
		return err
	})
	if err == nil && len(r.Declared.Encryption) == 0 && r.Origin != ais.OriginCopy {
		err = w.verify(r.Name, receipt, a.ETag)
	}
	if err == nil {
		w.count.writtenBytes.Add(body.bytes)
		a.ETag = etagOf(receipt.ETag)
		if now, _, _ := w.stat(ctx, r.Name); now != nil && now.Attributes.ETag == a.ETag && now.Size == body.bytes { // for the remote's time
			if made = now; a.Checksum.Algorithm != ais.ChecksumNone {
				made.Attributes.Checksum = a.Checksum
			}
		}
	}
	close(sent)
	_ = to.CloseWithError(err)
	store.Wait()
	if err := w.end(ctx, err); err != nil {
		return nil, err
	}
	if stored == nil {
		return w.unstored(body.bytes, a), nil
	}
	return stored, nil
}

// verify compares the remote's ETag with the MD5 of what was sent.
func (at *backend) verify(key string, receipt remote.Receipt, sent ais.ETag) error {
	if got := etagOf(receipt.ETag); got.Parts == 0 && sent.Parts == 0 && !receipt.Encrypted && sent.Sum != [md5.Size]byte{} && got != sent {
		return at.damaged(key, "was stored with another MD5 than was sent")
	}
	return nil
}

// tee passes on what is read from it, for as long as the receiver takes it.
type tee struct {
	from  io.Reader
	to    io.Writer
	bytes int64
}

func (t *tee) Read(p []byte) (int, error) {
	n, err := t.from.Read(p)
	if t.bytes += int64(n); n > 0 {
		_, _ = t.to.Write(p[:n])
	}
	return n, err
}

// Delete implements local.Target.
func (h *home) Delete(ctx context.Context, r *ais.DeleteRequest) (ais.DeleteResult, error) {
	if !backed(r.Bucket, r.Version) || r.CopyOnly {
		return h.Target.Delete(ctx, r)
	}
	w, err := h.beginWrite(ctx, r.Bucket, r.Name, r.Condition, true)
	if err != nil {
		return ais.DeleteResult{}, err
	}
	return ais.DeleteResult{Existed: true, Modified: w.dropped.Modified}, w.end(ctx, w.remote.Delete(ctx, w.prefix+r.Name))
}

// Amend implements local.Target. Only tags can be changed.
func (h *home) Amend(ctx context.Context, r *ais.AmendRequest) (*ais.Object, error) {
	if !backed(r.Bucket, r.Version) {
		return h.Target.Amend(ctx, r)
	}
	if err := h.cache.checkHome(r.Bucket, r.Name); err != nil {
		return nil, err
	}
	at, err := h.cache.connect(ctx, r.Bucket, r.Name)
	if err != nil {
		return nil, err
	}
	o, _, err := at.stat(ctx, r.Name)
	if err != nil {
		return nil, err
	}
	a, err := r.Change(o)
	if err != nil {
		return nil, err
	}
	if o.Attributes.Tags = a.Tags; !reflect.DeepEqual(a, o.Attributes) {
		return nil, ais.Errorf(ais.Invalid, "bucket %q is cached: of an object's settings, only its tags can be changed", r.Bucket.Name)
	}
	w, err := h.beginWrite(ctx, r.Bucket, r.Name, ais.Condition{}, false)
	if err != nil {
		return nil, err
	}
	tags := map[string]string{}
	for _, t := range a.Tags {
		tags[t.Name] = t.Value
	}
	return o, w.end(ctx, w.remote.SetTags(ctx, w.prefix+r.Name, tags))
}
