package minioadmin

import (
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/proxy/iam"
)

// Backend serves one call by the rules of the REST API.
type Backend interface {
	iam.Backend
	Viewer
	Credentials
	Cluster
}

// Viewer decides what the caller may read. A kind is "user", "group" or "policy".
type Viewer interface {
	AllowRead(kind, name string) error
	AllowList(kind string, names []string) error
	// AllowListKeys also allows a user its own keys.
	AllowListKeys(user string) error
}

// Credentials makes and changes access keys whose secrets the client may choose.
type Credentials interface {
	// AddUser creates a user without rights, and its access key of the same name.
	AddUser(name, secret string, disabled bool) error
	AddKey(NewKey) (iam.Key, error)
	// ReplaceKey is for administrators. A secret of "" stays as it is. It fails with kind Precondition if old is outdated.
	ReplaceKey(old, changed control.Key, secret string) error
}

// NewKey asks for an access key.
type NewKey struct {
	User       string // "": the caller
	ID, Secret string // "": generated
	Expires    *time.Time
	Policy     string // "": that of its user
	Account    control.ServiceAccount
}

// Cluster is what lies outside of IAM.
type Cluster interface {
	Quota(bucket string) (bytes int64, err error)
	SetQuota(bucket string, bytes int64) error
	Targets() ([]Target, error)
	// Usage sums up all buckets.
	Usage() (ais.Usage, error)
	// UsageOf measures buckets, in their order. One that the caller may not describe counts as empty.
	UsageOf([]*ais.Bucket) ([]ais.BucketUsage, error)
}

// Target is a node that stores objects.
type Target struct {
	Address, Version string
	Online           bool
	Uptime           time.Duration
	Disks            []Disk
}

// Disk is a mountpath, with its share of its file system.
type Disk struct {
	ID, Path              string
	Online                bool
	TotalBytes, FreeBytes int64
}
