package control

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/notify"
)

// A bucket with undo outlasts its removal under the name removed:NAME:ID, which View.Bucket does not find. Whatever
// protects or counts data goes by ids, and treats it like any other bucket.
//
//	live ── remove ──► removed ── erase ──► erased ── a remove-bucket job ──► gone
//	  ▲                   │
//	  └───── restore ─────┘
const (
	removedBucketPrefix = "removed:"
	propertyRemoved     = "undo.removed" // when, in Unix milliseconds
)

// The kinds of the commands for removed buckets.
const (
	KindBucketRemove  Kind = "bucket.remove"
	KindBucketRestore Kind = "bucket.restore"
	KindBucketErase   Kind = "bucket.erase"
)

type (
	// BucketRemove hides a bucket and frees its name. It may follow BucketDelete in place of BucketDeleted.
	BucketRemove struct {
		ID       ais.BucketID     `json:"id"`
		Revision ais.ControlIndex `json:"revision"`
		TimeUnix int64            `json:"time"` // milliseconds
	}
	// BucketRestore gives a removed bucket a name again, and its versions a whole period of undo.
	BucketRestore struct {
		ID       ais.BucketID     `json:"id"`
		Revision ais.ControlIndex `json:"revision"`
		Name     string           `json:"name"`
		TimeUnix int64            `json:"time"` // milliseconds
	}
	// BucketErase ends the undo and the snapshots of a removed bucket, which cannot be restored afterwards.
	BucketErase struct {
		ID       ais.BucketID     `json:"id"`
		Revision ais.ControlIndex `json:"revision"`
	}
)

// OutlastsRemoval reports whether removing a bucket only hides it. Nobody may hide locked versions, so a bucket with
// object lock has to be empty. It is part of apply.
func OutlastsRemoval(b *ais.Bucket) bool {
	_, locks := b.ObjectLock()
	return b.Undo() > 0 && !locks
}

// IsRemoved reports whether a bucket was removed, and may be erased.
func IsRemoved(b *ais.Bucket) bool { return strings.HasPrefix(b.Name, removedBucketPrefix) }

// IsRestorable reports whether a bucket was removed, and is not erased. It takes no writes.
func IsRestorable(b *ais.Bucket) bool { return IsRemoved(b) && b.Undo() > 0 }

// IsErased reports whether a removed bucket only waits for its data to be deleted.
func IsErased(b *ais.Bucket) bool { return IsRemoved(b) && b.Undo() == 0 }

// isHidden reports whether no request can name a bucket.
func isHidden(name string) bool {
	return IsDeviceBucket(name) || strings.HasPrefix(name, removedBucketPrefix)
}

// FormerName returns the name that a removed bucket had.
func FormerName(b *ais.Bucket) string {
	name, _, _ := strings.Cut(strings.TrimPrefix(b.Name, removedBucketPrefix), ":")
	return name
}

// RemovedAt returns when a bucket was removed.
func RemovedAt(b *ais.Bucket) time.Time {
	unix, _ := strconv.ParseInt(b.Properties[propertyRemoved], 10, 64) // BucketRemove has written it
	return time.UnixMilli(unix)
}

// RestorableUntil returns when a removed bucket is to be erased.
func RestorableUntil(b *ais.Bucket) time.Time { return RemovedAt(b).Add(b.Undo()) }

// RemovedBuckets returns the removed buckets. The slice belongs to the state.
func RemovedBuckets(v *View) []*ais.Bucket {
	first, _ := searchName(v.byName, removedBucketPrefix)
	end, _ := searchName(v.byName, removedBucketPrefix+"\xff")
	return v.byName[first:end:end]
}

// Kind implements Command.
func (BucketRemove) Kind() Kind { return KindBucketRemove }

// Kind implements Command.
func (BucketRestore) Kind() Kind { return KindBucketRestore }

// Kind implements Command.
func (BucketErase) Kind() Kind { return KindBucketErase }

func (BucketRemove) check() error    { return nil }
func (c BucketRestore) check() error { return ais.CheckBucketName(c.Name) }
func (BucketErase) check() error     { return nil }

func (c BucketRemove) apply(next *View, at ais.ControlIndex) (Result, error) {
	old, err := next.beingDeleted(c.ID, c.Revision)
	if err != nil {
		old, err = next.seen(c.ID, c.Revision)
	}
	if err != nil {
		return Result{}, err
	}
	if !OutlastsRemoval(old) || IsRemoved(old) {
		return Result{}, ais.NounErrorf(ais.Precondition, ais.NounBucket, "bucket %q cannot be kept after a removal", old.Name)
	}
	b := *old
	b.Name = fmt.Sprintf("%s%s:%d", removedBucketPrefix, old.Name, uint64(old.ID))
	b.Deleting = false
	b.Freeze = nil
	b.Properties = maps.Clone(old.Properties)
	b.Properties[propertyRemoved] = strconv.FormatInt(c.TimeUnix, 10)
	if err := moveName(next, old, &b); err != nil {
		return Result{}, err
	}
	next.endDeletion(b.ID)
	next.setReplication(b.ID, nil)
	return next.put(&b, at), nil
}

func (c BucketRestore) apply(next *View, at ais.ControlIndex) (Result, error) {
	old, err := restorable(next, c.ID, c.Revision)
	if err != nil {
		return Result{}, err
	}
	paused := old.WithUndo(0, RemovedAt(old)) // nothing was freed since
	b := paused.WithUndo(old.Undo(), time.UnixMilli(c.TimeUnix))
	b.Name = c.Name
	delete(b.Properties, propertyRemoved)
	if err := moveName(next, old, &b); err != nil {
		return Result{}, err
	}
	next.noteReplication(&ais.Bucket{}, &b, at)
	return next.put(&b, at), nil
}

func (c BucketErase) apply(next *View, at ais.ControlIndex) (Result, error) {
	old, err := restorable(next, c.ID, c.Revision)
	if err != nil {
		return Result{}, err
	}
	b := old.WithUndo(0, RemovedAt(old))
	b.Snapshots = nil
	delete(b.Properties, notify.Property) // for its clients, the objects went with the bucket
	return next.put(&b, at), nil
}

// restorable finds a removed bucket for a command that saw it at a revision.
func restorable(v *View, id ais.BucketID, revision ais.ControlIndex) (*ais.Bucket, error) {
	b, err := v.seen(id, revision)
	if err == nil && !IsRestorable(b) {
		return nil, ais.NounErrorf(ais.Precondition, ais.NounBucket, "bucket %q is not removed, or is erased already", FormerName(b))
	}
	return b, err
}

// moveName files b, the new state of old, under its new name.
func moveName(v *View, old, b *ais.Bucket) error {
	i, found := searchName(v.byName, b.Name)
	if found {
		return existsError(v.byName[i])
	}
	if err := checkNewName(v, b); err != nil {
		return err
	}
	inheritQuota(v, b)
	v.byName = slices.Insert(slices.Clone(v.byName), i, b)
	v.byName = slices.DeleteFunc(v.byName, func(x *ais.Bucket) bool { return x == old })
	return nil
}

// CheckRemovable refuses to remove a bucket whose snapshots would be lost at once. It is part of apply.
func CheckRemovable(b *ais.Bucket) error {
	if len(b.Snapshots) > 0 && !OutlastsRemoval(b) {
		return ais.NounErrorf(ais.Exists, ais.NounRetained, "bucket %q has snapshots: remove them first; 'ais bucket snapshots %s' lists them", b.Name, b.Name)
	}
	return nil
}
