package expire

import (
	"context"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/xact/job"
)

// uploadExpiry returns the age at which s3.upload_expiry ends the uploads of a bucket, or 0 for never. An import
// resumes its own uploads, and those of a cached bucket belong to the backend.
func uploadExpiry(v *control.View, b *ais.Bucket) time.Duration {
	if !inUse(b) || b.Cached() || b.Properties[ais.PropertyImport] != "" {
		return 0
	}
	return v.Config().Get(control.S3UploadExpiry).Duration()
}

func expiresAnyUploads(v *control.View) bool {
	return slices.ContainsFunc(v.Buckets(), func(b *ais.Bucket) bool { return uploadExpiry(v, b) > 0 })
}

// abortOldUploads applies s3.upload_expiry to a bucket.
func abortOldUploads(ctx context.Context, env *job.Env, t *job.Task, scan *job.Scan, now time.Time) error {
	expiry := uploadExpiry(env.State.View(), scan.Bucket)
	if expiry == 0 || scan.After != "" { // a scan that resumes has done this
		return nil
	}
	return scan.Uploads(ctx, func(u *ais.Upload) error {
		if now.Sub(time.UnixMilli(u.InitiatedUnix)) < expiry {
			return nil
		}
		return abortUpload(ctx, env, t, scan.Bucket, u)
	})
}

func abortUpload(ctx context.Context, env *job.Env, t *job.Task, b *ais.Bucket, u *ais.Upload) error {
	if err := env.Objects.AbortFor(ctx, t.Pass(), b, u.Name, u.ID); err != nil && !ais.IsKind(err, ais.NotFound) {
		return err
	}
	t.Done(1, 0)
	return nil
}
