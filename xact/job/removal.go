package job

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/control"
)

// ParameterBucketName holds the name that the bucket had at the start of a job which removes it.
const ParameterBucketName = "bucket_name"

// Removal deletes buckets on behalf of the identity that started a job.
type Removal interface {
	// AllowRemoval authorizes deleting a bucket with its contents, and these versions and uploads in particular.
	AllowRemoval(ctx context.Context, job *control.Xaction, b *ais.Bucket, versions []ais.ListEntry, uploads []ais.Upload) error
	// DeleteBucket deletes an empty bucket. The error is of kind Exists if it is not empty.
	DeleteBucket(ctx context.Context, name string) error
}
