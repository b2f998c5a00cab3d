package provision

import (
	"context"

	"github.com/ais/ais/cmap/control"
)

// Plan is what a cluster must have.
type Plan struct {
	// AccessKey and SecretKey replace the root key of the last plan, or the generated one. Both "": it stays.
	AccessKey, SecretKey string
	// Settings replace what an operator has set.
	Settings map[control.Name]string
	// Defaults apply to the keys that are not set.
	Defaults map[control.Name]string
	// Buckets are created whenever they are missing.
	Buckets []Bucket
	// Folders may be nil.
	Folders Folders
}

// Bucket is a bucket of the root user.
type Bucket struct {
	Name   string
	Policy string // its first bucket policy, or ""
}

// Folders is a directory whose empty folders become buckets.
type Folders interface {
	// Scan returns the folders that have the name of a bucket, and those of them that are empty.
	Scan() (all, empty []string, err error)
	// Watch calls changed once, and then whenever a folder may have come or gone, until ctx ends.
	Watch(ctx context.Context, changed func()) error
}
