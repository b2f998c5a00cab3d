package provision

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
)

// applyCompression extends the plan's compression to the existing buckets, because MinIO's switch covers all. It leaves out
// those that have declined it, and those that encrypt their objects, which gain nothing.
func (p *Provisioner) applyCompression(ctx context.Context) error {
	if !p.due(settingVariable(control.BucketCompression)) {
		return nil
	}
	view := p.State.View()
	if p.plan.Settings[control.BucketCompression] != ais.CompressionZstd || view.Config().Get(control.BucketCompression).Text() != ais.CompressionZstd {
		return nil
	}
	for _, old := range view.VisibleBuckets() {
		if old.Compression != "" || old.Deleting || old.Properties["encryption"] != "" {
			continue
		}
		b := *old
		b.Compression = ais.CompressionZstd
		_, _, err := p.State.Propose(ctx, control.BucketUpdate{Bucket: b})
		if ais.IsKind(err, ais.Precondition) || ais.IsKind(err, ais.NotFound) {
			return ais.Errorf(ais.Unavailable, "bucket %s was changed through another node: %w", b.Name, err)
		}
		if err != nil {
			return err
		}
		p.audit("ChangeBucket", map[string]string{"bucket": b.Name, "compression": b.Compression})
	}
	return nil
}
