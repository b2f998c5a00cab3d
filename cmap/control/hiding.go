package control

import "github.com/ais/ais"

// S3 clients read a snapshot as the bucket BUCKET--NAME. From levelVisibleSnapshots on, no command gives that name to
// both a bucket and a snapshot. The checks are part of apply.

// SnapshotHidden reports whether S3 clients cannot read a snapshot, which an earlier release allowed.
func SnapshotHidden(v *View, b *ais.Bucket, snapshot string) bool {
	name := b.Name + ais.SnapshotSeparator + snapshot
	other, taken := v.Bucket(name)
	return taken && other.ID != b.ID || ais.CheckBucketName(name) != nil
}

// checkNewName refuses the name that b is about to get, if it hides a snapshot of another bucket or one of b.
func checkNewName(v *View, b *ais.Bucket) error {
	if v.level < levelVisibleSnapshots || isHidden(b.Name) {
		return nil
	}
	if found, ok := v.Readable(b.Name); ok && found.At != nil && found.ID != b.ID {
		return ais.NounErrorf(ais.Exists, ais.NounBucket, "the name %q belongs to snapshot %s", b.Name, found.RequestName())
	}
	for _, s := range b.Snapshots {
		if err := checkVisible(v, b, s.Name); err != nil {
			return err
		}
	}
	return nil
}

// checkVisible refuses a snapshot that would be hidden.
func checkVisible(v *View, b *ais.Bucket, snapshot string) error {
	if v.level < levelVisibleSnapshots || !SnapshotHidden(v, b, snapshot) {
		return nil
	}
	if err := ais.CheckSnapshotName(b.Name, snapshot); err != nil {
		return err
	}
	return ais.NounErrorf(ais.Exists, ais.NounSnapshot, "bucket %q would hide snapshot %s@%s from S3 clients: rename that bucket, or choose another name",
		b.Name+ais.SnapshotSeparator+snapshot, b.Name, snapshot)
}
