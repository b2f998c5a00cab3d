package replicate

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/importmark"
	"github.com/ais/ais/xact/remote"
)

// An import gives each version a new id, and paired buckets know a version by its id. A bucket that sent imported
// versions to their source would therefore double them there. Whichever of the two steps comes second is refused.

// CheckImport refuses an import into a bucket that replicates its versions to the source.
func CheckImport(v *control.View, b *ais.Bucket, source remote.Location) error {
	_, current := PeerOf(v, b)
	if current || !b.Paired() || !replicatesToBucketOf(v, b, source) {
		return nil
	}
	return ais.NounErrorf(ais.Precondition, control.NounXaction,
		"bucket %q replicates its versions to %s, which would get the imported ones a second time: instead, %s",
		b.Name, b.ReplicatesTo(), wayBack(b))
}

// checkOrigin refuses a new destination that is paired, and from which the bucket's versions were imported. Obstacle
// covers a destination that is not paired: its versions are its own.
func (n Needs) checkOrigin(ctx context.Context, v *control.View, b *ais.Bucket) error {
	origin, err := remote.ParseLocation(b.Properties[importmark.PropertyImported])
	imported := err == nil && replicatesToBucketOf(v, b, origin)
	if !imported || b.Versioning == ais.VersioningOff || b.Retains() {
		return nil
	}
	d, err := n.destination(ctx, b)
	if err == nil {
		err = d.probe(ctx, b)
	}
	if err != nil || d.HidesKeys() {
		return err
	}
	if theirs, _ := d.link().Status(ctx); !theirs.Paired { // it is zero after an error, which greet judges
		return nil
	}
	return ais.Errorf(ais.Invalid, "bucket %q was imported from %s, which would get the imported versions a second time "+
		"(use --force if it was emptied after the import): instead, create the bucket again, empty, and %s", b.Name, d.at, wayBack(b))
}

// replicatesToBucketOf reports whether the destination of a bucket is the whole remote bucket in which a location is.
func replicatesToBucketOf(v *control.View, b *ais.Bucket, at remote.Location) bool {
	to, err := remote.ParseLocation(b.ReplicatesTo())
	return err == nil && to.Prefix == "" && to.Bucket == at.Bucket && urlOf(v, to) == urlOf(v, at)
}

// wayBack tells an operator how the destination of a bucket refills it.
func wayBack(b *ais.Bucket) string {
	to, _ := remote.ParseLocation(b.ReplicatesTo()) // the callers have parsed it
	return "set up the way back, which sends everything: at that site, add this cluster as a remote, and run " +
		"'ais bucket props " + to.Bucket + " replicate=REMOTE/" + b.Name + "'"
}
