package target

import (
	"cmp"
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume"
)

// Amend changes the attributes of one version, and nothing else of it, unless it releases or stages the content.
func (t *Target) Amend(ctx context.Context, r *ais.AmendRequest) (*ais.Object, error) {
	if err := ais.CheckName(r.Name); err != nil {
		return nil, err
	}
	o, err := t.operate(r.Bucket, r.Name)
	if err != nil {
		return nil, err
	}
	var content refill
	if r.Content != nil {
		if err := t.beginUpload(ctx, r.Bucket.ID); err != nil {
			return nil, err
		}
		defer t.endUpload()
		defer content.release()
		if err := content.receive(ctx, t, o, r); err != nil {
			return nil, err
		}
	}
	if err := t.enter(r.Bucket.ID); err != nil {
		return nil, err
	}
	defer t.leave(r.Bucket.ID)
	o.need = needVersion(r.Version)
	tx, found, err := t.hold(ctx, o)
	if err != nil {
		return nil, err
	}
	defer tx.End()
	if err := t.fetchVersion(ctx, o, found, r.Version); err != nil {
		t.drop(o)
		return nil, err
	}
	if found != nil {
		r = found.withLatest(r)
	}
	var p *volume.Pending
	if r.Content != nil {
		p, err = content.prepare(tx, r)
	} else {
		p, err = tx.PrepareAmend(r.Version, r.Change)
	}
	if err != nil {
		t.drop(o)
		return nil, err
	}
	if err := t.commit(ctx, o, o.lead, p, content.taken); err != nil {
		return nil, err
	}
	return p.Object, nil
}

// withLatest returns a request whose Change learns from the finding whether a version is the latest. The store here may
// lack the newer ones.
func (f *finding) withLatest(r *ais.AmendRequest) *ais.AmendRequest {
	informed := *r
	informed.Change = func(o *ais.Object) (ais.Attributes, error) {
		o.Latest = o.Version == f.rows[0].item.Version
		return r.Change(o)
	}
	return &informed
}

// fetchVersion brings a version here whose bytes a look has left elsewhere: the record that names them must be able to
// lie beside them.
func (t *Target) fetchVersion(ctx context.Context, o *operation, found *finding, v *ais.VersionID) error {
	if found == nil {
		return nil
	}
	i, err := found.row(v)
	if err != nil || found.rows[i].record == nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, bringPatience)
	defer cancel()
	_, err = t.neighbors.Pull(ctx, found.rows[i].from, o.s.ID(), []volume.Item{found.rows[i].item}, t.disks.Replicas(o.s.ID(), o.copies), false)
	if err != nil {
		return ais.Errorf(ais.Unavailable, "%q has not been backfilled to this node yet: %w", o.name, err)
	}
	return nil
}

// reuse stores a version that refers to the extents of another. It works on a copy of the operation, which the caller may still need.
func (o operation) reuse(ctx context.Context, t *Target, r *ais.PutRequest) (*ais.Object, error) {
	a, err := r.Reuse.Seal()
	if err == nil {
		err = t.awaitDeletion(ctx, o.bucket.ID, deletionWait, t.enter)
	}
	if err != nil {
		return nil, err
	}
	defer t.leave(o.bucket.ID)
	return t.put(ctx, &o, &r.Condition, volume.Entry{Attributes: a, ModifiedUnix: cmp.Or(r.ModifiedUnix, t.opt.Latest().UnixMilli()), Reuse: r.Reuse.Source}, func() {})
}
