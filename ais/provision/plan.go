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
	// Drives are those that the line names for this node. Hosts are the public addresses on a line of URLs.
	Drives []Drive
	Hosts  []string
}

// Drive is a directory of the line.
type Drive struct {
	Path   string
	Places []string // where its mountpath is, if it has one
	// CheckBlank fails if it must not become a new mountpath, with Unavailable if that may pass. Nil: it never becomes one.
	CheckBlank func() error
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
