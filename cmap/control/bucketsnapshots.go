package control

import (
	"slices"

	"github.com/ais/ais"
)

// The kinds of the commands that take and remove the snapshots of a bucket. They do not change its revision, which
// counts the changes of its settings.
const (
	KindBucketFreeze     Kind = "bucket.freeze"
	KindBucketThaw       Kind = "bucket.thaw"
	KindBucketUnsnapshot Kind = "bucket.unsnapshot"
)

// BucketSnapshotsMax bounds the snapshots of one bucket. It is part of apply.
const BucketSnapshotsMax = 1000

type (
	// BucketFreeze makes the writes of a bucket wait. It is refused if the bucket could not get the snapshot.
	BucketFreeze struct {
		ID       ais.BucketID `json:"id"`
		Snapshot string       `json:"snapshot"`
		Node     ais.NodeID   `json:"node"`
		Epoch    ais.Epoch    `json:"epoch"`
	}
	// BucketThaw ends a freeze. If it names a snapshot, the sender has seen all earlier writes end.
	BucketThaw struct {
		ID          ais.BucketID     `json:"id"`
		Freeze      ais.ControlIndex `json:"freeze"`
		Snapshot    string           `json:"snapshot,omitempty"`
		CreatedUnix int64            `json:"created,omitempty"` // milliseconds
	}
	// BucketUnsnapshot removes a snapshot.
	BucketUnsnapshot struct {
		ID       ais.BucketID `json:"id"`
		Snapshot string       `json:"snapshot"`
	}
)

// Kind implements Command.
func (BucketFreeze) Kind() Kind { return KindBucketFreeze }

// Kind implements Command.
func (BucketThaw) Kind() Kind { return KindBucketThaw }

// Kind implements Command.
func (BucketUnsnapshot) Kind() Kind { return KindBucketUnsnapshot }

func (BucketFreeze) check() error     { return nil }
func (BucketThaw) check() error       { return nil }
func (BucketUnsnapshot) check() error { return nil }

func (c BucketFreeze) apply(next *View, at ais.ControlIndex) (Result, error) {
	return changeKeepingRevision(next, c.ID, func(b *ais.Bucket) error {
		trial := *b
		if err := addSnapshot(next, &trial, c.Snapshot, 0); err != nil {
			return err
		}
		if b.Freeze != nil {
			return ais.NounErrorf(ais.Unavailable, ais.NounSnapshot, "another snapshot of bucket %q is being taken", b.Name)
		}
		b.Freeze = &ais.Freeze{Index: at, Node: c.Node, Epoch: c.Epoch}
		return nil
	})
}

func (c BucketThaw) apply(next *View, _ ais.ControlIndex) (Result, error) {
	return changeKeepingRevision(next, c.ID, func(b *ais.Bucket) error {
		if b.Freeze == nil || b.Freeze.Index != c.Freeze {
			return ais.NounErrorf(ais.Unavailable, ais.NounSnapshot, "the snapshot of bucket %q was interrupted: try again", b.Name)
		}
		b.Freeze = nil
		if c.Snapshot == "" {
			return nil
		}
		return addSnapshot(next, b, c.Snapshot, c.CreatedUnix)
	})
}

func (c BucketUnsnapshot) apply(next *View, at ais.ControlIndex) (Result, error) {
	return changeKeepingRevision(next, c.ID, func(b *ais.Bucket) error {
		removed, err := b.Snapshot(c.Snapshot)
		if err != nil {
			return err
		}
		if x := next.Rollback(b.ID); x != nil && x.Parameters[RollbackSnapshot] == c.Snapshot {
			return ais.NounErrorf(ais.Precondition, ais.NounSnapshot, "job %s is rolling bucket %q back to snapshot %q", x.ID, b.Name, c.Snapshot)
		}
		b.Snapshots = slices.DeleteFunc(slices.Clone(b.Snapshots), func(s ais.Snapshot) bool { return s == removed })
		b.Unsnapshotted = at
		return nil
	})
}

// changeKeepingRevision replaces a bucket by a changed copy with the same revision.
func changeKeepingRevision(next *View, id ais.BucketID, change func(*ais.Bucket) error) (Result, error) {
	old, ok := next.BucketByID(id)
	if !ok || isHidden(old.Name) {
		return Result{}, ais.NounErrorf(ais.NotFound, ais.NounBucket, "bucket with id %d does not exist", id)
	}
	b := *old
	if err := change(&b); err != nil {
		return Result{}, err
	}
	return next.put(&b, b.Revision), nil
}

// addSnapshot gives b a snapshot at a new cut.
func addSnapshot(v *View, b *ais.Bucket, name string, createdUnix int64) error {
	if err := ais.CheckSnapshotName(b.Name, name); err != nil {
		return err
	}
	if _, err := b.Snapshot(name); err == nil {
		return ais.NounErrorf(ais.Exists, ais.NounSnapshot, "bucket %q already has a snapshot %q", b.Name, name)
	}
	if len(b.Snapshots) >= BucketSnapshotsMax {
		return ais.NounErrorf(ais.Invalid, ais.NounSnapshot, "bucket %q has reached its limit of %d snapshots", b.Name, BucketSnapshotsMax)
	}
	if err := checkVisible(v, b, name); err != nil {
		return err
	}
	if err := addCut(v, b); err != nil {
		return err
	}
	b.Snapshots = append(slices.Clone(b.Snapshots), ais.Snapshot{Name: name, Cut: b.Cut, CreatedUnix: createdUnix})
	return checkRetaining(v, b)
}

// addCut gives b a cut above all its versions.
func addCut(v *View, b *ais.Bucket) error {
	cut := ais.Cut{Generation: v.nodes.Generation(), Map: v.nodes.Version(), Number: 1}
	if cut.Generation == b.Cut.Generation && cut.Map == b.Cut.Map {
		cut.Number = b.Cut.Number + 1
	}
	switch {
	case b.Deleting:
		return deletingError(b)
	case cut.Number > ais.CutsMax:
		return ais.NounErrorf(ais.Invalid, ais.NounSnapshot, "bucket %q has had too many snapshots under one cluster map: restart a node", b.Name)
	}
	b.Cut = cut
	return nil
}

// checkRetaining refuses the settings under which undo, snapshots or a running rollback could lose their versions. It is
// part of apply.
func checkRetaining(v *View, b *ais.Bucket) error {
	switch {
	case b.Retains():
		return checkHistory(b, "undo and snapshots")
	case v.Rollback(b.ID) != nil:
		return checkHistory(b, "running rollbacks")
	}
	return nil
}

// checkHistory refuses the settings under which the past of a bucket can change.
func checkHistory(b *ais.Bucket, features string) error {
	refuse := func(why string) error {
		return ais.NounErrorf(ais.Invalid, ais.NounRetained, "bucket %q: %s %s", b.Name, features, why)
	}
	switch {
	case b.Cached():
		return refuse("cannot be combined with a backend, because a cached bucket holds only disposable copies")
	case b.Paired():
		return refuse("cannot be combined with replicating versions, because another site can add and delete past ones")
	case b.Properties[ais.PropertyImport] != "":
		return refuse("cannot be combined with an unfinished import, because it adds and deletes past versions")
	case b.Versioning != ais.VersioningEnabled:
		return refuse("need versioning=enabled")
	}
	return nil
}

// Readable finds a bucket by name, or else a snapshot by a name that ais.SplitSnapshotName takes. The result for a
// snapshot is a copy of its bucket in which At is set.
func (v *View) Readable(name string) (*ais.Bucket, bool) {
	if b, ok := v.Bucket(name); ok {
		return b, true
	}
	bucket, snapshot, _ := ais.SplitSnapshotName(name)
	source, ok := v.Bucket(bucket)
	if !ok {
		return nil, false
	}
	at, err := source.Snapshot(snapshot)
	if err != nil {
		return nil, false
	}
	b := *source
	b.At = &at
	return &b, true
}
