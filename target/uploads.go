package target

import (
	"cmp"
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume"
)

// CreateUpload opens a multipart upload.
func (t *Target) CreateUpload(ctx context.Context, b *ais.Bucket, name string, a ais.Attributes) (_ *ais.Upload, err error) {
	if err := ais.CheckName(name); err != nil {
		return nil, err
	}
	if err := t.opt.admit(ctx, b, 0); err != nil {
		return nil, err
	}
	defer func() { err = t.opt.explain(ctx, b, &payload{}, err) }()
	if err := t.enter(b.ID); err != nil {
		return nil, err
	}
	defer t.leave(b.ID)
	o, err := t.operate(b, name)
	if err != nil {
		return nil, err
	}
	tx, err := t.latch(ctx, o)
	if err != nil {
		return nil, err
	}
	defer tx.End()
	p, u, err := tx.PrepareUpload(a)
	if err != nil {
		t.drop(o)
		return nil, err
	}
	if err := t.commit(ctx, o, o.lead, p, func() {}); err != nil {
		return nil, err
	}
	return u, nil
}

// PutPart stores one part of an open upload.
func (t *Target) PutPart(ctx context.Context, r *ais.PartRequest) (_ ais.PartInfo, err error) {
	var none ais.PartInfo
	if r.Number < 1 || r.Number > ais.PartsMax {
		return none, ais.NounErrorf(ais.Invalid, ais.NounPart, "part number %d: want 1 to %d", r.Number, ais.PartsMax)
	}
	if r.Size > ais.PartMax {
		return none, ais.NounErrorf(ais.Invalid, ais.NounSize, "part of %d bytes: at most %d", r.Size, int64(ais.PartMax))
	}
	if err := t.opt.admitBody(ctx, r.Bucket, r.Size); err != nil {
		return none, err
	}
	var p payload
	defer func() { err = t.opt.explain(ctx, r.Bucket, &p, err) }()
	if err := t.beginUpload(ctx, r.Bucket.ID); err != nil {
		return none, err
	}
	defer t.endUpload()
	o, err := t.operate(r.Bucket, r.Name)
	if err != nil {
		return none, err
	}
	if err := o.admit(t, r.Size); err != nil {
		return none, err
	}
	o.brief, o.need = true, needUpload(r.Upload)
	for moved := !o.guest; moved; { // where the slot does not lie any more there is no upload either
		if _, err := t.answer(ctx, o); err != nil {
			return none, notDone(err)
		}
		_, err = o.lead.Upload(r.Bucket.ID, r.Name, r.Upload)
		var e error
		if moved, e = t.still(o); e != nil {
			return none, notDone(e)
		}
	}
	if err != nil {
		return none, err
	}
	o.begin = r.Begin
	o.unencrypted = r.Unencrypted
	p, err = t.read(ctx, o, r.Body, r.Size, true)
	if err != nil {
		return none, err
	}
	defer p.release()
	tag, sum, err := r.Seal()
	if err != nil {
		return none, err
	}
	done, forwarded, err := t.store(ctx, o, Received{Upload: r.Upload, Part: r.Number, Attributes: ais.Attributes{ETag: tag, Checksum: sum}}, &p)
	r.Forwarded = forwarded
	return done.Part, err
}

// putPart commits a part whose body is staged.
func (t *Target) putPart(ctx context.Context, o *operation, r *Received, p *payload) (ais.PartInfo, error) {
	o.part = true
	tx, err := t.latch(ctx, o)
	if err != nil {
		return ais.PartInfo{}, err
	}
	defer tx.End()
	o.tx, o.brief, o.need = tx, true, needUpload(r.Upload)
	// The slot may be on another disk or node than when the body began, and the upload may not have followed yet.
	found, err := t.look(ctx, o)
	if err != nil {
		t.drop(o)
		return ais.PartInfo{}, notDone(err)
	}
	pending, info, err := tx.PreparePart(r.Upload, r.Part, p.staged, r.Attributes.ETag, r.Attributes.Checksum)
	if err != nil {
		t.drop(o)
		return ais.PartInfo{}, err
	}
	if found == nil { // else the next part has to look too
		tx.Pass()
	}
	return info, t.commit(ctx, o, o.lead, pending, p.taken)
}

// ListParts gives the parts of an open upload with numbers above after.
func (t *Target) ListParts(ctx context.Context, b *ais.Bucket, name string, id ais.WriteID, after, limit int) (*ais.PartPage, error) {
	o, err := t.operate(b, name)
	if err != nil {
		return nil, err
	}
	o.need = needUpload(id)
	var u *ais.Upload
	var parts []ais.PartInfo
	var more bool
	for moved := true; moved; {
		if _, err := t.answer(ctx, o); err != nil {
			return nil, err
		}
		u, err = o.lead.Upload(b.ID, name, id)
		if err == nil {
			parts, more, err = o.lead.Parts(b.ID, name, id, after, limit)
		}
		var e error
		if moved, e = t.still(o); e != nil {
			return nil, e
		}
	}
	if err != nil {
		return nil, err
	}
	page := &ais.PartPage{Upload: *u, Parts: parts, Truncated: more}
	if n := len(parts); n > 0 {
		page.Next = parts[n-1].Number
	}
	return page, nil
}

// hold takes the latch of a name for a change that depends on what there is of it: all that copies know is here, but for
// what the finding says.
func (t *Target) hold(ctx context.Context, o *operation) (*volume.Tx, *finding, error) {
	tx, err := t.latch(ctx, o)
	if err != nil {
		return nil, nil, err
	}
	o.tx = tx
	found, err := o.lookLocked(ctx, t)
	if err != nil {
		t.drop(o)
		tx.End()
		return nil, nil, notDone(err)
	}
	return tx, found, nil
}

// Abort closes an upload and gives up its parts.
func (t *Target) Abort(ctx context.Context, b *ais.Bucket, name string, id ais.WriteID) error {
	o, err := t.operate(b, name)
	if err != nil {
		return err
	}
	o.need = needUpload(id)
	tx, _, err := t.hold(ctx, o)
	if err != nil {
		return err
	}
	defer tx.End()
	p, err := tx.PrepareAbort(ctx, id)
	if err != nil {
		t.drop(o)
		return err
	}
	return t.commit(ctx, o, o.lead, p, func() {})
}

// Complete joins the parts of an upload into an object: one record, and the parts that it does not
// name die. Completing again gives the same answer, as long as the key has that object.
func (t *Target) Complete(ctx context.Context, r *ais.CompleteRequest) (*ais.Object, error) {
	if err := t.enter(r.Bucket.ID); err != nil {
		return nil, err
	}
	defer t.leave(r.Bucket.ID)
	o, err := t.operate(r.Bucket, r.Name)
	if err != nil {
		return nil, err
	}
	o.need = needUpload(r.Upload)
	tx, found, err := t.hold(ctx, o)
	if err != nil {
		return nil, err
	}
	defer tx.End()
	c, err := tx.BeginCompletion(ctx, r.Upload)
	if err != nil {
		t.drop(o)
		return nil, err
	}
	defer c.End()
	if c.Done != nil {
		t.drop(o)
		return o.repeated(r.Upload, c.Done, found)
	}
	p, err := o.complete(ctx, t, c, r)
	if err != nil {
		t.drop(o)
		return nil, err
	}
	if err := t.commit(ctx, o, o.lead, p, func() {}); err != nil {
		return nil, err
	}
	return p.Object, nil
}

// repeated answers a completion of a closed upload with the object that the closing record describes. That record alone
// does not prove the object: after a failure it can reach the replicas although another write has replaced its COMMIT.
func (o *operation) repeated(id ais.WriteID, made *ais.Object, found *finding) (*ais.Object, error) {
	stored, err := o.tx.Version(made.Version)
	if err != nil {
		return nil, err
	}
	if found.isRemote(made.Version) {
		i, err := found.row(&made.Version)
		if err != nil {
			return nil, err
		}
		stored = found.rows[i].object
	}
	if stored == nil || stored.DeleteMarker || stored.Attributes.ETag != made.Attributes.ETag {
		return nil, ais.NounErrorf(ais.NotFound, ais.NounUpload, "upload %s is closed, and %q has been replaced or deleted", id, o.name)
	}
	return made, nil
}

// complete forms the record of a completion.
func (o *operation) complete(ctx context.Context, t *Target, c *volume.Completion, r *ais.CompleteRequest) (*volume.Pending, error) {
	infos, parts, err := c.Choose(r.Parts)
	if err != nil {
		return nil, err
	}
	attributes, err := r.Seal(c.Upload.Attributes, infos)
	if err != nil {
		return nil, err
	}
	return o.prepare(ctx, t, &r.Condition, volume.Entry{Attributes: attributes, ModifiedUnix: cmp.Or(r.ModifiedUnix, t.opt.Latest().UnixMilli()),
		Parts: parts, Upload: r.Upload, Saved: c.Saved(parts)})
}
