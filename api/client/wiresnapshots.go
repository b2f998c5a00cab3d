package client

import "time"

// BucketSnapshot is one consistent moment of a versioned bucket.
type BucketSnapshot struct {
	Name    string    `json:"name"`
	Created time.Time `json:"created"`
	// S3Bucket is the read-only bucket as which S3 clients see the snapshot.
	S3Bucket string `json:"s3_bucket"`
	// Hidden is set if S3Bucket is the name of a real bucket, or is too long after a rename. BUCKET@NAME still works.
	Hidden bool `json:"hidden,omitempty"`
}

// BucketSnapshotList has the snapshots of a bucket, oldest first.
type BucketSnapshotList struct {
	Snapshots []BucketSnapshot `json:"snapshots"`
}

// BucketSnapshotCreate asks for a snapshot of a bucket.
type BucketSnapshotCreate struct {
	Name string `json:"name"`
}
