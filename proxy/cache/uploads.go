package cache

import (
	"bytes"
	"context"
	"crypto/md5"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/space"
	"github.com/ais/ais/xact/remote"
)

// A multipart upload is an upload of the remote. The local store keeps only its record, which has the remote's id for it.

// CreateUpload implements localstore.Target.
func (h *home) CreateUpload(ctx context.Context, b *ais.Bucket, key string, a ais.Attributes) (*ais.Upload, error) {
	if !b.Cached() {
		return h.Target.CreateUpload(ctx, b, key, a)
	}
	if err := ais.CheckName(key); err != nil {
		return nil, err
	}
	if err := h.Ready(b, key, true); err != nil {
		return nil, err
	}
	header, err := headerOf(&a)
	if err != nil {
		return nil, err
	}
	at, err := h.cache.connect(ctx, b, key)
	if err != nil {
		return nil, err
	}
	id, err := at.remote.CreateUpload(ctx, at.prefix+key, header)
	if err != nil {
		return nil, at.explain(err)
	}
	a.Encryption, a.Imported = nil, []byte(uploadMagic+id)
	u, err := h.unlimited.CreateUpload(space.Raise(ctx, space.Reclaim), b, key, a) // a full cache still takes uploads
	if err != nil {
		_ = at.remote.Abort(ctx, at.prefix+key, id) // a failure costs only space
	}
	return u, err
}

// upload is an open upload of the remote.
type upload struct {
	*backend
	record   ais.Upload
	name, id string // there
}

// upload returns nil for an upload that has its parts in the local store.
func (h *home) upload(ctx context.Context, b *ais.Bucket, key string, id ais.WriteID) (*upload, error) {
	if !b.Cached() {
		return nil, nil
	}
	page, err := h.Target.ListParts(ctx, b, key, id, 0, 0)
	if err != nil {
		return nil, err
	}
	there, ok := bytes.CutPrefix(page.Upload.Attributes.Imported, []byte(uploadMagic))
	if !ok {
		return nil, nil
	}
	at, err := h.cache.connect(ctx, b, key)
	if err != nil {
		return nil, err
	}
	return &upload{at, page.Upload, at.prefix + key, string(there)}, nil
}

func (u *upload) explain(err error) error {
	if remote.VerdictOf(err) == remote.Absent {
		return ais.NounErrorf(ais.NotFound, ais.NounUpload, "the backend no longer has the upload")
	}
	return u.backend.explain(err)
}

func partOf(p remote.Part) ais.PartInfo {
	return ais.PartInfo{Number: p.Number, Size: p.Size, ETag: etagOf(p.ETag), ModifiedUnix: p.Modified.UnixMilli()}
}

// PutPart implements localstore.Target.
func (h *home) PutPart(ctx context.Context, r *ais.PartRequest) (part ais.PartInfo, err error) {
	u, err := h.upload(ctx, r.Bucket, r.Name, r.Upload)
	switch {
	case err != nil:
		return part, err
	case u == nil:
		return h.Target.PutPart(ctx, r)
	case r.Size < 0:
		return part, ais.Errorf(ais.Invalid, "a part for a cached bucket needs a Content-Length")
	}
	var sum ais.Checksum
	body, err := sealed(r.Body, r.Size, func() (err error) {
		_, sum, err = r.Seal()
		return err
	})
	if err != nil {
		return part, err
	}
	receipt, err := u.remote.SendPart(ctx, remote.Transfer{Key: u.name, Body: body, Size: r.Size}, u.id, r.Number)
	if err != nil {
		return part, u.explain(err)
	}
	u.count.writtenBytes.Add(r.Size)
	part = ais.PartInfo{Number: r.Number, Size: r.Size, ETag: etagOf(receipt.ETag), Checksum: sum, ModifiedUnix: u.mark.filled / 1e6}
	return part, nil
}

// ListParts implements localstore.Target.
func (h *home) ListParts(ctx context.Context, b *ais.Bucket, key string, id ais.WriteID, after, limit int) (*ais.PartPage, error) {
	if limit == 0 {
		return h.Target.ListParts(ctx, b, key, id, after, limit)
	}
	u, err := h.upload(ctx, b, key, id)
	if err != nil {
		return nil, err
	} else if u == nil {
		return h.Target.ListParts(ctx, b, key, id, after, limit)
	}
	parts, err := u.remote.Parts(ctx, u.name, u.id)
	if err != nil {
		return nil, u.explain(err)
	}
	page := &ais.PartPage{Upload: u.record}
	for _, p := range parts {
		if p.Number <= after {
			continue
		}
		if page.Truncated = len(page.Parts) == limit; page.Truncated {
			break
		}
		page.Parts, page.Next = append(page.Parts, partOf(p)), p.Number
	}
	return page, nil
}

// Complete implements localstore.Target. It stores no copy.
func (h *home) Complete(ctx context.Context, r *ais.CompleteRequest) (*ais.Object, error) {
	u, err := h.upload(ctx, r.Bucket, r.Name, r.Upload)
	if u == nil && err == nil {
		return h.Target.Complete(ctx, r)
	}
	var o *ais.Object
	if err == nil {
		o, err = h.complete(ctx, u, r)
	}
	if ais.NounOf(err) == ais.NounUpload && ais.IsKind(err, ais.NotFound) {
		o, err = h.completedBefore(ctx, r, err)
	}
	if err == nil && u != nil {
		_ = h.Target.Abort(ctx, r.Bucket, r.Name, r.Upload) // a record that stays can be aborted by the client
	}
	return o, err
}

func (h *home) complete(ctx context.Context, u *upload, r *ais.CompleteRequest) (*ais.Object, error) {
	all, err := u.remote.Parts(ctx, u.name, u.id)
	if err != nil {
		return nil, u.explain(err)
	}
	chosen, infos, size, a := make([]remote.Part, len(r.Parts)), make([]ais.PartInfo, len(r.Parts)), int64(0), u.record.Attributes
	for i, named := range r.Parts {
		k, found := slices.BinarySearchFunc(all, named.Number, func(p remote.Part, n int) int { return p.Number - n })
		switch {
		case !found || etagOf(all[k].ETag) != named.ETag:
			return nil, ais.NounErrorf(ais.Invalid, ais.NounPart, "part %d was not uploaded, or has another ETag", named.Number)
		case all[k].Size < ais.PartMin && i < len(r.Parts)-1:
			return nil, ais.NounErrorf(ais.Invalid, ais.NounPartSize, "part %d has only %d bytes", named.Number, all[k].Size)
		case named.Checksum.Value == nil: // each part was verified when it arrived, but its checksum is not kept
			a.Checksum = ais.Checksum{}
		}
		chosen[i], infos[i], size = all[k], partOf(all[k]), size+all[k].Size
		infos[i].Checksum = named.Checksum
	}
	if a, err = r.Seal(a, infos); err != nil {
		return nil, err
	}
	w, err := h.beginWrite(ctx, r.Bucket, r.Name, r.Condition)
	if err != nil {
		return nil, err
	}
	etag, err := u.remote.Join(ctx, u.name, u.id, chosen, w.conditions)
	if remote.VerdictOf(err) == remote.Absent {
		err = u.explain(err)
	}
	a.ETag = etagOf(etag)
	return w.unstored(size, a), w.end(ctx, err)
}

// completedBefore returns the object if it consists of the parts: the answer to an earlier completion may have been lost.
func (h *home) completedBefore(ctx context.Context, r *ais.CompleteRequest, gone error) (*ais.Object, error) {
	at, err := h.cache.connect(ctx, r.Bucket, r.Name)
	if err != nil {
		return nil, err
	}
	o, _, err := at.current(ctx, r.Name)
	if err != nil {
		return nil, err
	}
	var sums []byte
	for _, p := range r.Parts {
		sums = append(sums, p.ETag.Sum[:]...)
	}
	if o == nil || o.Attributes.ETag != (ais.ETag{Sum: md5.Sum(sums), Parts: uint32(len(r.Parts))}) {
		return nil, gone
	}
	w, err := h.beginWrite(ctx, r.Bucket, r.Name, ais.Condition{}) // the earlier one may have ended before it reached a new home
	if err != nil {
		return nil, err
	}
	return w.unstored(o.Size, o.Attributes), w.end(ctx, nil)
}

// Abort implements localstore.Target. A bucket can be removed while its remote is down.
func (h *home) Abort(ctx context.Context, b *ais.Bucket, key string, id ais.WriteID) error {
	u, err := h.upload(ctx, b, key, id)
	if u != nil {
		err = u.explain(u.remote.Abort(ctx, u.name, u.id))
	}
	if err != nil && !h.cache.removing(b) {
		return err
	}
	return h.Target.Abort(ctx, b, key, id)
}
