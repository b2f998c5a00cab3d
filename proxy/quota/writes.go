package quota

import (
	"context"
	"io"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/target/localstore"
)

// Enforce returns a target whose writes are subject to quotas. Every write of a client or a job enters its home through it.
func (q *Quotas) Enforce(t localstore.Target) localstore.Target { return &limited{t, q} }

type limited struct {
	localstore.Target
	quotas *Quotas
}

// Put implements localstore.Target.
func (l *limited) Put(ctx context.Context, r *ais.PutRequest) (o *ais.Object, err error) {
	limits := l.quotas.limitsOf(r.Bucket)
	if len(limits) == 0 || r.OverQuota {
		return l.Target.Put(ctx, r)
	}
	w := &write{ctx: ctx, quotas: l.quotas, limits: limits, objects: 1, replaced: l.current(ctx, r.Bucket, r.Name)}
	err = w.run(r.Size, &r.Body, func() (err error) {
		o, err = l.Target.Put(ctx, r)
		return err
	})
	return o, err
}

// CreateUpload implements localstore.Target. It refuses an upload that could not be completed, before any part is sent.
func (l *limited) CreateUpload(ctx context.Context, b *ais.Bucket, key string, a ais.Attributes) (*ais.Upload, error) {
	if limits := l.quotas.limitsOf(b); len(limits) > 0 {
		r, err := l.quotas.admitAll(ctx, limits, growth{bytes: 1, objects: 1}, func() (growth, error) {
			gone, err := l.current(ctx, b, key)()
			return growth{objects: gone.objects}, err // the parts need room beside the object that they replace
		})
		if err != nil {
			return nil, err
		}
		r.end(false)
	}
	return l.Target.CreateUpload(ctx, b, key, a)
}

// PutPart implements localstore.Target.
func (l *limited) PutPart(ctx context.Context, r *ais.PartRequest) (part ais.PartInfo, err error) {
	limits := slices.DeleteFunc(l.quotas.limitsOf(r.Bucket), func(l limit) bool { return l.Bytes == 0 })
	if len(limits) == 0 {
		return l.Target.PutPart(ctx, r)
	}
	w := &write{ctx: ctx, quotas: l.quotas, limits: limits, replaced: func() (growth, error) {
		page, err := l.ListParts(ctx, r.Bucket, r.Name, r.Upload, max(r.Number-1, 0), 1)
		if err != nil || len(page.Parts) == 0 || page.Parts[0].Number != r.Number {
			return growth{}, err
		}
		return growth{bytes: page.Parts[0].Size}, nil
	}}
	err = w.run(r.Size, &r.Body, func() (err error) {
		part, err = l.Target.PutPart(ctx, r)
		return err
	})
	return part, err
}

// Complete implements localstore.Target. The bytes were counted as parts.
func (l *limited) Complete(ctx context.Context, r *ais.CompleteRequest) (*ais.Object, error) {
	limits := slices.DeleteFunc(l.quotas.limitsOf(r.Bucket), func(l limit) bool { return l.Objects == 0 })
	if len(limits) == 0 {
		return l.Target.Complete(ctx, r)
	}
	room, err := l.quotas.admitAll(ctx, limits, growth{objects: 1}, l.current(ctx, r.Bucket, r.Name))
	if err != nil {
		return nil, err
	}
	o, err := l.Target.Complete(ctx, r)
	room.end(mayBeStored(err))
	return o, err
}

// current returns a function that finds what a new version of a key takes the place of.
func (l *limited) current(ctx context.Context, b *ais.Bucket, key string) func() (growth, error) {
	return func() (growth, error) {
		o, err := l.Stat(ctx, b, key, nil)
		switch {
		case ais.IsKind(err, ais.NotFound), ais.IsKind(err, ais.Corrupt), ais.NounOf(err) == ais.NounLost:
			return growth{}, nil // a damaged object can still be overwritten
		case err != nil:
			return growth{}, err
		case o.DeleteMarker:
			return growth{}, nil
		case b.Versioning == ais.VersioningEnabled || !o.Version.IsNull():
			return growth{objects: 1}, nil
		}
		return growth{bytes: o.Size, objects: 1}, nil
	}
}

// mayBeStored reports whether a write that ended with err may have taken effect.
func mayBeStored(err error) bool {
	switch ais.KindOf(err) {
	case ais.Invalid, ais.NotFound, ais.Exists, ais.Denied, ais.Precondition:
		return false
	}
	return ais.NounOf(err) != ais.NounQuota
}

// recheckBytes is how much of a body of unknown size is read between two checks of the quota.
const recheckBytes = 8 << 20

// write is a write with a body. If the size of the body is unknown, it is also the body's reader.
type write struct {
	ctx      context.Context
	quotas   *Quotas
	limits   []limit
	objects  int64
	replaced func() (growth, error)

	room          reservations
	body          io.Reader
	read, checked int64 // bytes
	refused       error
}

// run calls store if the body fits.
func (w *write) run(size int64, body *io.Reader, store func() error) error {
	if err := w.reserve(max(size, 0)); err != nil {
		return err
	}
	if size < 0 {
		w.body, *body = *body, w
	}
	err := store()
	if w.refused != nil {
		return w.refused
	}
	w.room.end(mayBeStored(err))
	return err
}

func (w *write) reserve(bytes int64) (err error) {
	w.room.end(false)
	w.room, err = w.quotas.admitAll(w.ctx, w.limits, growth{min(bytes, ais.ObjectMax), w.objects}, w.replaced)
	w.checked = bytes
	return err
}

// Read fails in place of ending a body that does not fit, so that nothing is stored.
func (w *write) Read(p []byte) (int, error) {
	if w.refused != nil {
		return 0, w.refused
	}
	n, err := w.body.Read(p)
	if w.read += int64(n); w.read-w.checked >= recheckBytes || err == io.EOF && w.read > w.checked {
		if w.refused = w.reserve(w.read); w.refused != nil {
			return 0, w.refused
		}
	}
	return n, err
}
