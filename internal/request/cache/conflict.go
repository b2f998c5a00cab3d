package cache

import (
	"context"
	"crypto/md5"
	"fmt"
	"net/http"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/redundancy/local"
	"github.com/ais/ais/internal/storage/space"
)

// A client may delete or overwrite an object because it has read an outdated copy. So the local object of a key is also the
// record of what was served without asking the remote. That record ends only when the remote confirms it after its last read.
//
//	copy ─ retire ─► placeholder ─ compare ─┬─► nothing      the remote has that content, or no object
//	                                        └─► conflict     later copies inherit it

// content identifies the bytes of an object.
type content [md5.Size]byte

func contentOf(o *ais.Object) content {
	return md5.Sum(fmt.Append(nil, o.Attributes.ETag, " ", o.Size))
}

func isPlaceholder(o *ais.Object) bool { return ais.IsCachePlaceholder(o.Attributes.StorageClass) }

// served returns what reads of a key may have got without a request to the remote. The zero content matches no object.
// record may be nil.
func served(record *ais.Object) (c content, anything bool) {
	if record == nil {
		return c, false
	}
	switch m, marked := markOf(record); {
	case isPlaceholder(record):
		return record.Attributes.ETag.Sum, true
	case m.conflict:
		return c, true
	default:
		return contentOf(record), !marked || m.source != 0
	}
}

// conflicts reports whether a read may have missed the object that the remote has now. Either argument may be nil.
func conflicts(record, now *ais.Object) bool {
	c, anything := served(record)
	return anything && now != nil && c != contentOf(now)
}

func conflictError(b *ais.Bucket) error {
	return ais.Errorf(ais.Invalid, "the object was left unchanged: the backend may have newer content than a client has read from the cache; "+
		"read it again and send its ETag in If-Match, or ask an operator to run 'ais start evict %s --forget' for this key", b.Name)
}

// records reads and ends the records of this home's keys. A change fails with Precondition if the key was written since its lookup.
type records struct{ target local.Target }

// lookup returns the copy or the placeholder of a key, or nil.
func (r records) lookup(ctx context.Context, b *ais.Bucket, key string) (*ais.Object, error) {
	switch o, err := r.target.Stat(ctx, b, key, nil); {
	case ais.IsKind(err, ais.Corrupt): // it may have had any content
		return &ais.Object{Name: key, Attributes: ais.Attributes{Imported: mark{conflict: true}.encode()}}, nil
	case ais.IsKind(err, ais.NotFound) && ais.NounOf(err) != ais.NounBucket:
		return nil, nil
	default:
		return o, err
	}
}

// retire stops all replicas from serving a copy. It returns the placeholder, or nil if none is needed. record may be nil.
func (r records) retire(ctx context.Context, b *ais.Bucket, record *ais.Object) (*ais.Object, error) {
	switch c, anything := served(record); {
	case record == nil || isPlaceholder(record):
		return record, nil
	case anything:
		return r.replace(ctx, b, record, c)
	}
	return nil, r.remove(ctx, b, record)
}

// drop retires a copy and compares it with the remote. It returns the placeholder of a conflict, or nil. An object with the
// ETag written is no conflict: the cluster has just written it, and has not acknowledged that yet.
func (r records) drop(ctx context.Context, at *backend, record *ais.Object, written string) (*ais.Object, error) {
	left, err := r.retire(ctx, at.bucket, record)
	if left == nil || err != nil {
		return nil, err
	}
	switch now, _, err := at.current(ctx, left.Name); {
	case err != nil:
		return nil, err
	case !conflicts(left, now) || now.Attributes.ETag.String() == written:
		return nil, r.remove(ctx, at.bucket, left)
	case left.Attributes.StorageClass == ais.ClassCacheConflict:
		return left, nil
	}
	return r.replace(ctx, at.bucket, left, content{})
}

// replace writes a placeholder. It has the priority of a delete, because it makes room too.
func (r records) replace(ctx context.Context, b *ais.Bucket, record *ais.Object, c content) (*ais.Object, error) {
	a := ais.Attributes{ETag: ais.ETag{Sum: c, Parts: 1}, StorageClass: ais.ClassCacheEvicted, Imported: mark{}.encode()}
	if c == (content{}) {
		a.StorageClass = ais.ClassCacheConflict
	}
	o, err := r.target.Put(space.Raise(ctx, space.System), &ais.PutRequest{Bucket: b, Name: record.Name, Body: http.NoBody,
		Condition: ais.Condition{IfMatchAny: true, IfNotAfter: record.Modified}, Seal: func() (ais.Attributes, error) { return a, nil }})
	if ais.IsKind(err, ais.NotFound) && ais.NounOf(err) == ais.NounObject {
		return nil, nil // another request has ended the record
	}
	return o, err
}

func (r records) remove(ctx context.Context, b *ais.Bucket, record *ais.Object) error {
	_, err := r.target.Delete(ctx, &ais.DeleteRequest{Bucket: b, Name: record.Name, CopyOnly: true, Condition: ais.Condition{IfNotAfter: record.Modified}})
	return err
}

// change calls do with the record of a key, and again if the key was written in between.
func (r records) change(ctx context.Context, b *ais.Bucket, key string, do func(record *ais.Object) error) error {
	for range triesMax {
		record, err := r.lookup(ctx, b, key)
		if record == nil {
			return err
		}
		if err := do(record); !overtaken(err) {
			return err
		}
	}
	return ais.Errorf(ais.Unavailable, "the key keeps changing")
}

func overtaken(err error) bool { return ais.IsKind(err, ais.Precondition) && ais.NounOf(err) == "" }

// copiesOnly is a target whose placeholders do not exist for readers.
type copiesOnly struct{ local.Target }

var errNoCopy = ais.NounErrorf(ais.NotFound, ais.NounObject, "the key has no copy")

func (t copiesOnly) Open(ctx context.Context, b *ais.Bucket, key string, v *ais.VersionID) (ais.ObjectReader, error) {
	r, err := t.Target.Open(ctx, b, key, v)
	if err == nil && isPlaceholder(r.Object()) && b.Cached() {
		_ = r.Close() // nothing was read
		return nil, errNoCopy
	}
	return r, err
}

func (t copiesOnly) Stat(ctx context.Context, b *ais.Bucket, key string, v *ais.VersionID) (*ais.Object, error) {
	o, err := t.Target.Stat(ctx, b, key, v)
	if err == nil && isPlaceholder(o) && b.Cached() {
		return nil, errNoCopy
	}
	return o, err
}
