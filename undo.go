package ais

import (
	"maps"
	"strconv"
	"time"
)

// The properties of a bucket with undo. Each is a decimal number of milliseconds.
const (
	PropertyUndo        = "undo"         // how long a version is kept after it was overwritten or deleted
	PropertyUndoSince   = "undo.since"   // when undo was turned on
	PropertyUndoHorizon = "undo.horizon" // Bucket.UndoHorizon at the last change of the setting
)

// NounRetained marks the refusal to delete a version that undo or a snapshot keeps.
const NounRetained Noun = "retained"

func (b *Bucket) milliseconds(property string) int64 {
	text := b.Properties[property]
	if text == "" {
		return 0
	}
	n, _ := strconv.ParseInt(text, 10, 64) // WithUndo has written it
	return n
}

// Undo returns for how long the bucket keeps what is overwritten or deleted, or 0.
func (b *Bucket) Undo() time.Duration {
	return time.Duration(b.milliseconds(PropertyUndo)) * time.Millisecond
}

// Retains reports whether the bucket has undo or snapshots.
func (b *Bucket) Retains() bool { return len(b.Snapshots) > 0 || b.Undo() > 0 }

// UndoEnd returns until when undo keeps a version that was replaced at a time, in Unix milliseconds. The versions from
// before undo was turned on get the whole period.
func (b *Bucket) UndoEnd(replacedUnix int64) time.Time {
	return time.UnixMilli(max(replacedUnix, b.milliseconds(PropertyUndoSince))).Add(b.Undo())
}

// UndoHorizon returns the earliest time to which the bucket can return. Versions of earlier times may have been freed.
func (b *Bucket) UndoHorizon(now time.Time) time.Time {
	horizon := b.milliseconds(PropertyUndoHorizon)
	if b.Undo() > 0 && !now.Before(b.UndoEnd(0)) {
		horizon = max(horizon, now.Add(-b.Undo()).UnixMilli())
	}
	return time.UnixMilli(horizon)
}

// WithUndo returns a copy of the bucket with another period of undo. Any period but 0 enables versioning.
func (b *Bucket) WithUndo(period time.Duration, now time.Time) Bucket {
	next := *b
	if period == b.Undo() {
		return next
	}
	next.Properties = map[string]string{}
	maps.Copy(next.Properties, b.Properties)
	set := func(property string, n int64) { next.Properties[property] = strconv.FormatInt(n, 10) }
	if b.Versioning == VersioningOff {
		set(PropertyUndoHorizon, now.UnixMilli())
	} else {
		set(PropertyUndoHorizon, b.UndoHorizon(now).UnixMilli())
	}
	if period == 0 {
		delete(next.Properties, PropertyUndo)
		delete(next.Properties, PropertyUndoSince)
		return next
	}
	if b.Undo() == 0 {
		set(PropertyUndoSince, now.UnixMilli())
	}
	set(PropertyUndo, period.Milliseconds())
	next.Versioning = VersioningEnabled
	return next
}
