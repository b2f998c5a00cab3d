package cache

import (
	"context"
	"io"
	"reflect"
	"sync"

	"github.com/ais/ais"
)

// Put implements localstore.Target. It stores the copy while it sends the body, and commits it when the remote has the object.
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
	w, err := h.beginWrite(ctx, r.Bucket, r.Name, r.Condition)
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
	receipt, err := w.send(ctx, r, header, body, func() (err error) {
		a, err = r.Seal()
		return err
	})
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

// Delete implements localstore.Target.
func (h *home) Delete(ctx context.Context, r *ais.DeleteRequest) (ais.DeleteResult, error) {
	if !backed(r.Bucket, r.Version) || r.CopyOnly {
		return h.Target.Delete(ctx, r)
	}
	w, err := h.beginWrite(ctx, r.Bucket, r.Name, r.Condition)
	if err != nil {
		return ais.DeleteResult{}, err
	}
	err = w.remote.DeleteIf(ctx, w.prefix+r.Name, w.conditions.Get("If-Match"))
	return ais.DeleteResult{Existed: true, Modified: w.stamp}, w.end(ctx, err)
}

// Amend implements localstore.Target. Only tags can be changed.
func (h *home) Amend(ctx context.Context, r *ais.AmendRequest) (*ais.Object, error) {
	if !backed(r.Bucket, r.Version) {
		return h.Target.Amend(ctx, r)
	}
	if err := h.cache.checkHome(r.Bucket, r.Name); err != nil {
		return nil, err
	}
	w, err := h.takeKey(ctx, r.Bucket, r.Name) // first, so that no write comes between the conditions of Change and the tags
	if err != nil {
		return nil, err
	}
	o, err := w.retagged(ctx, r)
	if err == nil {
		err = w.prepare(ctx, ais.Condition{})
	}
	if err != nil {
		w.unlock()
		return nil, err
	}
	tags := map[string]string{}
	for _, t := range o.Attributes.Tags {
		tags[t.Name] = t.Value
	}
	return o, w.end(ctx, w.remote.SetTags(ctx, w.prefix+r.Name, tags))
}

// retagged returns the remote's object as a request changes it.
func (w *write) retagged(ctx context.Context, r *ais.AmendRequest) (*ais.Object, error) {
	o, _, err := w.stat(ctx, r.Name)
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
	return o, nil
}
