package cache

import (
	"context"
	"crypto/md5"
	"io"
	"reflect"
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/jobs/remote"
)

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
	w, err := h.beginWrite(ctx, r.Bucket, r.Name, r.Condition, destroys)
	if err != nil {
		return nil, err
	}

	var stored, made *ais.Object
	var store sync.WaitGroup
	from, to := io.Pipe()
	sent := make(chan struct{})
	store.Go(func() {
		stored, _ = h.store(ctx, w.backend, r.Name, r.Size, from, len(r.Declared.Encryption) > 0, w.conflict != nil, func() (*ais.Object, error) {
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
		w.written = a.ETag.String()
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
	w, err := h.beginWrite(ctx, r.Bucket, r.Name, r.Condition, destroys)
	if err != nil {
		return ais.DeleteResult{}, err
	}
	if err = w.remote.DeleteIf(ctx, w.prefix+r.Name, w.conditions.Get("If-Match")); err == nil && w.conflict != nil {
		_ = h.records.remove(ctx, r.Bucket, w.conflict) // else the next write or evict does
	}
	return ais.DeleteResult{Existed: true, Modified: w.stamp}, w.end(ctx, err)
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
	w, err := h.beginWrite(ctx, r.Bucket, r.Name, ais.Condition{}, keeps)
	if err != nil {
		return nil, err
	}
	tags := map[string]string{}
	for _, t := range a.Tags {
		tags[t.Name] = t.Value
	}
	return o, w.end(ctx, w.remote.SetTags(ctx, w.prefix+r.Name, tags))
}
