package importbucket

import (
	"context"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/xact/job"
)

var step = rpc.Method[order, result]{Path: "/import/step"}

func (n Needs) routes(env *job.Env) []rpc.Route {
	return []rpc.Route{step.Handle(func(ctx context.Context, _ ais.NodeID, o order) (done result, err error) {
		if err := env.Reach(ctx, ais.ControlIndex(o.Index)); err != nil {
			return done, err
		}
		err = env.Under(ctx, job.Pass{Job: o.Job, Token: o.Token}, func(ctx context.Context) error {
			h, err := n.newHome(ctx, env, o)
			if err == nil {
				done.Stored, err = h.do(ctx)
			}
			if err != nil && ctx.Err() != nil {
				return ais.Errorf(ais.Canceled, "%w", context.Cause(ctx))
			}
			return err
		})
		return done, err
	})}
}

// home carries out one order.
type home struct {
	object
	order  order
	job    *control.Xaction
	bucket *ais.Bucket
}

func (n Needs) newHome(ctx context.Context, env *job.Env, o order) (*home, error) {
	x, ok := env.State.View().Xaction(o.Job)
	if !ok {
		return nil, job.Refuse(ais.NotFound, "job %s does not exist", o.Job)
	}
	at, err := sourceOf(x)
	if err != nil {
		return nil, err
	}
	h := &home{order: o, job: x}
	h.object = object{source: &source{Needs: n, env: env, at: at, versioned: o.Versioned, locks: o.Locks, noTags: o.NoTags, noLocks: o.NoLocks},
		key: o.Key, version: o.Source}
	if h.bucket, err = env.Bucket(x.Scope.Bucket); err != nil {
		return nil, err
	}
	if h.bucket.Properties[ais.PropertyImport] != at.String() || o.Versioned && h.bucket.Versioning != ais.VersioningEnabled {
		return nil, ais.NounErrorf(ais.Precondition, ais.NounBucket, "bucket %q was changed during the import", h.bucket.Name)
	}
	h.remote, err = h.connect(ctx)
	return h, err
}

func (h *home) do(ctx context.Context) (*stored, error) {
	switch o := &h.order; {
	case o.Action == actionCopy && h.Marker:
		return h.addMarker(ctx)
	case o.Action == actionCopy:
		added, err := h.copy(ctx)
		if err != nil {
			return nil, err
		}
		return &stored{Version: added.Version[:], Modified: h.Modified}, nil
	case o.Action == actionRefresh && o.Local != nil:
		return nil, h.refresh(ctx)
	case o.Action == actionRemove && o.Local != nil:
		return nil, h.remove(ctx)
	case o.Action == actionDiscard:
		return nil, h.discard(ctx)
	}
	return nil, job.Refuse(ais.Invalid, "malformed import order %q", h.order.Action)
}

// onTop is the condition under which a version is added: the key is still as the runner saw it.
func (h *home) onTop() ais.Condition {
	if l := h.order.Local; l != nil {
		return ais.Condition{IfNewest: &ais.Newest{Version: l.id(), ModifiedUnix: l.Modified}}
	}
	return ais.Condition{IfNewest: &ais.Newest{Absent: true}}
}

func (h *home) addMarker(ctx context.Context) (*stored, error) {
	if err := h.Rules.AllowImport(ctx, h.job, h.bucket, h.key, nil, nil); err != nil {
		return nil, err
	}
	done, err := h.Store.Delete(ctx, &ais.DeleteRequest{Bucket: h.bucket, Name: h.key, Condition: h.onTop(), ModifiedUnix: h.Modified})
	return &stored{Version: done.Version[:], Modified: h.Modified}, err
}

// refresh copies the tags and lock of a version that is already here. It asks the source only if the listing differs or lacks them.
func (h *home) refresh(ctx context.Context) error {
	id := h.order.Local.id()
	local, err := h.Store.Stat(ctx, h.bucket, h.key, &id)
	if err != nil {
		return err
	}
	have := detailsOf(&local.Attributes).fingerprint()
	if have == h.Details {
		return nil
	}
	info, err := h.remote.Stat(ctx, h.key, h.pinned())
	if err != nil {
		return listedError(err)
	}
	want, err := h.details(ctx, info.Header)
	if err != nil {
		return err
	}
	if h.noTags {
		want.tags = local.Attributes.Tags
	}
	if h.noLocks && want.retention.Mode == ais.RetentionNone {
		want.retention = local.Attributes.Retention
	}
	if h.noLocks && want.hold == ais.LegalHoldNone {
		want.hold = local.Attributes.LegalHold
	}
	if want.fingerprint() == have {
		return nil
	}
	want.apply(&local.Attributes)
	if err := h.Rules.AllowImport(ctx, h.job, h.bucket, h.key, &id, &local.Attributes); err != nil {
		return err
	}
	_, err = h.Store.Amend(ctx, &ais.AmendRequest{Bucket: h.bucket, Name: h.key, Version: &id, Change: func(o *ais.Object) (ais.Attributes, error) {
		a := o.Attributes
		if !mark(a.Imported).valid(h.at, h.key, o.ModifiedUnix) {
			return a, ais.Errorf(ais.Exists, "its tags or lock differ, and it was not imported from this source")
		}
		err := a.Retention.CheckChange(want.retention, time.Now().Unix(), true)
		want.apply(&a)
		return a, err
	}})
	return err
}

// remove deletes a version. The source has deleted it, so a governance retention is bypassed; other locks hold.
func (h *home) remove(ctx context.Context) error {
	id := h.order.Local.id()
	if err := h.Rules.AllowImport(ctx, h.job, h.bucket, h.key, &id, nil); err != nil {
		return err
	}
	r := &ais.DeleteRequest{Bucket: h.bucket, Name: h.key, Version: &id, Bypass: true}
	if id.IsNull() { // the only id that another write can reuse
		r.Condition.IfModifiedTime = h.order.Local.Modified / 1000
	}
	_, err := h.Store.Delete(ctx, r)
	return err
}

func (h *home) discard(ctx context.Context) error {
	var id ais.WriteID
	copy(id[:], h.order.Upload)
	page, err := h.Store.ListParts(ctx, h.bucket, h.key, id, 0, 0)
	if err == nil && len(page.Upload.Attributes.Imported) > 0 {
		err = h.Store.Abort(ctx, h.bucket, h.key, id)
	}
	if ais.IsKind(err, ais.NotFound) {
		return nil
	}
	return err
}
