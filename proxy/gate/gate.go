package gate

import (
	"context"
	"io"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/clustertime"
	"github.com/ais/ais/internal/access"
)

// Opener opens objects.
type Opener interface {
	// Open opens the current version (v nil) or one version. The caller closes the reader. What is not there is kind
	// NotFound with noun object or version. A delete marker has noun delete-marker, and its version as the message.
	Open(ctx context.Context, b *ais.Bucket, name string, v *ais.VersionID) (ais.ObjectReader, error)
}

// Objects is the store. Put, Open and Stat reach only the keys that this node serves.
type Objects interface {
	Opener
	Put(ctx context.Context, r *ais.PutRequest) (*ais.Object, error)
	Stat(ctx context.Context, b *ais.Bucket, name string, v *ais.VersionID) (*ais.Object, error)
	// Delete succeeds also if the key is not there.
	Delete(ctx context.Context, r *ais.DeleteRequest) (ais.DeleteResult, error)
	List(ctx context.Context, r *ais.ListRequest) (*ais.ListPage, error)
	// ListPromptly bounds the time for a page of current versions. It may return a truncated page without entries.
	ListPromptly(ctx context.Context, r *ais.ListRequest) (*ais.ListPage, error)
}

// Uploads finds and aborts multipart uploads.
type Uploads interface {
	ListUploads(ctx context.Context, r *ais.UploadListRequest) (*ais.UploadPage, error)
	Abort(ctx context.Context, b *ais.Bucket, name string, id ais.WriteID) error
}

// Parts writes multipart uploads. An upload that is not there is kind NotFound with noun upload.
type Parts interface {
	CreateUpload(ctx context.Context, b *ais.Bucket, name string, a ais.Attributes) (*ais.Upload, error)
	PutPart(ctx context.Context, r *ais.PartRequest) (ais.PartInfo, error)
	// ListParts returns the parts with numbers above after. With limit 0 it returns the upload alone.
	ListParts(ctx context.Context, b *ais.Bucket, name string, id ais.WriteID, after, limit int) (*ais.PartPage, error)
	// Complete joins parts into an object. A repeated call returns the object again if the key still has it. Bad parts
	// are kind Invalid: noun part-order if out of order, part if missing or different, part-size if too small.
	Complete(ctx context.Context, r *ais.CompleteRequest) (*ais.Object, error)
}

// BucketTable is the table of buckets. *control.Buckets is one.
type BucketTable interface {
	// Bucket takes no lock, because nearly every request calls it. An unknown name is kind NotFound.
	Bucket(name string) (*ais.Bucket, error)
	// Buckets returns all buckets in name order. The caller must not change the slice.
	Buckets() []*ais.Bucket
	// CreateBucket fails with kind Exists if the name is taken.
	CreateBucket(ctx context.Context, b ais.Bucket) (*ais.Bucket, error)
	// UpdateBucket fails with kind Precondition if another has changed the bucket meanwhile.
	UpdateBucket(ctx context.Context, b ais.Bucket) (*ais.Bucket, error)
	// DeleteBucket fails with kind Exists if the bucket is not empty.
	DeleteBucket(ctx context.Context, name string) error
}

// Buckets is a BucketTable in which a quota can outlast its bucket.
type Buckets interface {
	BucketTable
	// KeepQuota limits the buckets that get a name from now on. The zero quota frees the name.
	KeepQuota(ctx context.Context, name string, q ais.Quota) error
}

// Judge evaluates policies and ACLs.
type Judge interface {
	Allow(*access.Request) error
	Rules(*ais.Bucket) (*access.Rules, error)
}

// Config is what a Gate guards. A node sets all of it.
type Config struct {
	Objects   Objects
	Uploads   Uploads
	Parts     Parts
	Buckets   Buckets
	Cache     Cache
	Feed      Feed
	Snapshots Snapshots
	// Amend changes the attributes of one version atomically, and returns the result.
	Amend func(context.Context, *ais.AmendRequest) (*ais.Object, error)
	// Source and DeleteAll reach keys on any node.
	Source    func(context.Context, *ais.Bucket, string, *ais.VersionID) (ais.ObjectReader, error)
	DeleteAll func(context.Context, []*ais.DeleteRequest) []ais.DeleteOutcome
	// PutAnywhere stores a key on any node.
	PutAnywhere func(context.Context, *ais.PutRequest) error
	// Encrypt wraps a body in the bucket's default encryption. The returned function completes the attributes.
	Encrypt func(context.Context, *ais.Bucket, io.Reader) (io.Reader, func(*ais.Attributes), error)
	Judge   Judge
	Users   access.Users
	Region  string
	// DefaultQuota returns the quota of a new bucket.
	DefaultQuota func() ais.Quota
	// Time is the cluster time, for jobs.
	Time *clustertime.Clock
}

// Gate guards a store.
type Gate struct {
	config Config
	oldIDs oldIDCache
}

// New returns a gate.
func New(c Config) *Gate { return &Gate{config: c} }

// Bucket finds a bucket. Its existence is public, as in S3; its settings may be shown only after Caller.Allow.
// It refuses the name of a snapshot, so that its caller may go on by the bucket's id or name.
func (g *Gate) Bucket(name string) (*ais.Bucket, error) {
	b, err := g.Readable(name)
	if err == nil && b.At != nil {
		return nil, readOnly(b)
	}
	return b, err
}

// Readable is Bucket that also finds a snapshot. The id and the name of a snapshot are those of its live source, so the
// result may only be passed to a Caller.
func (g *Gate) Readable(name string) (*ais.Bucket, error) { return g.config.Buckets.Bucket(name) }

// Reload returns a result of Readable with its present settings. It fails if the name means something else by now.
func (g *Gate) Reload(old *ais.Bucket) (*ais.Bucket, error) {
	b, err := g.Readable(old.RequestName())
	if err == nil && (b.ID != old.ID || b.AtCut() != old.AtCut()) {
		return nil, ais.NounErrorf(ais.NotFound, ais.NounBucket, "bucket %q has been deleted", old.RequestName())
	}
	return b, err
}

// canonicalIDLength is the length of a generated user id. Access keys are shorter.
const canonicalIDLength = 64

// Owner returns the canonical id of an object's recorded owner, or "" for the bucket's owner. Objects that the first
// release stored through REST record an access key.
func Owner(users access.Users, recorded string) string {
	if u, ok := users.User(recorded); ok && (u.ID == recorded || slices.Contains(u.AccessKeys, recorded)) {
		return u.ID
	}
	if len(recorded) < canonicalIDLength {
		return ""
	}
	return recorded
}

// bucketOwner returns the canonical id of a bucket's owner. Root inherits the buckets of deleted users.
func (g *Gate) bucketOwner(b *ais.Bucket) string {
	if u, ok := g.config.Users.User(b.Owner); ok && u.ID == b.Owner {
		return u.ID
	}
	if root, ok := g.config.Users.User(access.RootName); ok {
		return root.ID
	}
	return b.Owner
}
