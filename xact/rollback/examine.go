package rollback

import (
	"context"
	"reflect"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/xact/job"
)

// keysAtOnce is how many keys are worked on together, so that they share disk syncs.
const keysAtOnce = 16

// Opener opens object versions.
type Opener interface {
	Open(ctx context.Context, b *ais.Bucket, key string, v *ais.VersionID) (ais.ObjectReader, error)
}

// Starter acts as the identity that the parameters of a job record.
type Starter interface {
	// AllowRestore authorizes a new version with the attributes a and the content of source.
	AllowRestore(ctx context.Context, started map[string]string, b *ais.Bucket, source *ais.Object, a *ais.Attributes) error
	AllowDelete(ctx context.Context, started map[string]string, b *ais.Bucket, key string) error
}

var errOvertaken = ais.Errorf(ais.Precondition, "it was changed after the rollback began")

// writer changes a key. With a nil source it adds a delete marker.
type writer func(ctx context.Context, h *keyHistory, source ais.ObjectReader) error

// examiner decides what becomes of the keys that differ. A job and its preview differ only in write.
type examiner struct {
	objects Opener
	starter Starter
	started map[string]string
	bucket  *ais.Bucket
	write   writer
	found   func(size int64) // is told of a key that has got its wanted content since the start; may be nil
}

// Change is what a rollback does to one key.
type Change struct {
	Key     string
	Version *ais.ListEntry // the version to restore; nil if the key is deleted
	Skipped error          // why it cannot be done
}

// visitAll returns the keys that it has changed or skipped. After an error that is not about one key it returns none,
// because all are visited again. t may be nil.
func (x *examiner) visitAll(ctx context.Context, keys []keyHistory, t *job.Task) (changes []Change, _ error) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	visited := flow.Map(len(keys), keysAtOnce, func(i int) *Change {
		if ctx.Err() != nil {
			return nil
		}
		defer t.Pulse()
		h := &keys[i]
		changed, err := x.visit(ctx, h)
		switch {
		case job.General(err):
			cancel(err)
		case isObject(h.wanted) && (changed || err != nil):
			return &Change{Key: h.key, Version: h.wanted, Skipped: err}
		case changed || err != nil:
			return &Change{Key: h.key, Skipped: err}
		}
		return nil
	})
	if ctx.Err() != nil {
		return nil, context.Cause(ctx)
	}
	for _, c := range visited {
		if c != nil {
			changes = append(changes, *c)
		}
	}
	return changes, nil
}

// visit returns a key to its wanted version. changed is false if it had that content already, and after an error.
func (x *examiner) visit(ctx context.Context, h *keyHistory) (changed bool, err error) {
	if isObject(h.wanted) {
		return x.restore(ctx, h)
	}
	if !isObject(h.newest) {
		return false, nil
	}
	if h.overtaken() {
		return false, errOvertaken
	}
	if err := x.starter.AllowDelete(ctx, x.started, x.bucket, h.key); err != nil {
		return false, err
	}
	err = x.write(ctx, h, nil)
	return err == nil, err
}

func (x *examiner) restore(ctx context.Context, h *keyHistory) (changed bool, err error) {
	source, err := x.objects.Open(ctx, x.bucket, h.key, &h.wanted.Version)
	if err != nil {
		return false, err
	}
	defer func() { _ = source.Close() }() // it was only read
	o := source.Object()
	equal, err := x.isCurrent(ctx, h, o)
	if equal && h.overtaken() && x.found != nil {
		x.found(o.Size)
	}
	if equal || err != nil {
		return false, err
	}
	if h.overtaken() {
		return false, errOvertaken
	}
	if err := x.starter.AllowRestore(ctx, x.started, x.bucket, o, new(restored(o))); err != nil {
		return false, err
	}
	if err := o.CheckContent(); err != nil {
		return false, err
	}
	err = x.write(ctx, h, source)
	return err == nil, err
}

// isCurrent reports whether the newest version of a key is a copy of o. An ETag does not tell: a copy onto the same key
// keeps it, and can change the metadata and the encryption.
func (x *examiner) isCurrent(ctx context.Context, h *keyHistory, o *ais.Object) (bool, error) {
	if !isObject(h.newest) || h.newest.Size != h.wanted.Size || h.newest.ETag != h.wanted.ETag {
		return false, nil
	}
	current, err := x.objects.Open(ctx, x.bucket, h.key, &h.newest.Version)
	if job.General(err) {
		return false, err
	}
	if err != nil {
		return false, nil //nolint:nilerr // a damaged version is replaced
	}
	equal := reflect.DeepEqual(restored(current.Object()), restored(o))
	return equal, current.Close()
}

// restored returns the attributes that a copy of a version takes over. Its locks and its origin stay with the version.
func restored(o *ais.Object) ais.Attributes {
	a := o.Attributes.Unarchived()
	a.Retention = ais.Retention{}
	a.LegalHold = ais.LegalHoldNone
	a.Imported = nil
	a.Lineage = ""
	return a
}
